/**
 * The output, the signals and the exit codes of all commands. Begin with {@code Subcommand}. {@code Results} go to
 * standard output, and errors and logs to standard error. {@code Signals} end a command, and {@code ExitCode} says how
 * it ended.
 */
@NullMarked
package io.reactorraft.server.cli.console;

import org.jspecify.annotations.NullMarked;
