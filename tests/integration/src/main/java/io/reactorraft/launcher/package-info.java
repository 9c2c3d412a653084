/** The command line with which the integration tests and the torture start a server. */
@NullMarked
package io.reactorraft.launcher;

import org.jspecify.annotations.NullMarked;
