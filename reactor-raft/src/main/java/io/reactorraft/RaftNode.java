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
 * A member of a Raft group, in this process. This example starts one of three members, and prints each change of the
 * leadership:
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
 * <p><b>Unless a method says otherwise:</b>
 * <ul>
 * <li>Publishers are cold.
 * <li>Signals arrive on one worker of {@link RaftNodeBuilder#signalOn}, by default a thread of the node's own, in the
 * order in which things happened. They never arrive on the loop's or the log's thread, nor on the apply thread unless
 * {@link StateMachine#needsOneThread} is false.
 * <li>Cancelling a subscription does not stop what it has begun.
 * <li>A failure is a {@link RaftException} in {@code onError}, or a {@link GapException} for a position. Misuse is an {@link IllegalArgumentException} at once.
 * </ul>
 *
 * @param <C> commands of the state machine
 * @param <R> its results
 */
public interface RaftNode<C, R> {

    /** Builds a node that takes part in elections and has no state of its own. */
    static RaftNodeBuilder<Void, Void> builder(String id) {
        return RaftNodeBuilder.withoutStateMachine(id);
    }

    /** Builds a node that replicates {@code stateMachine}. */
    static <C, R> RaftNodeBuilder<C, R> builder(String id, StateMachine<C, R> stateMachine) {
        return new RaftNodeBuilder<>(id, stateMachine);
    }

    /**
     * Builds a node that finds its group by itself, and has no state of its own. The instances bootstrap a group, choose voters, and
     * replace those that are gone. They keep nothing on disk across restarts: see {@link SelfManagedGroup}.
     */
    static RaftNodeBuilder<Void, Void> builder(Discovery discovery) {
        return RaftNodeBuilder.withoutStateMachine("").selfManaged(discovery);
    }

    /** The same, and replicates {@code stateMachine}. Needs {@link RaftNodeBuilder#stateMayBeLost}. */
    static <C, R> RaftNodeBuilder<C, R> builder(Discovery discovery, StateMachine<C, R> stateMachine) {
        return new RaftNodeBuilder<>("", stateMachine).selfManaged(discovery);
    }

    /**
     * Builds a group of one, for development and tests. It opens no port, keeps its state in memory, and always leads. <b>Each process that
     * runs such a node leads.</b>
     */
    static RaftNodeBuilder<Void, Void> standalone() {
        return RaftNodeBuilder.withoutStateMachine("").selfManaged(null);
    }

    /** The same, with a state machine. */
    static <C, R> RaftNodeBuilder<C, R> standalone(StateMachine<C, R> stateMachine) {
        return new RaftNodeBuilder<>("", stateMachine).selfManaged(null);
    }

    /** This member's id. With a {@link Discovery} it is random, and each membership has a new one. */
    String id();

    /** The group's id; {@code default} unless set. */
    String groupId();

    /** The status of the node. Never blocks. Before {@link #start} all indices are 0. */
    RaftStatus status();

    /**
     * Starts the node: recovers the log, binds the port and takes part in the group. It waits for no peer. Further
     * calls get the same result until the node ends.
     *
     * <p>Errors: {@link RaftException.Stopped}, with its cause, if the node could not start or was stopped before.
     */
    Mono<Void> start();

    /**
     * Completes once this node has caught up with a leader for the first time. Does not start the node.
     *
     * <p>Errors: {@link RaftException.Stopped} if the node ends before, or if a fixed member halts with
     * {@link Alarm.Kind#OUTCOME_DIFFERS}.
     */
    Mono<Void> ready();

    /**
     * Says that this node stops soon. A node with a {@link Discovery} gives its vote and its leadership away, and goes on as a learner that
     * keeps its locks. It joins no other group. Completes once that is done, or nobody can take the vote, and never fails. With fixed
     * members it only keeps leaders from handing over to this node.
     */
    default Mono<Void> prepareToStop() {
        return Mono.empty();
    }

    /**
     * Has a leader wait for running work before it hands over for a {@linkplain RaftNodeBuilder#leaderPriority priority}. If the drain
     * fails, that handover is put off. A leader with a {@link Discovery} also waits before any other planned handover: {@link
     * #transferLeadership}, {@link #prepareToStop}, or a change of the voters. A leader that cannot renew its lease in the store waits for
     * an election timeout at most.
     *
     * @param drain stops new work, and completes once running work has ended; it limits its own time. Its argument completes when the
     *     handover has succeeded or failed, so that work may begin again, and never after {@link #prepareToStop}
     * @return removes the hook
     */
    default Disposable beforeHandover(Function<Mono<Void>, Mono<Void>> drain) {
        return Disposables.single();
    }

    /**
     * Lets the application put off or decline a handover for a {@linkplain RaftNodeBuilder#leaderPriority priority}. Guards come before
     * {@link #beforeHandover}, and are called on the signal thread.
     *
     * @param guard gets the id of the successor, and the handover, which begins when it is subscribed to. If the guard's result ends
     *     without that, the leader asks again after ten election timeouts. The result is cancelled if the handover is due no longer
     * @return removes the guard
     */
    default Disposable aroundPriorityHandover(BiFunction<String, Mono<Void>, Mono<Void>> guard) {
        return Disposables.single();
    }

    /** The search for a group, and the groups so far; empty if the group has fixed members. */
    default Optional<SelfManagedGroup> selfManaged() {
        return Optional.empty();
    }

    /**
     * Stops the node. New proposals are refused, waiting ones get their errors, and the log is synced and closed.
     * Completes within {@link RaftConfig#stopGrace}, and never fails. It may be called any number of times. A node that
     * was stopped cannot be started again. With a {@link Discovery}, it may take 10 s more to rebuild a halted state,
     * and another 10 s to save the state in a store.
     *
     * <p>Once it has completed, no call to a state machine, a codec or a query begins, and the data directory can be opened again. If a
     * call or the disk hangs until the grace is over, the stop completes all the same. It then logs a warning, and {@link #status} shows
     * {@link Alarm.Kind#SLOW_APPLY} or {@link Alarm.Kind#DISK_STALLED} for as long as that work goes on.
     */
    Mono<Void> stop();

    /**
     * Emits how the node ended, or the error that ended it. Does not stop the node.
     *
     * <p>The node ends with every {@link Error} that a subscriber, the log or the transport throws, and with a {@link
     * LinkageError} of the state machine. A {@link NoClassDefFoundError} usually means that the class path mixes
     * versions of a library.
     */
    Mono<Ending> closed();

    /**
     * Shows who leads, as this node sees it. The stream is hot and begins with the current value. A subscriber with
     * demand sees every change; one without demand gets the latest value when it asks again. Completes when the node
     * ends, and never fails.
     *
     * <p>If a subscriber throws, Reactor cancels its subscription, and gives the exception to its error handler or, if
     * it has none, to the log. Catch in the subscriber what it is to survive.
     */
    Flux<Leadership> leadership();

    /**
     * Runs work only while this node leads. The work is subscribed to on the signal thread when a leadership begins,
     * and cancelled when it is lost. It begins again with the next leadership. This Flux emits what the work emits,
     * on the same thread.
     *
     * <p>The work may also begin again in the same term: after a handover that has failed or, with a database, when the
     * leader renews a lease that had run out.
     *
     * <p>When leadership is lost, {@code cancel()} of the work has <em>returned</em> before {@link #leadership} shows
     * the loss. But work on other threads may go on for longer, and this node may learn late that it has lost
     * leadership. If the work changes anything outside the group, hand {@link Leadership#term} along as a fencing
     * token.
     *
     * <p>An error of the work, or of the function {@code work}, ends this Flux, and the node goes on leading. Work that
     * completes is not begun again while the leadership lasts without such a break. When the node stops, the work is
     * cancelled and this Flux completes.
     */
    <T> Flux<T> whileLeader(Function<? super Leadership, ? extends Publisher<? extends T>> work);

    /**
     * Runs work once, if this node leads.
     *
     * <p>Errors: {@link RaftException.NotLeader} at once if it does not lead, with the leader and its tags; {@link
     * RaftException.OutcomeUnknown} if leadership is lost before the work is done, which is cancelled then; {@link
     * RaftException.Stopped}; or the work's own error.
     */
    <T> Mono<T> leaderOnly(Function<? super Leadership, ? extends Mono<? extends T>> work);

    /**
     * Hands leadership to a voter (thesis §3.10). Works on any member. Completes once this node sees {@code toId} lead,
     * at once if it leads already. Proposals fail with {@link RaftException.Overloaded} meanwhile. With a {@link Discovery},
     * a learner may be named, too: it gets a vote first.
     *
     * <p>Errors: {@link RaftException.Rejected} if there is no such voter, or it has an {@linkplain Peer.Succession#obstacle obstacle}:
     * it is down or has not caught up, for instance. Writes go on then. {@link RaftException.NotLeader} if no leader
     * is known, or another member took over; {@link RaftException.OutcomeUnknown} after two election timeouts: the old
     * leader goes on, but {@code toId} may still take over.
     */
    Mono<Leadership> transferLeadership(String toId);

    /**
     * Proposes a command. Each subscription appends one entry. Works on any member: a follower hands the command to the
     * leader.
     *
     * <p>Cancelling withdraws a command that was not appended yet. A command that was appended is applied all the same.
     *
     * <p>Errors: {@link RaftException.NotLeader}, {@link RaftException.Overloaded}, {@link RaftException.Rejected} and
     * {@link RaftException.Stopped} mean that the command was not applied and never will be. {@link
     * RaftException.OutcomeUnknown} means that it may be applied.
     */
    Mono<Applied<R>> propose(C command);

    /**
     * Proposes a stream of commands, with backpressure from end to end. At most {@link RaftConfig#proposeAllWindow}
     * commands, 16 MiB of them, and no more than were requested are in flight. If a queue is full the stream waits, up
     * to {@link RaftConfig#requestTimeout}. Results come in the order of the commands.
     *
     * <p>The commands travel in pieces, one piece at a time. So over a long link the subscriber should request many
     * results: {@code publishOn}, for instance, requests only 256 by default.
     *
     * <p>The applied commands are always a prefix of the stream: nothing is applied after a command that was not
     * appended, or that the state machine rejected. Results that came before an error are certain. Of the later
     * commands, none was applied if the error is {@link RaftException.Rejected} or says "not appended". After {@link
     * RaftException.OutcomeUnknown} those in flight may have been applied.
     *
     * <p>Cancelling cancels the source, and withdraws commands that were not appended.
     */
    Flux<Applied<R>> proposeAll(Publisher<? extends C> commands);

    /** Opens a session: its commands may be retried, and are applied once. Errors: as {@link #propose}. */
    Mono<Session<C, R>> session();

    /**
     * The part of the group's state whose state machine is of this type ({@link RaftNodeBuilder#part}).
     *
     * @throws IllegalArgumentException if this node was built without one, or with several
     */
    default <S extends StateMachine<A, B>, A, B> RaftPart<S, A, B> part(Class<S> type) {
        throw new IllegalArgumentException("this implementation of RaftNode has no parts");
    }

    /**
     * Has every replica pass over the entry at {@code index}, if the state machine fails on it and the appliers have
     * halted there ({@link Alarm.Kind#APPLIER_HALTED}). The state becomes what it was before that entry: the state
     * machine restores a snapshot and applies later commands again. Meant for operators. Completes once the leader goes on. The
     * command counts as rejected: commands after it in its {@link #proposeAll} are not applied, and a retry in its
     * {@link #session} is told so.
     *
     * <p>Errors: {@link RaftException.Rejected} if the leader has not halted there, or another member is known to have
     * applied the entry. Then the member that halted has to be restarted or replaced. The same error if a voter cannot be
     * reached: see {@link #skip(long, Set)}. And the same if a voter has no state from before the entry ({@link
     * Alarm.Kind#SNAPSHOTS_FAIL}). Otherwise as {@link #propose}.
     */
    Mono<Void> skip(long index);

    /**
     * As {@link #skip(long)}, without waiting for these voters. They may have applied the entry, and acknowledged it and later
     * commands. Such a member undoes the entry when it returns, and raises {@link Alarm.Kind#WRITE_UNDONE}.
     *
     * @param absentVoters ids of members
     */
    default Mono<Void> skip(long index, Set<String> absentVoters) {
        return absentVoters.isEmpty()
                ? skip(index)
                : Mono.error(new RaftException.Rejected("this implementation of RaftNode cannot skip without a voter"));
    }

    /** Whether the group has lease reads, as of the entries that this node has applied; see {@link #setLeaseReads}. */
    boolean hasLeaseReads();

    /**
     * Switches lease reads ({@link Consistency#LEASE}) on or off for the whole group. The decision holds until the next
     * one, whatever {@link RaftConfig#leaseReads} says on any leader. While lease reads are on, the first write after a
     * change of leaders waits for up to two heartbeat intervals, or for the election timeout of a voter that has just restarted.
     * Completes once the decision is applied. Errors: as {@link #propose}.
     */
    Mono<Void> setLeaseReads(boolean on);

    /** The members of the group, and how to change them. */
    Membership membership();

    /**
     * Takes a snapshot of this node's state, and deletes the log before it, except what slow followers need. The node
     * also does so by itself ({@link RaftConfig#snapshotLogBytes}). Proposals and reads go on meanwhile. The snapshot
     * holds every write that was acknowledged before the subscription. Only if no leader answers within two election
     * timeouts, it holds what this node has. If nothing was applied since the latest one, the caller gets the latest.
     * Completes once the snapshot is durable. Cancelling does not stop it.
     *
     * <p>With a {@link DiskStateMachine}, this snapshot has a copy of the whole state, and so have all that follow within ten minutes.
     *
     * <p>Errors: {@link RaftException.Overloaded}, with the reason, if it could not be written now, and nothing has
     * changed; {@link RaftException.Stopped}.
     */
    Mono<SnapshotMeta> snapshot();

    /**
     * Writes the state of all state machines to a file, which {@link SavedState} reads for {@link RaftNodeBuilder#found}. The file holds
     * every write that was acknowledged before the subscription. Proposals and reads go on meanwhile. An existing file is replaced only by
     * a whole one. Completes once the file is durable. Cancelling stops the backup.
     *
     * <p>Errors: those of {@link #read}; {@link RaftException.Overloaded} while this node writes another backup, or if this one
     * stands still for ten minutes; an {@link java.io.IOException} of the file; that of {@link StateMachine#snapshot}.
     */
    default Mono<Void> backup(Path file) {
        return Mono.error(new UnsupportedOperationException("this implementation of RaftNode writes no backups"));
    }

    /**
     * Reads the state. The result reflects everything that was acknowledged before the subscription. The query runs on
     * the apply thread, so it needs no locks and must be brief. Its result leaves that thread: return a value that
     * never changes, or a copy. A null result completes the Mono without a value. If the query throws, that is the
     * error.
     */
    default <T> Mono<T> read(Supplier<? extends @Nullable T> query) {
        return read(Consistency.LINEARIZABLE, query);
    }

    /** As {@link #read(Supplier)}, with the given consistency. */
    <T> Mono<T> read(Consistency consistency, Supplier<? extends @Nullable T> query);

    /**
     * Reads the state that this node has, for operators. It answers even if the node is quarantined ({@link
     * Alarm.Kind#TWO_HISTORIES}), where {@link #read} refuses. So writes that the group has lost can be saved. Otherwise as {@link
     * #read} with {@link Consistency#STALE}.
     */
    default <T> Mono<T> inspect(Supplier<? extends @Nullable T> query) {
        return read(Consistency.STALE, query);
    }

    /**
     * Emits the index up to which this node has applied entries, once that includes everything that was acknowledged
     * before the subscription. For state that may be read on other threads.
     */
    Mono<Long> readIndex(Consistency consistency);

    /**
     * Emits the result of a query: first as {@link #read(Supplier)} does, and then whenever the result has changed on this member. Each
     * value is of a later state than the value before it, unless the group has lost its state. A null result is left out, and so is a
     * result that equals the last value. So the query must return a value that never changes.
     *
     * <p>The stream skips values if writes come quickly, and always arrives at the latest value. While the subscriber has no demand, the
     * query does not run. A slow query runs less often, but at least about once a second. The stream waits for a leader at first, is silent while this member is cut off, and never completes.
     *
     * <p>Errors: that of the query; otherwise the same {@link RaftException}s as {@link #committed}.
     */
    default <T> Flux<T> watch(Supplier<? extends @Nullable T> query) {
        return Flux.error(new UnsupportedOperationException("this implementation of RaftNode has no watches"));
    }

    /**
     * Emits every command after a position, as {@link #committed} does, but never fails with a gap. Without a position, and after each gap,
     * it first emits an {@link Update.Reset} with the result of {@code state}, for which it waits for a leader. The commands after that
     * state follow.
     *
     * <p>Errors: that of {@code state}; otherwise as {@link #committed}.
     *
     * @param after the position of the subscriber's last update, from any member; null: it has none
     */
    default <S extends @Nullable Object> Flux<Update<S, C>> follow(
            @Nullable Position after, Supplier<? extends S> state) {
        return Flux.error(new UnsupportedOperationException("this implementation of RaftNode has no positions"));
    }

    /**
     * Emits the commands that took effect after a position: exactly those for which {@link StateMachine#apply} returned, in order, each
     * once this node has applied it. Works on any member, with a position of any member. So it lacks rejected and skipped commands, the
     * retries of a session, and the commands of parts. The indices have holes.
     *
     * <p>The commands are read from the log as they are requested, so a subscriber that requests slowly has no queue and delays
     * nobody. Slow work in {@code onNext} needs {@code publishOn}, as for every signal. Subscribers may get the same command object, and must
     * not change it. The stream waits for {@link #ready}, and for a position that this node has yet to
     * reach. It never completes.
     *
     * <p>Errors: {@link GapException} if commands may be missing or were undone; {@link RaftException.Stopped} if the node ends or its
     * state machine halts; {@link RaftException.NotLeader} if it is quarantined ({@link Alarm.Kind#TWO_HISTORIES}); {@link
     * RaftException.Overloaded} if too many streams are open. After a {@link RaftException}, go on from the same position, here or on another
     * member. If the log cannot be read, or the codec throws, that is the error.
     */
    default Flux<Committed<C>> committed(Position after) {
        return Flux.error(new UnsupportedOperationException("this implementation of RaftNode has no positions"));
    }

    /**
     * As {@link #read(Supplier)}, with the position at which the query ran. {@link #committed} goes on from there. A null result of the
     * query is a null value.
     */
    default <T extends @Nullable Object> Mono<Positioned<T>> readAt(Supplier<? extends T> query) {
        return Mono.error(new UnsupportedOperationException("this implementation of RaftNode has no positions"));
    }

    /**
     * Reads this node's state once it has reached a position. A node that is {@link #ready} does not ask the leader. With the position of its last write or read, a
     * client sees its own writes on any member, and never sees an older state. It may not see later writes of others.
     *
     * <p>Errors: {@link GapException} if the position is of another history, or may have been undone; {@link RaftException.Overloaded} if
     * this node does not reach the position within {@link RaftConfig#requestTimeout}. Otherwise as a {@link Consistency#STALE} read.
     */
    default <T extends @Nullable Object> Mono<Positioned<T>> readAt(Position atLeast, Supplier<? extends T> query) {
        return Mono.error(new UnsupportedOperationException("this implementation of RaftNode has no positions"));
    }

    /** As {@link #propose}. Emits the result of the state machine with the position of the command. */
    default Mono<Positioned<R>> proposeAt(C command) {
        return Mono.error(new UnsupportedOperationException("this implementation of RaftNode has no positions"));
    }
}
