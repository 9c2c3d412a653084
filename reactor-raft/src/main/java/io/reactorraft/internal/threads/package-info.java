/**
 * The threads of a node, and the queues that run tasks on them in order.
 *
 * <p>Begin with {@code NodeThreads}, which holds the threads, clocks and seed of one node. {@code SerialQueue} runs
 * tasks one after another, and {@code TaskWatchdog} notices a task that blocks. All threads are listed in
 * {@code server/docs/internals/architecture.md}.
 *
 * <p><b>Two threads for two duties.</b> If {@code needsOneThread()} is false and no {@code signalOn} scheduler is set,
 * the apply thread also signals the subscribers. Waking another thread would take longer than the signals do. The
 * second thread takes over one duty if a batch of commands or signals takes 1 ms, or if a call in the batch hangs for
 * 20 ms. In comments and in the manual, "the apply thread" and "the signal thread" mean the thread that has this duty
 * at the moment. See {@code NodeCrew}.
 *
 * <p><b>Commands of event loops.</b> Encoding them and their dry runs are a third duty, so that they do not wait for a
 * state machine that hangs or loads a snapshot. A node without a crew starts the thread {@code raft-commands} for the
 * first such command.
 *
 * <p><b>Small machines.</b> On fewer than four cores, one {@code raft-io} thread carries all connections, and the core
 * runs there. So a message reaches the core, and the answer reaches its socket, without waking another thread.
 * {@code Transport.loopThread} lends that thread.
 *
 * <p><b>Many groups.</b> The nodes of a host share the threads {@code raft-loop} and {@code raft-work}
 * ({@code SharedThreads}), and tick at the same moments. Timers that fall due enter a loop's thread 32 at a time, so
 * that messages do not wait behind them ({@code DueTasks}). The crew starts further threads while its threads hang, up
 * to one for each duty. A spare thread ends after 5 s without work.
 *
 * <p><b>Rounds.</b> {@code LoopThread} runs one iteration of each loop that has work, as one round. Only at its end
 * does it wake the threads of the log, the sockets and the state machines ({@link io.reactorraft.spi.internal.Rounds}).
 * So one fsync and one packet serve many groups. A thread of the crew keeps its wake-ups in {@code HeldWakeUps}, where
 * a timer reaches them if a state machine blocks.
 *
 * <p><b>Discovery.</b> With discovery, the threads {@code raft-loop}, {@code raft-apply}, {@code raft-signal} and
 * {@code raft-work} have the group's id in their names, since they serve all memberships.
 *
 * <p><b>When a crew is used.</b> {@code raft-work} replaces the apply and signal threads if the state machine needs no
 * fixed thread. A node has two such threads, and a third starts while two are busy.
 *
 * <p><b>Blocking.</b> A subscriber that blocks delays the other signals of its node, and delays the state machine by at
 * most 20 ms. It never delays the run loop or the log. If a state machine blocks in the middle of a round, the
 * notifications that its thread has collected still reach the run loops within 20 ms, and those of other threads are
 * not delayed. A round never waits for more work, and starts no further task after 4 ms. {@code NothingBlocks}, in the
 * test kit, fails a test if a non-blocking thread blocks.
 *
 * <p><b>Never emit to a Reactor sink from two threads concurrently,</b> because concurrent emissions fail. Emit to the
 * application's subscribers on the signal thread.
 */
@NullMarked
package io.reactorraft.internal.threads;

import org.jspecify.annotations.NullMarked;
