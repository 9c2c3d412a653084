/**
 * The command line: {@link io.reactorraft.server.cli.CommandLineInterface} runs it. Results go to standard output, one-line
 * errors and logs to standard error, and exit codes are those of {@code ExitCode}.
 *
 * <p>Runs on the main thread, which may wait. Each command is a class whose name ends in {@code Command}. By subject:
 *
 * <ul>
 *   <li>Flags, variables and the settings file: {@code FlagValues}, {@code LayeredDefaults}, {@code SettingsFile}, {@code WrongUsage}.
 *   <li>Output and the end of a command: {@code Results}, {@code Table}, {@code ExitCode}, {@code Signals}, {@code Unfinished}.
 *   <li>Commands that ask a cluster: {@code ClientCommand}; {@code Endpoints} tries the members, {@code ClientSecurity} has TLS and the
 *       token, {@code ResumedStream} follows events.
 *   <li>{@code lock}: {@code LockClaim} waits and releases, {@code LockSession} sends heartbeats, {@code GuardedJob} ends the job when
 *       trust ends. The job's processes are the subject of the package {@code job}.
 *   <li>{@code serve}, {@code check-config} and {@code demo}: {@code ServeOptions} has the flags, {@code ServeSettings}, {@code Identity}
 *       and {@code ExposureCheck} check them; {@code HeapGuard} and {@code StopGuard} end a process that cannot go on.
 *   <li>Commands that work on files alone: {@code CertsCommand} with {@code CertsFolder}, {@code RestoreCommand}, {@code WalCommand} with
 *       {@code WalReport}.
 * </ul>
 *
 * <p>The subjects share one package. {@code CommandLineInterface} names all commands, and all commands use the flags and the output. A
 * package for each subject would make most of the classes public.
 */
@NullMarked
package io.reactorraft.server.cli;

import org.jspecify.annotations.NullMarked;
