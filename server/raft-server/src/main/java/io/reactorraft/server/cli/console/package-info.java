/**
 * What every command has. {@code Results} go to standard output, and errors and logs to standard error. {@code Signals} end a
 * command, and {@code ExitCode} says how it ended.
 */
@NullMarked
package io.reactorraft.server.cli.console;

import org.jspecify.annotations.NullMarked;
