package io.reactorraft;

import io.reactorraft.stream.GapException;
import io.reactorraft.stream.Position;
import io.reactorraft.stream.Positioned;
import io.reactorraft.stream.Update;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A member of a Raft group that runs in this process. This example starts one of three members and prints each
 * leadership change:
 *
 * <pre>{@code
 * RaftNode<Void, Void> node = RaftNode.builder("n1")
 *         .dataDir(Path.of("data", "n1"))
 *         .members("n1=localhost:7001", "n2=localhost:7002", "n3=localhost:7003")
 *         .build();
 * node.leadership().subscribe(System.out::println);
 * node.start().then(node.closed()).block();
 * }</pre>
 *
 * <p><b>Unless a method documents otherwise:</b>
 *
 * <ul>
 *   <li>Publishers are cold: nothing happens until you subscribe.
 *   <li>Signals arrive in order on the <em>signal thread</em>: one worker of {@link RaftNodeBuilder#signalOn}, by
 *       default a thread that the node owns. They never arrive on the threads that run Raft and write the log. They
 *       arrive on the state machine's <em>apply thread</em> only if {@link StateMachine#needsOneThread} is false.
 *   <li>Cancelling a subscription does not stop an operation that has already started.
 *   <li>A failure is signalled as a {@link RaftException}, or as a {@link GapException} if a log position cannot be
 *       used. An invalid argument throws an {@link IllegalArgumentException} immediately.
 * </ul>
 *
 * <p>A subscriber that blocks delays all other subscribers. After 5 s, the node raises {@link
 * Alarm.Kind#SUBSCRIBER_BLOCKS}.
 *
 * @param <C> the type of the state machine's commands
 * @param <R> the type of the state machine's results
 */
public interface RaftNode<C, R> {

    /** Returns a builder for a node that takes part in elections and has no state machine. */
    static RaftNodeBuilder<Void, Void> builder(String id) {
        return RaftNodeBuilder.withoutStateMachine(id);
    }

    /** Returns a builder for a node that replicates {@code stateMachine}. */
    static <C, R> RaftNodeBuilder<C, R> builder(String id, StateMachine<C, R> stateMachine) {
        return new RaftNodeBuilder<>(id, stateMachine);
    }

    /**
     * Returns a builder for a node that discovers its group and has no state machine. The instances bootstrap a group,
     * choose voters and replace lost voters automatically. They keep nothing on disk across restarts: see
     * {@link SelfManagedGroup}.
     */
    static RaftNodeBuilder<Void, Void> builder(Discovery discovery) {
        return RaftNodeBuilder.withoutStateMachine("").selfManaged(discovery);
    }

    /** Like {@link #builder(Discovery)}, but with a state machine. */
    static <C, R> RaftNodeBuilder<C, R> builder(Discovery discovery, StateMachine<C, R> stateMachine) {
        return new RaftNodeBuilder<>("", stateMachine).selfManaged(discovery);
    }

    /**
     * Returns a builder for a single-member group, for development and tests. The node opens no port and keeps its
     * state in memory. <b>Every process that runs such a node is a leader.</b>
     */
    static RaftNodeBuilder<Void, Void> standalone() {
        return RaftNodeBuilder.withoutStateMachine("").selfManaged(null);
    }

    /** Like {@link #standalone()}, but with a state machine. */
    static <C, R> RaftNodeBuilder<C, R> standalone(StateMachine<C, R> stateMachine) {
        return new RaftNodeBuilder<>("", stateMachine).selfManaged(null);
    }

    /** Returns this member's id. With a {@link Discovery}, the node gets a new random id each time it joins. */
    String id();

    /** Returns the group's id, which is {@code default} unless configured. */
    String groupId();

    /** Returns the status of the node without blocking. Before {@link #start}, all indices are 0. */
    RaftStatus status();

    /**
     * Emits the present {@link #status}, and then each change apart from the timers. A change of the leadership or of the alarms is emitted
     * as soon as the node notices it, and any other about once per heartbeat interval. A slow subscriber misses the values in between.
     * Completes with the last status when the node terminates, and fails only like {@link #leadership}.
     *
     * <pre>{@code
     * node.statuses().map(RaftStatus::alarms).distinctUntilChanged().subscribe(pager::show);
     * }</pre>
     */
    Flux<RaftStatus> statuses();

    /**
     * Starts the node, which recovers its log, binds its port and takes part in the group. Does not wait for other
     * members. Repeated calls return the same result until the node terminates.
     *
     * <p>Fails with {@link RaftException.Stopped} and the cause if the node cannot start or was already stopped.
     */
    Mono<Void> start();

    /**
     * Completes once this node has caught up with a leader for the first time. Does not start the node.
     *
     * <p>Fails with {@link RaftException.Stopped} if the node terminates first, or if the group has fixed members and this node stops
     * applying entries with {@link Alarm.Kind#OUTCOME_DIFFERS}. If a leader's snapshot frees such a node, a later subscription completes.
     */
    Mono<Void> ready();

    /**
     * Announces that this node will stop soon. A node with a {@link Discovery} hands its vote and its leadership to
     * other members, continues as a learner that keeps its locks, and joins no other group. Completes when that is done
     * or no member can take the vote, and never fails. With fixed members, the only effect is that leaders no longer
     * hand over to this node.
     */
    default Mono<Void> prepareToStop() {
        return Mono.empty();
    }

    /**
     * Registers a hook that lets running work finish before this leader hands over to a member with a higher
     * {@linkplain RaftNodeBuilder#leaderPriority priority}. If the hook fails, that handover is postponed. With a {@link Discovery}, the
     * leader also waits for the hook before any other planned handover: {@link #transferLeadership}, {@link #prepareToStop}, or a change of
     * voters. A leader that cannot renew the group's lease in the discovery database waits for at most one election timeout.
     *
     * @param drain stops new work and completes once running work has finished. It must apply its own timeout. Its
     *     argument completes when the handover has succeeded or failed, so that work may start again. After
     *     {@link #prepareToStop}, the argument never completes
     * @return a handle that removes the hook
     */
    default Disposable beforeHandover(Function<Mono<Void>, Mono<Void>> drain) {
        return Disposables.single();
    }

    /**
     * Lets the application postpone or decline a handover of the leadership to a member with a higher
     * {@linkplain RaftNodeBuilder#leaderPriority priority}. Guards are called on the thread that calls subscribers, before the hooks of
     * {@link #beforeHandover}.
     *
     * @param guard receives the successor's id and a Mono that performs the handover when subscribed to. If the guard's
     *     result terminates without subscribing, the leader calls the guard again after ten election timeouts. The
     *     result is cancelled if the handover is no longer needed
     * @return a handle that removes the guard
     */
    default Disposable aroundPriorityHandover(BiFunction<String, Mono<Void>, Mono<Void>> guard) {
        return Disposables.single();
    }

    /** Returns the status and the controls of group discovery, or empty if the group has fixed members. */
    default Optional<SelfManagedGroup> selfManaged() {
        return Optional.empty();
    }

    /**
     * Stops the node permanently. New proposals are rejected, pending proposals fail, and the log is synced and closed. Completes within
     * {@link RaftConfig#stopGrace}, never fails, and may be called repeatedly. With a {@link Discovery}, stopping may take 10 s more to
     * rebuild the state of a failed state machine, and another 10 s to save the state in the discovery database.
     *
     * <p>After completion, the node starts no more calls to a state machine, a codec or a query, and the data directory
     * can be opened again. If such a call or the disk still hangs at the end of the grace period, the node logs a
     * warning and the Mono completes anyway. {@link #status} then shows {@link Alarm.Kind#SLOW_APPLY} or
     * {@link Alarm.Kind#DISK_STALLED} until the hanging operation returns.
     *
     * <p>While the disk hangs, a new node on the same data directory fails to start with {@code LOCKED}, or waits if
     * several groups share the log. If a subscriber blocks the signal thread, the status shows
     * {@link Alarm.Kind#SUBSCRIBER_BLOCKS}, and other subscribers learn of the stop only after that subscriber returns.
     */
    Mono<Void> stop();

    /**
     * Emits the reason why the node terminated, or fails with the error that terminated it. Does not stop the node.
     *
     * <p>The node terminates if a subscriber, the log or the transport throws any {@link Error}, or if the state
     * machine throws a {@link LinkageError}. A {@link NoClassDefFoundError} usually means that the class path mixes
     * versions of a library.
     */
    Mono<Ending> closed();

    /**
     * Emits this node's view of who is the leader. The stream is hot and starts with the current value. A subscriber
     * with demand receives every change. A subscriber without demand receives the latest value at its next request.
     * Completes when the node terminates, and never fails once it has begun. A subscription is refused with
     * {@link RaftException.Overloaded} only while 65,536 others wait behind a subscriber that blocks.
     *
     * <p>If a subscriber throws, Reactor cancels the subscription and passes the exception to the subscriber's error
     * handler, or logs it if there is none. To stay subscribed, catch exceptions in the subscriber.
     */
    Flux<Leadership> leadership();

    /**
     * Runs the publisher that {@code work} returns only while this node is the Raft leader. The node subscribes to the work each time it
     * becomes the leader, on the {@linkplain RaftNodeBuilder#signalOn thread that calls its subscribers}, and cancels the work when it loses
     * the leadership. The returned Flux emits what the work emits, on the thread on which the work emits it.
     *
     * <p>The work may also restart within a term: after a failed handover or, with discovery through a database, when the leader renews the
     * group's expired lease there.
     *
     * <p>When leadership is lost, the work's {@code cancel()} <em>returns</em> before {@link #leadership} reports the
     * loss. However, work on other threads may continue for longer, and this node may detect the loss late. If the work
     * changes an external system, pass {@link Leadership#term} to that system as a fencing token.
     *
     * <p>If the work fails or the function {@code work} throws, the Flux fails and the node remains the leader. Work
     * that completes is not restarted while the leadership continues uninterrupted. When the node stops, the work is
     * cancelled and the Flux completes.
     */
    <T> Flux<T> whileLeader(Function<? super Leadership, ? extends Publisher<? extends T>> work);

    /**
     * Runs work once, provided that this node is the leader.
     *
     * <p>Otherwise fails immediately with {@link RaftException.NotLeader}, which carries the leader and its tags. If
     * leadership is lost during the work, cancels the work and fails with {@link RaftException.OutcomeUnknown}. May
     * also fail with {@link RaftException.Stopped} or with the work's own error.
     */
    <T> Mono<T> leaderOnly(Function<? super Leadership, ? extends Mono<? extends T>> work);

    /**
     * Transfers the leadership to a voter (Raft thesis §3.10). May be called on any member. Completes as soon as this
     * node sees {@code toId} as the leader. During the transfer, proposals fail with {@link RaftException.Overloaded}.
     * With a {@link Discovery}, the target may be a learner, which is promoted to voter first.
     *
     * <p>Fails with {@link RaftException.Rejected}, without interrupting writes, if the voter does not exist or
     * {@linkplain Peer.Succession#obstacle cannot take over}, for example because it is down or behind. Fails with
     * {@link RaftException.NotLeader} if no leader is known or a different member took over. Fails with
     * {@link RaftException.OutcomeUnknown} after two election timeouts: the old leader then continues, but {@code toId}
     * may still take over.
     */
    Mono<Leadership> transferLeadership(String toId);

    /**
     * Proposes a command and emits its result once it is applied. Each subscription appends one log entry. May be
     * called on any member: a follower forwards the command to the leader.
     *
     * <p>If you subscribe on an event loop, the node encodes the command on another thread. So do not modify the command
     * until you have the outcome. Cancelling withdraws the command only if it has not been appended to the log yet.
     *
     * <p>The errors {@link RaftException.NotLeader}, {@link RaftException.Overloaded}, {@link RaftException.Rejected}
     * and {@link RaftException.Stopped} mean that the command was not applied and never will be.
     * {@link RaftException.OutcomeUnknown} means that the command may or may not be applied.
     *
     * <p>During a burst, a follower queues commands until its connection can take them. A queued command is sent to the
     * next leader if the leader changes. If the request times out first, it fails with {@code Overloaded}. This can
     * happen up to one election timeout early, because there would be no time left for a response.
     *
     * <p>A command that was already sent gets the former leader's response after a handover, or is sent to the next
     * leader if it was not appended. It fails with {@code OutcomeUnknown} if the request times out, or if another
     * member is elected and the former leader has not responded for one election timeout.
     */
    Mono<Applied<R>> propose(C command);

    /**
     * Proposes a stream of commands with end-to-end backpressure, and emits the results in the same order. The commands
     * in flight are limited by {@link RaftConfig#proposeAllWindow}, by a total of 16 MiB, and by the subscriber's
     * demand. If a queue is full, the stream waits for up to {@link RaftConfig#requestTimeout}.
     *
     * <p>Commands are sent in batches, one batch at a time. On a high-latency network, the subscriber should therefore
     * request many results. For example, {@code publishOn} requests only 256 by default, and {@code flatMap} requests
     * only 32 results from each inner stream.
     *
     * <p>The applied commands are always a prefix of the stream: nothing is applied after a command that was not
     * appended or that the state machine rejected. Results emitted before an error are final. If the error is
     * {@link RaftException.Rejected} or says "not appended", none of the later commands was applied. After
     * {@link RaftException.OutcomeUnknown}, the commands in flight may have been applied.
     *
     * <p>Cancelling cancels the source and withdraws the commands that have not been appended.
     */
    Flux<Applied<R>> proposeAll(Publisher<? extends C> commands);

    /** Opens a session, in which a retried command is applied only once. Fails like {@link #propose}. */
    Mono<Session<C, R>> session();

    /**
     * Returns the {@linkplain RaftNodeBuilder#part part} (an additional state machine) of the given type.
     *
     * @throws IllegalArgumentException if this node has no part of that type, or more than one
     */
    <S extends StateMachine<A, B>, A, B> RaftPart<S, A, B> part(Class<S> type);

    /**
     * Makes every replica skip the entry at {@code index}. Operators use this when the replicas have halted (stopped applying entries)
     * because the state machine fails on that entry ({@link Alarm.Kind#APPLIER_HALTED}). Each replica returns to the state before the entry
     * by restoring a snapshot and replaying the log. Completes once the leader continues. The command counts as rejected: later commands of
     * the same {@link #proposeAll} stream are not applied, and a retry in its {@link #session} is rejected.
     *
     * <p>Fails with {@link RaftException.Rejected} if the leader has not halted at that entry, or if another member is
     * known to have applied it. In those cases, restart or replace the halted member. The request is also rejected if a
     * voter is unreachable (see {@link #skip(long, Set)}) or has no state from before the entry
     * ({@link Alarm.Kind#SNAPSHOTS_FAIL}). Otherwise fails like {@link #propose}.
     */
    Mono<Void> skip(long index);

    /**
     * Like {@link #skip(long)}, but does not wait for the given voters. Such a voter may already have applied and
     * acknowledged the entry and later commands. If so, it undoes the entry when it returns, and raises
     * {@link Alarm.Kind#WRITE_UNDONE}.
     *
     * @param absentVoters the ids of the unreachable voters
     */
    default Mono<Void> skip(long index, Set<String> absentVoters) {
        return absentVoters.isEmpty()
                ? skip(index)
                : Mono.error(new RaftException.Rejected("this implementation of RaftNode cannot skip without a voter"));
    }

    /**
     * Returns whether {@linkplain #setLeaseReads lease reads}, which need no round trip to a quorum, are enabled, as of this node's last
     * applied entry.
     */
    boolean hasLeaseReads();

    /**
     * Enables or disables lease reads ({@link Consistency#LEASE}) for the whole group. The leader serves such reads without a round trip to
     * a quorum. The setting stays in effect until the next call, and overrides {@link RaftConfig#leaseReads} on every leader. With lease
     * reads, the first write after a leader change waits for up to two heartbeat intervals, or for the election timeout of a voter that has
     * just restarted. Completes once the setting is applied. Fails like {@link #propose}.
     */
    Mono<Void> setLeaseReads(boolean on);

    /** Returns the API for listing and changing the members of the group. */
    Membership membership();

    /**
     * Takes a snapshot of this node's state and deletes the log entries that it covers, except those kept for slow
     * followers. The node also does this automatically ({@link RaftConfig#snapshotLogBytes}). Proposals and reads
     * continue meanwhile. The snapshot contains every write acknowledged before the subscription. If no leader responds
     * within two election timeouts, it contains only what this node has applied. If nothing was applied since the
     * latest snapshot, that snapshot is returned. Completes once the snapshot is durable. Cancelling does not abort it.
     *
     * <p>With a {@link DiskStateMachine}, this snapshot and all snapshots of the next ten minutes contain a full copy
     * of the state.
     *
     * <p>Fails with {@link RaftException.Overloaded} and the reason if the snapshot cannot be written now, in which
     * case nothing has changed. May also fail with {@link RaftException.Stopped}.
     */
    Mono<SnapshotMeta> snapshot();

    /**
     * Writes the state of all state machines to a file. To restore it, read it with {@link SavedState} and pass the
     * result to {@link RaftNodeBuilder#found}. The file contains every write acknowledged before the subscription.
     * Proposals and reads continue meanwhile. An existing file is replaced only by a complete backup. Completes once
     * the file is durable. Cancelling aborts the backup.
     *
     * <p>Fails like {@link #read}, or with {@link RaftException.Overloaded} if this node is writing another backup or
     * this backup makes no progress for ten minutes. An {@link java.io.IOException} from the file and an error from
     * {@link StateMachine#snapshot} are propagated.
     */
    Mono<Void> backup(Path file);

    /**
     * Runs a linearizable query, which sees every write acknowledged before the subscription. The query runs on the thread that applies
     * commands, so it needs no locks and must be brief. Other threads use the result, so return an immutable value or a copy. If the query
     * returns null, the Mono is empty. If it throws, the Mono fails with that exception.
     */
    default <T> Mono<T> read(Supplier<? extends @Nullable T> query) {
        return read(Consistency.LINEARIZABLE, query);
    }

    /** Like {@link #read(Supplier)}, but with the given consistency level. */
    <T> Mono<T> read(Consistency consistency, Supplier<? extends @Nullable T> query);

    /**
     * Reads this node's local state, like {@link #read} with {@link Consistency#STALE}. Unlike {@code read}, it works even if the node
     * rejects reads because its log has diverged ({@link Alarm.Kind#TWO_HISTORIES}). Operators can use it to recover writes that the rest
     * of the group has lost.
     */
    default <T> Mono<T> inspect(Supplier<? extends @Nullable T> query) {
        return read(Consistency.STALE, query);
    }

    /**
     * Waits until this node has applied every write acknowledged before the subscription, and then emits its applied index. Use it for
     * state that is safe to read outside the thread that applies commands.
     */
    Mono<Long> readIndex(Consistency consistency);

    /**
     * Emits the result of a query, first like {@link #read(Supplier)} and then whenever the result changes on this
     * member. Each value reflects a newer state than the previous value, unless the group has lost its state. Results
     * that are null or equal to the previous value are omitted, so the query must return an immutable value.
     *
     * <p>If writes are frequent, the stream skips values, but it always reaches the latest value. The query does not
     * run while the subscriber has no demand. A slow query runs less often, but at least about once a second. The
     * stream first waits for a leader, emits nothing while this member is disconnected, and never completes.
     *
     * <p>Fails with the query's exception, or with the same {@link RaftException}s as {@link #committed}.
     *
     * <p>The more watches a node has, the more values each watch skips, so that writes stay fast.
     */
    <T> Flux<T> watch(Supplier<? extends @Nullable T> query);

    /**
     * Emits every command after a position in the Raft log, like {@link #committed}, but recovers when commands are missing, for example
     * because the log was compacted. If no position is given, and after each such gap, the stream waits for a leader and emits an
     * {@link Update.Reset} with the result of {@code state}, a query that returns the whole current state. It then continues with the
     * commands after that state.
     *
     * <p>Fails with the exception that {@code state} throws. Otherwise fails like {@link #committed}, but never for a
     * gap.
     *
     * @param after the position of the last update that the subscriber received from any member, or null
     */
    <S extends @Nullable Object> Flux<Update<S, C>> follow(@Nullable Position after, Supplier<? extends S> state);

    /**
     * Emits the commands that took effect after a position in the Raft log, in order, as this node applies them. These are exactly the
     * commands for which {@link StateMachine#apply} returned normally. Rejected and skipped commands, retries within a session and the
     * commands of parts are omitted, so the indices are not consecutive. May be called on any member, with a position from any member.
     *
     * <p>Commands are read from the log on demand, so a subscriber that requests slowly needs no queue and delays
     * nothing else. As always, use {@code publishOn} if {@code onNext} does slow work. Subscribers may share a command
     * object and must not modify it. The stream waits until this node is {@link #ready} and has reached the position.
     * It never completes.
     *
     * <p>Fails with {@link GapException} if commands may be missing or were undone, {@link RaftException.Stopped} if the node terminates or
     * stops applying entries, {@link RaftException.NotLeader} if the node's log has diverged from the leader's
     * ({@link Alarm.Kind#TWO_HISTORIES}), and {@link RaftException.Overloaded} if too many streams are open. After a {@link RaftException},
     * resume from the same position on any member. Errors from reading the log or from the codec are propagated.
     *
     * <p>While an open stream is lagging, its member retains up to 256 MiB of additional log. With a {@link Discovery},
     * the temporary log keeps fewer entries than a durable log. A member may delete entries early when it receives a
     * snapshot from the leader, when its temporary log is full, and when a log of several groups exceeds its size
     * budget.
     */
    Flux<Committed<C>> committed(Position after);

    /**
     * Like {@link #read(Supplier)}, but also emits the log position at which the query ran. Pass it to
     * {@link #committed} to receive all later commands. If the query returns null, the position is emitted with a null
     * value.
     */
    <T extends @Nullable Object> Mono<Positioned<T>> readAt(Supplier<? extends T> query);

    /**
     * Reads this node's state once the node has reached a log position. A node that is {@link #ready} does not contact
     * the leader. A client that passes the position of its last write or read sees its own writes on any member, and
     * never sees an older state. It might not see later writes of other clients.
     *
     * <p>Fails with {@link GapException} if the position belongs to a different log history or may have been undone,
     * and with {@link RaftException.Overloaded} if this node does not reach it within
     * {@link RaftConfig#requestTimeout}. Otherwise fails like a {@link Consistency#STALE} read.
     */
    <T extends @Nullable Object> Mono<Positioned<T>> readAt(Position atLeast, Supplier<? extends T> query);

    /** Like {@link #propose}, but emits the state machine's result together with the command's log position. */
    Mono<Positioned<R>> proposeAt(C command);
}
