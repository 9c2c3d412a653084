/**
 * The standalone server: a replicated key-value store with locks, over HTTP and RSocket. It is a program, so no type
 * here or below is API. Begin with {@code RaftServer}, which starts the command line.
 *
 * <pre>
 * HTTP ────▶ HttpApi ────▶ Router ─▶ one class for each route ─┐
 *                                                              ├─▶ Operations ─▶ RaftNode ─▶ KeyValueStore
 * RSocket ─▶ RSocketApi ─▶ Routes ─────────────────────────────┘
 * </pre>
 *
 * <p>The ports open before the log is read back, so that probes are answered. {@code RequestGate} lets requests in
 * afterwards. From the module {@code reactor-raft/coordination}, the server uses the {@code KeyTable} under its store, and
 * {@code ClientSessions} for locks and leaderships. These types are no part of the API for applications.
 *
 * <h2>The packages of this module</h2>
 *
 * <p>Each package uses only the packages that are listed after it.
 *
 * <ul>
 * <li>{@code cli}: the list of commands, and the messages on wrong usage.
 * <li>{@code cli.offline}: the commands on files, which are {@code certs}, {@code restore} and {@code wal}.
 * <li>{@code cli.serve}: the commands {@code serve} and {@code demo}, with their flags, defaults and checks.
 * <li>{@code cli.lock}: the commands {@code lock} and {@code register}.
 * <li>{@code cli.cluster} and {@code cli.keys}: the commands on a running cluster, and on its keys.
 * <li>{@code cli.remote}: the requests of a command to the members.
 * <li>{@code cli.options}: values from flags, the environment and the file.
 * <li>{@code cli.console}: output, exit codes and signals.
 * <li>{@code member}: one running member, and its periodic checks.
 * <li>{@code rsocket} and {@code http}: the two ports, with their routes and the role that each route needs.
 * <li>{@code access}: tokens, certificates and roles.
 * <li>{@code metrics}: the server's meters.
 * <li>{@code api}: the operations and problem documents that both ports share.
 * <li>{@code backup} and {@code trace}: the format of a backup, and traces of requests.
 * <li>{@code process}: finding and signalling the processes of the command {@code lock}.
 * <li>{@code text}: durations, sizes and addresses, as people type them.
 * <li>{@code store}: the state machine {@code KeyValueStore}, with its history, snapshots and watches.
 * </ul>
 */
@NullMarked
package io.reactorraft.server;

import org.jspecify.annotations.NullMarked;
