package io.reactorraft.internal.state;

import io.reactorraft.DiskStateMachine;
import io.reactorraft.StateMachine;
import io.reactorraft.internal.directory.Genesis;
import io.reactorraft.machine.PureMachine;
import io.reactorraft.proto.GroupState;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.replicated.NewerRulesException;
import io.reactorraft.replicated.RuntimeState;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.internal.BuiltInMachine;
import java.nio.ByteBuffer;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * One part of the replicated state: its state machine, and what that has been given. The application's own state machine is the part
 * without a name.
 *
 * <p><b>Threads.</b> The state machine is called on the apply thread only. What does not call it may be asked on any thread.
 */
public final class PartState {
    private final Machine<?, ?> machine;
    private final StateMachineGate calls;
    private final int knownVersion;
    private final @Nullable DiskStore store;
    private final UnsavedState unsaved;
    private volatile @Nullable FirstState first;
    private volatile boolean isUsed; // the state machine was given something
    private volatile @Nullable StateMachineUse use;
    private boolean hasCommands;

    PartState(Machine<?, ?> machine, StateMachineGate calls) {
        this.machine = machine;
        this.calls = calls;
        this.knownVersion = Math.max(RuntimeState.FIRST_RULES, machine.state().version());
        this.store = machine.state() instanceof DiskStateMachine<?, ?> onDisk ? new DiskStore(onDisk, calls) : null;
        this.unsaved = new UnsavedState(Machine.describe(machine.part()));
    }

    public Machine<?, ?> machine() {
        return machine;
    }

    /** Null unless this is a {@link DiskStateMachine}. Its first state is that of a new store, so none is saved. */
    public @Nullable DiskStore store() {
        return store;
    }

    public UnsavedState unsaved() {
        return unsaved;
    }

    /** The state machine, for one call. Throws once the node has stopped. */
    StateMachine<?, ?> state() {
        calls.check();
        return machine.state();
    }

    public String name() {
        return machine.part();
    }

    /** Whether this is the application's own state machine. */
    boolean isApplications() {
        return name().isEmpty();
    }

    /** False for the application of a node that was built without a state machine. */
    public boolean isPresent() {
        return !(machine.state() instanceof ElectionOnly);
    }

    /** The latest version of its rules that this program knows. */
    int knownVersion() {
        return knownVersion;
    }

    long awaitedIndex() {
        BuiltInMachine builtIn = Wrapper.find(state(), BuiltInMachine.class);
        return builtIn == null ? 0 : builtIn.awaitedIndex();
    }

    /** See {@link StateMachine#firstVersion}. */
    int firstVersion() {
        return Math.min(knownVersion, machine.state().firstVersion());
    }

    /** The version up to which this program takes its group now. */
    int wantedVersion() {
        if (isApplications() && machine.versions() == null) {
            return knownVersion;
        }
        // The default depends on VersionedCommands, which a wrapper of the test kit is not.
        StateMachine<?, ?> asked = machine.versions() instanceof StateMachine<?, ?> wrapped ? wrapped : machine.state();
        return Math.max(RuntimeState.FIRST_RULES, Math.min(knownVersion, asked.wantedVersion()));
    }

    /** The known version, as snapshots and first members note it; 0: there is no state machine. */
    int stateVersion() {
        return isPresent() ? knownVersion : 0;
    }

    /** Whether the state may rest on commands. Apply thread. */
    boolean hasCommands() {
        return hasCommands;
    }

    /** Takes the state machine for this node alone. Later memberships of the same node find it taken. */
    void take(String group, String node) {
        if (isPresent() && use == null) {
            use = StateMachineUse.by(group, node, machine.state());
        }
    }

    /** The node has ended. */
    void end() {
        StateMachineUse taken = use;
        if (taken != null) {
            taken.end(isUsed);
        }
    }

    /** Whether the state machine must be given a first state before it takes commands. */
    public boolean needsFirstState() {
        return first == null && isPresent() && store == null;
    }

    public void firstState(FirstState state) {
        first = state;
    }

    /** Captures the state in the format of the first rules, which every version of the program reads. */
    public Flux<ByteBuffer> captureFirstState() {
        return capture(RuntimeState.FIRST_RULES);
    }

    /** Has the state machine begin again without commands, for a new group. */
    Mono<Void> beginAgain(Scheduler applyThread) {
        hasCommands = false;
        return isUsed ? restoreFirstState(applyThread, true) : Mono.empty();
    }

    /** Brings the state machine back to its first state. Subscribe on {@code applyThread}. */
    public Mono<Void> restoreFirstState(Scheduler applyThread, boolean isRequired) {
        FirstState known = first;
        return known == null
                ? Mono.empty()
                : known.content(applyThread, isRequired).flatMap(buffers -> {
                    SnapshotContent content = SnapshotContent.ofApplication(
                            buffers.doOnNext(buffer -> calls.check()), GroupState.getDefaultInstance());
                    return Mono.defer(() -> state().restore(content.ofStateMachine()))
                            .subscribeOn(applyThread)
                            .then(content.wasRead())
                            .then();
                });
    }

    /** Whether the snapshot has no bytes for the state machine, so that {@code restore} need not change anything. */
    public Mono<Boolean> isMissingFrom(SnapshotMetadata snapshot, Flux<ByteBuffer> content) {
        return contentIn(snapshot, content).hasState().map(has -> !has);
    }

    /** A group is founded with whatever content it is given, and members up to release 0.2 did not say whether they had a state machine. */
    private boolean hasWritten(SnapshotMetadata snapshot) {
        return snapshot.getIndex() > Genesis.INDEX + 1
                && SnapshotShare.of(snapshot.getGroup(), this, false).kind() == SnapshotShare.Kind.BYTES;
    }

    SnapshotContent contentIn(SnapshotMetadata snapshot, Flux<ByteBuffer> content) {
        return isApplications()
                ? SnapshotContent.ofApplication(content, snapshot.getGroup())
                : SnapshotContent.ofPart(content, snapshot.getGroup(), name());
    }

    /** Fails if {@link #restore} would need a first state that cannot be read. The content of a note is not read, since that opens the store. */
    public Mono<Void> requireFirstStateFor(SnapshotMetadata snapshot, Flux<ByteBuffer> content) {
        FirstState known = first;
        if (known == null || !isUsed) {
            return Mono.empty();
        }
        boolean isUnlisted =
                SnapshotShare.of(snapshot.getGroup(), this, false).kind() == SnapshotShare.Kind.FIRST_STATE;
        return (Note.isThin(snapshot) ? Mono.just(isUnlisted) : isMissingFrom(snapshot, content))
                .filter(isMissing -> isMissing)
                .flatMapMany(isMissing -> known.content(Schedulers.immediate(), !hasWritten(snapshot)))
                .concatMap(buffers -> buffers)
                .then();
    }

    /** A command is about to be applied. */
    void commandComes() {
        if (!isUsed) { // a volatile write for each command would cost a fence
            isUsed = true;
        }
        hasCommands = true;
    }

    void timeSetBack(Instant time) {
        isUsed = true;
        state().timeSetBack(time);
    }

    void begunAnew(int version) {
        isUsed = true;
        state().begunAnew(version);
    }

    Flux<ByteBuffer> capture(int version) {
        Flux<ByteBuffer> captured = state().snapshot(Math.max(RuntimeState.FIRST_RULES, version));
        if (Wrapper.find(machine.state(), PureMachine.class) != null) {
            captured = unsaved.watch(captured);
        }
        return calls.guard(store == null ? captured : store.guard(captured)).map(ReplicatedState::copy);
    }

    /**
     * Replaces the state by what the snapshot has for this part. Wherever that is no bytes, the state machine first gets its first state. So
     * it ends up like the new state machine of another member, whatever its {@code restore} makes of an empty snapshot.
     */
    Mono<Void> restore(SnapshotMetadata snapshot, SnapshotContent content, Scheduler applyThread) {
        unsaved.forget();
        GroupState group = snapshot.getGroup();
        FirstState known = first;
        boolean mayNeedFirst = isUsed && known != null;
        if (!mayNeedFirst && !SnapshotShare.dependsOnContent(group, this)) {
            return restore(SnapshotShare.of(group, this, false), snapshot, content);
        }
        return content.hasState().flatMap(has -> {
            SnapshotShare share = SnapshotShare.of(group, this, has);
            Mono<Void> restored = Mono.defer(() -> restore(share, snapshot, content));
            boolean isSameCall = known != null && known.isEmpty() && share.kind() != SnapshotShare.Kind.FIRST_STATE;
            return has || !mayNeedFirst || isSameCall
                    ? restored
                    : restoreFirstState(applyThread, !hasWritten(snapshot)).then(restored.subscribeOn(applyThread));
        });
    }

    private Mono<Void> restore(SnapshotShare share, SnapshotMetadata snapshot, SnapshotContent content) {
        long index = snapshot.getIndex();
        return switch (share.kind()) {
            case NOTHING ->
                Mono.error(new StartRefusedException(
                        StartRefusedException.Kind.DAMAGED,
                        "the snapshot at index " + index + " lacks the state of the state machine: a member"
                                + " without one took it, after commands. Replace this member"));
            case FIRST_STATE -> Mono.empty();
            case BYTES -> load(share, snapshot, content);
            case PERHAPS_EMPTY_STATE ->
                load(share, snapshot, content)
                        .onErrorMap(
                                error -> !content.hasFailed() && !(error instanceof NewerRulesException),
                                error -> new StartRefusedException(
                                        StartRefusedException.Kind.DAMAGED,
                                        "the state machine cannot read the snapshot at index " + index
                                                + ", which is empty like those of members without one. See"
                                                + " io.reactorraft.evolution.FirstStateMachine: " + error,
                                        error));
        };
    }

    private Mono<Void> load(SnapshotShare share, SnapshotMetadata snapshot, SnapshotContent content) {
        if (!isPresent() && snapshot.getGroup().getTakesCommands()) {
            return Mono.error(new NewerRulesException(
                    "the snapshot holds the state of a state machine, and this member was built without one"));
        }
        isUsed = true;
        hasCommands |= share.hadCommands();
        // A store is new, unless the snapshot is its own note.
        Mono<Void> loaded = store != null && Note.isThin(snapshot)
                ? Mono.empty()
                : state().restore(content.ofStateMachine())
                        .then(content.wasRead())
                        .then();
        return loaded.onErrorMap(
                error -> share.writer() > knownVersion && !content.hasFailed(),
                error -> NewerRulesException.unreadable(description(), share.writer(), knownVersion, error));
    }

    /** Names the state machine in a message. */
    public String description() {
        return Machine.describe(name());
    }
}
