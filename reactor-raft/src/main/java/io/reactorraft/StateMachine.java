package io.reactorraft;

import io.reactorraft.evolution.VersionedCommands;
import java.nio.ByteBuffer;
import java.time.Instant;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The state that a group replicates. The same commands in the same order must produce the same state on every member.
 * So do not use a clock (use {@link Committed#time}), randomness, or anything else that differs between nodes.
 *
 * <p>Implement five methods: {@link #commandCodec}, {@link #resultCodec}, {@link #apply}, {@link #snapshot()} and {@link #restore}. The
 * others have defaults, and concern upgrades, recovery and threads.
 *
 * <p>Except for the codecs, all methods run on the node's <em>apply thread</em>, which they may block. Plain fields are
 * therefore safe if you read them through {@link RaftNode#read}. {@link #needsOneThread} can allow two threads to take
 * turns. No call starts after {@link RaftNode#stop} has completed.
 *
 * <p>For a large state in files, prefer a {@link DiskStateMachine}. An ordinary state machine may also keep its state
 * in files. At each start, the node resets it by calling {@link #restore} with the latest snapshot or, if there is
 * none, with what {@link #snapshot} emitted when the data directory was first used. <b>With a new data directory, the
 * state machine must therefore hold the same state as on every other new member</b>: delete its files whenever you
 * delete the directory. With a {@link Discovery}, each start uses a new directory. A directory created by release 0.5
 * has no saved initial state, so until its first snapshot the log is applied to whatever the state machine holds.
 *
 * <p>The node restores that initial state only if the current state is different, and wherever a snapshot has no bytes
 * for a state machine that has applied commands. The initial state of a part that you add later is saved when the node
 * first starts with that part.
 *
 * <p>The codecs never run on the event loop that makes a request:
 *
 * <ul>
 *   <li>A command is encoded, and its dry run is performed, on the thread that subscribes. If that is a non-blocking
 *       thread, the command waits in a bounded queue for a thread of the node. Commands keep their order, because later
 *       commands also queue while one waits.
 *   <li>A result for a follower is encoded on the apply thread.
 *   <li>A result from the leader, and a command for {@link RaftNode#committed} or {@link RaftNode#follow}, are decoded
 *       on the thread that emits the signals. So do not pass an event loop to {@link RaftNodeBuilder#signalOn}.
 * </ul>
 *
 * @param <C> the type of the commands
 * @param <R> the type of the results
 */
public interface StateMachine<C, R> {

    /**
     * Returns the codec for commands. A command is encoded by the member that proposes it. {@link #apply} receives the
     * <em>decoded</em> command on every member, including the member that proposed it.
     */
    Codec<C> commandCodec();

    /**
     * Returns the codec for results, which is used when a result is sent to another member or stored in a session.
     *
     * <p>If a command was applied but its result cannot be encoded, no member halts. A caller on a follower gets
     * {@link RaftException.OutcomeUnknown}, with the log index and the cause. With an {@code ExactCodec}, a caller on
     * the leader gets that error too.
     */
    Codec<R> resultCodec();

    /**
     * Applies one committed command. Other threads use the result, so return an immutable value or a copy.
     *
     * <p>Do not wait here for a proposal or read on this node, because neither can complete before this method returns. Such a wait fails
     * after {@link RaftConfig#requestTimeout}, and the exception stops this node from applying entries.
     *
     * @throws RaftException.Rejected to reject the command. Throw it before changing the state. The proposer receives
     *     the exception, and every replica rejects the command too. Any other exception might not occur on all
     *     replicas, so this node halts and applies no more entries. A {@link LinkageError} terminates the node
     */
    R apply(Committed<C> entry);

    /**
     * Captures the whole state. Capture it before returning, because the node subscribes to the Flux in the background
     * while {@link #apply} continues. A node that starts without a snapshot also calls this method before any call that
     * changes the state.
     *
     * <p>Buffers of 16 to 256 KiB work best. Each buffer is copied, and copies of half a G1 region or more trigger
     * frequent garbage collections. The snapshot fails if a buffer exceeds 64 MiB.
     *
     * <p>If that first call fails, the node does not start. Later, a {@code LossyValueException} raises the
     * {@code SNAPSHOTS_FAIL} alarm at once. Unlike with a {@code PureMachine}, the leader cannot try a command without
     * applying it, so it accepts writes until its disk is full.
     */
    Flux<ByteBuffer> snapshot();

    /**
     * Replaces the whole state with a snapshot. The buffers arrive exactly as {@link #snapshot} emitted them, so the
     * Flux may be empty.
     *
     * <p>The returned Mono must read the whole snapshot before it completes, or the node fails. Buffers arrive on the
     * apply thread. If this method blocks that thread to wait for them, they arrive on another thread.
     */
    Mono<Void> restore(Flux<ByteBuffer> snapshot);

    /**
     * Returns the latest version of the state machine's logic (its <em>rules</em>) that this code supports.
     * {@link #apply} must follow the version in {@link Committed#version}. A group starts at version 1, moves to a
     * later version once all members report that they support it, and never moves back.
     *
     * <p>To change what {@code apply} does, increase this number and keep the old behaviour for commands of earlier
     * versions. Deploy the new code to one member at a time, in any order. After the last member, the group switches to
     * the new version automatically. From then on, a member with the old code applies nothing and reports the reason.
     *
     * <p>With {@link VersionedCommands}, the group stays at the old version until a command or {@link #wantedVersion}
     * requires the new version.
     */
    default int version() {
        return 1;
    }

    /**
     * Captures the whole state in the format of the given version. The default calls {@link #snapshot()}. Override this
     * method when your snapshot format changes, so that members with the old code can still load the snapshot.
     *
     * <p>If old code ignores data in a newer snapshot, it loses that data. If {@link #restore} fails, the node
     * terminates.
     *
     * @param version the state machine version that the group currently uses, as in {@link Committed#version}
     */
    default Flux<ByteBuffer> snapshot(int version) {
        return snapshot();
    }

    /**
     * Returns the version to which this member, as the leader, moves the group once all members support it, even if no
     * command requires it. Rollback remains possible while the group is at the old version. Applies only to a
     * {@linkplain RaftNodeBuilder#part part} and to {@link VersionedCommands}. Any other state machine always moves to
     * its {@link #version}. May be called on any thread.
     *
     * <p>The default is {@link #version}. For {@link VersionedCommands} it is 1, so that only commands raise the
     * version.
     */
    default int wantedVersion() {
        return this instanceof VersionedCommands ? 1 : version();
    }

    /**
     * Returns the version at which a group starts this {@linkplain RaftNodeBuilder#part part}, provided that all
     * members support it. Starting high is useful because a later increase needs
     * every member to respond, and a new part has no earlier version to roll back to. Has no effect on a group that
     * already has the part, or on a node's main state machine.
     */
    default int firstVersion() {
        return 1;
    }

    /**
     * Called when the clock that timestamps log entries was set back because a leader's clock had been more than a minute ahead. Every
     * replica is called between the same two commands. If the state stores values of {@link Committed#time}, correct those that are later
     * than {@code time}. Otherwise, anything that depends on them waits until the timestamps catch up.
     */
    default void timeSetBack(Instant time) {}

    /**
     * Called when the group restarts from an older state, after a restore from a backup or after
     * {@link RaftNodeBuilder#forceNewCluster}. Every replica is called between the same two commands. With a
     * {@link Discovery}, it is called at each bootstrap, only on the bootstrapping instance. The other replicas then
     * {@link #restore} the resulting state.
     *
     * <p>The commands after the older state are lost, but clients may have seen their results. So advance every counter
     * that issues unique numbers beyond any number that it may have issued.
     *
     * @param version the state machine version that the group currently uses, as in {@link Committed#version}. If you add this method to a
     *     running group, increase {@link #version} and do nothing here for earlier versions
     */
    default void begunAnew(int version) {}

    /**
     * Returns whether all calls must come from the same thread. The default is true, because some libraries require it.
     *
     * <p>Returning false increases read throughput. The thread that applies commands then also signals the waiting
     * subscribers, and a second thread takes over if either task is slow. Calls remain sequential, and each call sees
     * the effects of earlier calls, so plain fields stay safe. Has no effect with {@link RaftNodeBuilder#signalOn}.
     */
    default boolean needsOneThread() {
        return true;
    }
}
