/**
 * The command line: {@link io.reactorraft.server.cli.CommandLineInterface} runs it on the main thread, which may wait. Each command
 * is a class whose name ends in {@code Command}, in the package of its subject.
 */
@NullMarked
package io.reactorraft.server.cli;

import org.jspecify.annotations.NullMarked;
