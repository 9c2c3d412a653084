package io.reactorraft;

import io.reactorraft.evolution.VersionedCommands;
import java.nio.ByteBuffer;
import java.time.Instant;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The state that a group replicates. The same commands, in the same order, must make the same state on every member.
 *
 * <p>All methods but the codecs' run on one thread, the node's apply thread, which they may block. So plain fields are
 * safe; read them with {@link RaftNode#read}. {@link #needsOneThread} can allow two threads, in turn.
 *
 * <p>The state machine must be deterministic: it has no clock ({@link Committed#time} is given), no randomness, and nothing
 * that differs between nodes.
 *
 * <p>A large state in files is better off with a {@link DiskStateMachine}. Any other state machine may keep its state in files, too.
 * Each start then brings it to a known state by {@link #restore}: the latest snapshot, or else what
 * {@link #snapshot} emitted at the data directory's first start. So <b>with a new data directory it must hold the same state as on every
 * other new member</b>: delete its files together with the directory. With a {@link Discovery}, each start has a new directory. A directory
 * of release 0.5 has no known state before its first snapshot, and applies its log to whatever the state machine holds.
 *
 * <p>No call begins once {@link RaftNode#stop} has completed.
 *
 * @param <C> commands
 * @param <R> results
 */
public interface StateMachine<C, R> {

    /**
     * For commands. It encodes on the caller's thread. {@link #apply} gets the <em>decoded</em> command on all members,
     * the proposer's included.
     */
    Codec<C> commandCodec();

    /** For results that travel between members, and for those that sessions keep. */
    Codec<R> resultCodec();

    /**
     * Applies one command.
     *
     * <p>It must not wait for this node: nothing that is proposed to the node, or read from it, is applied before this
     * method returns. Such a wait ends with {@link RaftConfig#requestTimeout}, and what it throws then halts the
     * applier.
     *
     * <p>The result leaves this thread: return a value that never changes, or a copy.
     *
     * @throws RaftException.Rejected to refuse the command, before anything has changed. The proposer is told, and
     *     every replica does the same. Any other exception may differ between replicas, and halts this node's applier.
     *     A {@link LinkageError} ends the node
     */
    R apply(Committed<C> entry);

    /**
     * The time of the log was set back, between two commands and on every replica alike, because a leader's clock had
     * been ahead by more than a minute. If the state holds times of {@link Committed#time}, some may be later than
     * {@code time}. Correct them, or whatever depends on them waits until the log's time gets there again.
     */
    default void timeSetBack(Instant time) {}

    /**
     * The group has begun anew, from an older state: it was restored from a backup, or one member went on alone ({@link
     * RaftNodeBuilder#forceNewCluster}). Called between two commands, on every replica alike. With a {@link Discovery} it is called at
     * each bootstrap, on the instance that bootstraps; all other replicas {@link #restore} the result.
     *
     * <p>Commands that came after that state are lost, but what they answered may be known outside. So have every counter
     * whose numbers must be unique leap beyond all that may have been given out.
     *
     * @param version of the rules to follow, as in {@link Committed#version}. Whoever adds this method to a running group
     *     raises {@link #version}, and does nothing here for earlier ones
     */
    default void begunAnew(int version) {}

    /**
     * Captures the whole state, before it returns. The Flux is subscribed to in the background while {@link #apply}
     * goes on. It is also called at a start without a snapshot, before any other call changes the state.
     *
     * <p>Buffers of 16 to 256 KiB are best. Each is copied as it arrives, and a copy that takes half a region of G1 or more
     * makes the collector start over and over. The snapshot fails if a buffer has more than 16 MiB, or 64 MiB with a {@link Discovery}.
     */
    Flux<ByteBuffer> snapshot();

    /**
     * As {@link #snapshot()}, which it calls unless you override it. Override it when the format changes: then write the
     * format that code of this version reads, so that members with the old code can still load the snapshot.
     *
     * <p>Older code loses what it reads past in a snapshot of newer code. The node ends if {@link #restore} fails on it.
     *
     * @param version of the rules in force, as in {@link Committed#version}
     */
    default Flux<ByteBuffer> snapshot(int version) {
        return snapshot();
    }

    /**
     * Replaces the whole state by a snapshot. Buffers arrive as {@link #snapshot} emitted them, so none arrives if it emitted none.
     *
     * <p>The Mono completes after the snapshot was read to its end; else the node fails. Buffers arrive on the apply thread.
     * Only if this method blocks that thread to wait for them, another one brings them.
     */
    Mono<Void> restore(Flux<ByteBuffer> snapshot);

    /**
     * The latest version of the rules that this code knows. {@link Committed#version} says which version {@link #apply}
     * has to follow. A group begins with 1. It goes on to a later version once all members have said that they know it,
     * and never goes back.
     *
     * <p>To change what {@code apply} does, have the new code answer one more here, and do as before for commands of
     * earlier versions. Restart the members with it one at a time, in any order. After the last one the group goes over
     * to the new version by itself. From then on a member with the old code applies nothing, and says why.
     *
     * <p>With {@link VersionedCommands}, the group stays at the old version until a command needs the new one, or {@link
     * #wantedVersion} asks for it.
     */
    default int version() {
        return 1;
    }

    /**
     * The version up to which this member, as the leader, takes the group once all members know it, without a command that needs it.
     * Rollback stays possible while the group follows the old version. The answer counts for a {@linkplain RaftNodeBuilder#part part}
     * and for {@link VersionedCommands}; any other state machine always gets its {@link #version}. Called on any thread.
     *
     * <p>By default it is {@link #version}, but 1 for {@link VersionedCommands}: then only commands raise the version.
     */
    default int wantedVersion() {
        return this instanceof VersionedCommands ? 1 : version();
    }

    /**
     * The version in which a group begins this {@linkplain RaftNodeBuilder#part part}, if all members know it and it is above {@link
     * #wantedVersion}. A later rise needs an answer from every member, and a new part has no earlier version to roll back to. The answer
     * has no effect on a group that already has the part, or on a node's own state machine.
     */
    default int firstVersion() {
        return 1;
    }

    /**
     * Whether this is the program's first state machine: all versions before only elected a leader. Answer true if members may still run
     * such a version with release 0.1 or 0.2 of this library. These skip commands, and do not say that they have no
     * state machine. So a group without any command so far then takes none until all of them have been restarted. Later releases say it,
     * and need no answer here.
     */
    default boolean isFirstStateMachine() {
        return false;
    }

    /**
     * Whether all calls have to come on the same thread. Some libraries insist on that, so it is true unless you answer false.
     *
     * <p>With false the node answers more reads: the thread that has applied commands also tells who waits for them, and a second
     * thread takes over if one of the two takes long. Calls still come one after another, and each sees what those before it did,
     * so plain fields stay safe. With {@link RaftNodeBuilder#signalOn} it makes no difference.
     */
    default boolean needsOneThread() {
        return true;
    }

    /**
     * Whether this state machine is made for groups with a {@link Discovery}, whose state is lost with the last instance. If it answers
     * true, the node needs no {@link RaftNodeBuilder#stateMayBeLost} for it.
     */
    default boolean acceptsLoss() {
        return false;
    }

    /**
     * The index of the latest entry whose effect somebody on another member waits for, or 0. The node asks after it has applied entries.
     * Followers learn of a commit with the next entries, or up to 5 ms later. If this answer has changed, the leader tells them at once.
     */
    default long awaitedIndex() {
        return 0;
    }
}
