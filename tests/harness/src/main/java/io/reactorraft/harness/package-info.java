/** What the tests of all modules share: the launcher of JVMs, the browser, the size of campaigns, and the log files. */
@NullMarked
package io.reactorraft.harness;

import org.jspecify.annotations.NullMarked;
