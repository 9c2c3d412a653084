/**
 * The tools that the tests of all modules share: the launcher of JVMs, the browser, the size of campaigns, and the log
 * files. Begin with {@code Java}.
 */
@NullMarked
package io.reactorraft.harness;

import org.jspecify.annotations.NullMarked;
