/**
 * The Raft state machine, as a deterministic function: messages and ticks in, a {@link io.reactorraft.core.Ready} out.
 *
 * <p>Nothing here reads a clock, does I/O, starts a thread, logs, or knows Reactor. Time is {@code tick()}, randomness
 * a seed. That is what makes it possible to simulate whole clusters on one thread and to replay any run by its seed.
 *
 * <p>The design is that of etcd-io/raft (Apache-2.0), and {@code META-INF/NOTICE} says which parts were translated from that library. This
 * core differs in that members have names, old entries are read without blocking, and messages are checked on the way in. Its leases
 * rest on promises, and it tells two histories apart. It also has five further rules, which {@code ReferenceCore} in the simulation lists.
 *
 * <p>{@code RawNode} is the way in, and {@code RaftCore} hands each message to one of these. They all work on the same hidden state, so
 * they stay in one package:
 *
 * <ul>
 * <li>Elections: {@code Balloting}, {@code Roles}, {@code Ticks}, {@code LeadershipTransfer}.
 * <li>The log: {@code RaftLog}, {@code Proposals}, {@code Replication}, {@code Following}, {@code Progress}.
 * <li>Reads and leases: {@code ReadOnly}, {@code Promises}.
 * <li>Configurations: {@code ConfChanger}, {@code ConfChanges}, {@code ProgressTracker}.
 * <li>Two histories: {@code OtherHistories}, {@code TermStarts}.
 * </ul>
 */
@NullMarked
package io.reactorraft.core;

import org.jspecify.annotations.NullMarked;
