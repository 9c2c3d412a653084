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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * One part of the replicated state: its state machine, and what that has been given. The application's own state machine is the part
 * without a name.
 *
 * <p><b>Threads.</b> The state machine is called on the apply thread only. What does not call it may be asked on any thread.
 */
public final class PartState {
    private final Machine<?, ?> machine;
    private final ApplicationCalls calls;
    private final int knownVersion;
    private final @Nullable DiskStore store;
    private final KeptState first;
    private final KeptState afterEmptySnapshot;
    private final UnsavedState unsaved;
    private volatile boolean isUsed; // the state machine was given something
    private volatile @Nullable StateMachineUse use;
    private boolean hasCommands;
    private long commands;

    PartState(Machine<?, ?> machine, ApplicationCalls calls) {
        this.machine = machine;
        this.calls = calls;
        this.knownVersion = Math.max(RuntimeState.FIRST_RULES, machine.state().version());
        this.store = machine.state() instanceof DiskStateMachine<?, ?> onDisk ? new DiskStore(onDisk, calls) : null;
        this.unsaved = new UnsavedState(Machine.describe(machine.part()));
        this.first = new KeptState(this);
        this.afterEmptySnapshot = new KeptState(this);
    }

    public Machine<?, ?> machine() {
        return machine;
    }

    /** Null unless this is a {@link DiskStateMachine}. Its first state is that of a new store, so no state of it is kept or saved. */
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

    /** The states that snapshots may lack. */
    public Stream<KeptState> kept() {
        return Stream.of(first, afterEmptySnapshot);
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

    /** The group begins with the part after this index. What it begins with is kept, because a snapshot from before does not have it. */
    void begin(int version, long index) {
        if (!hasCommands) {
            first.keep(version, index);
        }
    }

    /** Keeps the state that the state machine has before anything was applied. */
    void keepFirstState() {
        if (store == null) {
            first.keep(RuntimeState.FIRST_RULES, 0);
        }
    }

    /** Notes that full snapshots up to this index lack the state machine, so that a return to them needs that state from its file. */
    public void expectSavedFirstState(long index) {
        first.expectSaved(index);
    }

    /** Takes that state from its file. */
    public void keepFirstState(Flux<ByteBuffer> saved) {
        first.keepSaved(saved);
    }

    /** Brings the state machine back to that state. */
    Mono<Void> restoreFirstState() {
        hasCommands = false;
        return isUsed && isPresent() && store == null ? first.restore(description()) : Mono.empty();
    }

    /** Whether the state machine was given anything by this node. */
    public boolean isUsed() {
        return isUsed;
    }

    /**
     * Whether loading this snapshot replaces whatever the state machine holds. The snapshot may be from before the group had the state
     * machine. And it may be empty without the state machine having written it, so that {@code restore} need not change anything.
     */
    public Mono<Boolean> isReplacedBy(SnapshotMetadata snapshot, Flux<ByteBuffer> content) {
        GroupState group = snapshot.getGroup();
        boolean lacksPart = !isApplications()
                && group.getPartsList().stream()
                        .noneMatch(part -> part.getName().equals(name()));
        if (snapshot.getIndex() == 0 || lacksPart) {
            return Mono.just(false);
        }
        boolean mayBeFounding = snapshot.getIndex() <= Genesis.INDEX + 1;
        if (!mayBeFounding && !SnapshotShare.dependsOnContent(group, this)) {
            return Mono.just(true);
        }
        return (isApplications()
                        ? SnapshotContent.ofApplication(content, group)
                        : SnapshotContent.ofPart(content, group, name()))
                .hasState();
    }

    /** Captures the state in the format of the first rules, which every version of the program reads. */
    public Flux<ByteBuffer> captureFirstState() {
        return capture(RuntimeState.FIRST_RULES);
    }

    /** Restores what {@link #captureFirstState} has emitted in an earlier run. The state machine then counts as new. */
    public Mono<Void> restoreFirstState(Flux<ByteBuffer> saved) {
        SnapshotContent content = SnapshotContent.ofApplication(saved, GroupState.getDefaultInstance());
        return state().restore(content.ofStateMachine()).then(content.wasRead()).then();
    }

    /** A command is about to be applied. */
    void commandComes() {
        if (!isUsed) { // a volatile write for each command would cost a fence
            isUsed = true;
        }
        hasCommands = true;
        commands++;
    }

    /** How many commands this process has applied. Apply thread. */
    public long commands() {
        return commands;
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

    /** Replaces the state by what the snapshot has for this part. */
    Mono<Void> restore(SnapshotMetadata snapshot, SnapshotContent content, Scheduler applyThread) {
        unsaved.forget();
        GroupState group = snapshot.getGroup();
        if (SnapshotShare.dependsOnContent(group, this)) {
            return content.hasState().flatMap(has -> restore(SnapshotShare.of(group, this, has), snapshot, content));
        }
        SnapshotShare share = SnapshotShare.of(group, this, false);
        if (share.kind() == SnapshotShare.Kind.BYTES && first.needsSavedFor(snapshot)) {
            // A founding snapshot names the part without content, and restore() may ignore an empty snapshot.
            return first.restore(description())
                    .then(Mono.defer(() -> load(share, snapshot, content)).subscribeOn(applyThread));
        }
        return restore(share, snapshot, content);
    }

    private Mono<Void> restore(SnapshotShare share, SnapshotMetadata snapshot, SnapshotContent content) {
        long index = snapshot.getIndex();
        return switch (share.kind()) {
            case NOTHING ->
                Mono.error(new StartRefusedException(
                        StartRefusedException.Kind.DAMAGED,
                        "the snapshot at index " + index + " lacks the state of the state machine: a member"
                                + " without one took it, after commands. Replace this member"));
            case FIRST_STATE -> store == null ? beginAgain(index) : Mono.empty();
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

    private Mono<Void> beginAgain(long index) {
        if (isApplications()) { // no entry begins it
            begin(RuntimeState.FIRST_RULES, index);
        }
        return isUsed && isPresent() ? first.restore(description()) : Mono.empty();
    }

    private Mono<Void> load(SnapshotShare share, SnapshotMetadata snapshot, SnapshotContent content) {
        if (!isPresent() && snapshot.getGroup().getTakesCommands()) {
            return Mono.error(new NewerRulesException(
                    "the snapshot holds the state of a state machine, and this member was built without one"));
        }
        boolean isNew = !isUsed;
        isUsed = true;
        hasCommands |= share.hadCommands();
        Mono<Void> loaded = store == null
                ? afterEmptySnapshot.load(content, isNew, share.rules(), snapshot.getIndex())
                : fillStore(snapshot, content);
        return loaded.onErrorMap(
                error -> share.writer() > knownVersion && !content.hasFailed(),
                error -> NewerRulesException.unreadable(description(), share.writer(), knownVersion, error));
    }

    /** The store is new, unless the snapshot is its own note. */
    private Mono<Void> fillStore(SnapshotMetadata snapshot, SnapshotContent content) {
        return Note.isThin(snapshot) ? Mono.empty() : state().restore(content.ofStateMachine());
    }

    /** Names the state machine in a message. */
    public String description() {
        return Machine.describe(name());
    }
}
