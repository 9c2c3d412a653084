/** The command lines with which the integration tests and the torture start JVMs and servers. */
@NullMarked
package io.reactorraft.launcher;

import org.jspecify.annotations.NullMarked;
