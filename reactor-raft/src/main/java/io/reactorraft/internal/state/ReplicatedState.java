package io.reactorraft.internal.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.core.TermStarts;
import io.reactorraft.internal.directory.Genesis;
import io.reactorraft.internal.directory.MemberEntries;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.GroupState;
import io.reactorraft.proto.MemberList;
import io.reactorraft.proto.MembershipChange;
import io.reactorraft.proto.Part;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.TermStart;
import io.reactorraft.replicated.Effects;
import io.reactorraft.replicated.NewerRulesException;
import io.reactorraft.replicated.Roster;
import io.reactorraft.replicated.RuntimeState;
import io.reactorraft.spi.StartRefusedException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Consumer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * The whole state of a replica at one index: the application's state machine, the parts beside it, the {@link
 * RuntimeState} and the members ({@link Roster}). A snapshot captures all of it, and replaces all of it.
 *
 * <p>Sessions, {@link Effects} and the recorded codecs may be large, and a snapshot's metadata must not be. So they are the first bytes of its content.
 *
 * <p><b>Threads.</b> Apply thread only. Other threads get a {@link #view}.
 */
public final class ReplicatedState {

    /** Sessions are cut into buffers of this size. */
    static final int PIECE_BYTES = 1 << 20;

    /** Bytes that an entry takes in the log beside its data, roughly. */
    private static final int ENTRY_OVERHEAD_BYTES = 32;

    private final Machines<?, ?> machines;
    private final PartState application;
    private final RuntimeState runtime = new RuntimeState();
    private final TermStarts terms = new TermStarts();
    private Effects effects = Effects.atTheBeginning(0);
    private Roster roster = Roster.EMPTY;
    private long index;
    private long term;
    private long bytes;

    public ReplicatedState(Machines<?, ?> machines) {
        this.machines = machines;
        this.application = machines.application();
    }

    /**
     * A snapshot that is not written yet.
     *
     * @param content may be subscribed to on any thread, while further entries are applied
     * @param logBytes bytes of entries applied since the process began
     */
    public record Captured(SnapshotMetadata metadata, Flux<ByteBuffer> content, long logBytes) {

        /** The same snapshot, whose content fails at a buffer beyond {@link BufferLimits#ofSnapshot}. */
        public Captured limited() {
            return new Captured(metadata, BufferLimits.ofSnapshot(content), logBytes);
        }

        /** Nobody is going to read the content. It calls the state machines, which may block. */
        public void release() {
            CapturedFlux.release(content);
        }
    }

    public Machines<?, ?> machines() {
        return machines;
    }

    public RuntimeState runtime() {
        return runtime;
    }

    public Effects effects() {
        return effects;
    }

    public AppliedView view() {
        return new AppliedView(
                machines.program(),
                index,
                bytes,
                roster,
                runtime.settings(),
                runtime.codecs(),
                runtime.rulesVersion(),
                runtime.parts(),
                runtime.timeMillis(),
                runtime.takesCommands(),
                application.hasCommands() || runtime.takesCommands(),
                runtime.skippedIndex(),
                runtime.sessions().size(),
                effects);
    }

    /** A command is about to be applied to this part. Answers the version of the rules to follow. */
    public int commandComes(String part) {
        if (!part.isEmpty()) {
            machines.part(part, 0).commandComes();
            return runtime.parts().getOrDefault(part, 0);
        }
        if (!application.isPresent() && runtime.takesCommands()) {
            throw new NewerRulesException("the entry is a command, and this member was built without a state machine");
        }
        application.commandComes();
        return runtime.rulesVersion();
    }

    /** The group goes on with these parts, in these versions. This member halts here if it does not know them. */
    public void beginParts(List<Part> begun) {
        SortedMap<String, Integer> before = runtime.parts();
        for (Part part : begun) {
            PartState state = machines.part(part.getName(), part.getVersion());
            if (Objects.equals(before.get(part.getName()), RuntimeState.FOUNDED_WITH)) {
                state.begunAnew(part.getVersion());
            }
        }
    }

    /** The time of the log was set back. */
    public void timeSetBack(Instant time) {
        application.timeSetBack(time);
        runtime.parts().keySet().forEach(part -> machines.part(part, 0).timeSetBack(time));
    }

    /** Stops a member that does not know the group's rules: its state would differ from the others' without notice. */
    public void requireKnown(int rulesVersion) {
        if (rulesVersion > application.knownVersion()) {
            throw new NewerRulesException(rulesVersion, application.knownVersion());
        }
    }

    /** The index of the last entry that was applied. */
    public long index() {
        return index;
    }

    /** The index at which the term of the last applied entry began, or 0 if that is not known. */
    public long termStart() {
        List<TermStart> starts = terms.all();
        return starts.isEmpty() ? 0 : starts.get(starts.size() - 1).getIndex();
    }

    /** Bytes of entries that were applied since the process began, or since the snapshot that it began after. */
    public long logBytes() {
        return bytes;
    }

    /** So many bytes of entries lie between the latest snapshot and the note that this process begins with. */
    public void countLogBytes(long beforeNote) {
        bytes += beforeNote;
    }

    /** Counts the entry as applied. */
    public void applied(Entry entry) {
        if (entry.getType() != EntryType.ENTRY_NORMAL) {
            roster = roster.after(entry);
        }
        bytes += entry.getData().size() + ENTRY_OVERHEAD_BYTES;
        follow(entry);
    }

    private void follow(Entry entry) {
        if (entry.getTerm() != term) {
            terms.append(term, entry);
        }
        term = entry.getTerm();
        index = entry.getIndex();
    }

    /** Tells the state machines if the group begins anew with this change of the configuration. Before it is {@link #applied}. */
    public void tellIfBegunAnew(Entry change) {
        MembershipChange told = MemberEntries.toldBy(change);
        if (told.getGeneration() > roster.generation()) {
            effects.begunAnew();
            runtime.parts().entrySet().stream()
                    .filter(part -> part.getValue() != RuntimeState.FOUNDED_WITH) // else it is told when it begins
                    .forEach(part ->
                            machines.part(part.getKey(), part.getValue()).begunAnew(part.getValue()));
        }
        if (told.getStateMachines() == 0) {
            return;
        }
        boolean beginsWithState = !told.getGenesis().isEmpty() && change.getIndex() > Genesis.INDEX;
        runtime.begin(beginsWithState ? told.getStateMachines() : RuntimeState.FIRST_RULES);
        if (beginsWithState || told.getGeneration() > roster.generation()) {
            requireKnown(runtime.rulesVersion());
            application.begunAnew(runtime.rulesVersion());
        }
    }

    /** Sets the members that the group is to become. */
    public void aimAt(ByteString target) throws InvalidProtocolBufferException {
        roster = roster.aimingAt(MemberList.parseFrom(target));
    }

    /** Passes over the entry, as all replicas do. */
    public void skipped(Entry entry) {
        runtime.skipped(entry.getIndex());
        effects.passedOver(entry.getIndex());
        follow(entry);
    }

    public Captured capture(String groupId) {
        return capture(SnapshotMetadata.newBuilder().setGroupId(groupId), application.capture(runtime.rulesVersion()));
    }

    /** Captures all but the application's state, for a {@link Note}. */
    public Captured captureNote(String groupId) {
        return capture(SnapshotMetadata.newBuilder().setGroupId(groupId).setThinFormat(Note.FORMAT), Flux.empty());
    }

    private Captured capture(SnapshotMetadata.Builder outline, Flux<ByteBuffer> ofMachine) {
        List<Flux<ByteBuffer>> ofParts = captureParts(ofMachine);
        GroupState.Builder group =
                runtime.capture().setStateVersion(application.stateVersion()).setHadCommands(application.hasCommands());
        group.getPartsBuilderList()
                .forEach(part -> part.setStateVersion(Math.max(
                        part.getVersion(), machines.part(part.getName(), 0).wantedVersion())));
        GroupState.Builder large = GroupState.newBuilder().addAllSessions(group.getSessionsList());
        if (machines.haveState() && !effects.isBlankUpTo(index)) {
            large.setEffects(effects.capture());
        }
        if (runtime.codecs().getReleasesCount() > 0) {
            large.setCodecs(runtime.codecs());
        }
        GroupState sessions = large.build();
        group.clearSessions().setSessionBytes(sessions.getSerializedSize());
        roster.into(group);
        group.addAllTermStarts(terms.all());
        SnapshotMetadata metadata = outline.setIndex(index)
                .setTerm(term)
                .setConfState(roster.confState())
                .setGroup(group)
                .build();
        Flux<ByteBuffer> content = CapturedStates.content(Flux.defer(() -> pieces(sessions)), ofParts, ofMachine);
        return new Captured(metadata, content, bytes);
    }

    /**
     * Begins a group with whatever the state machines hold, and captures its first snapshot.
     *
     * @param outline index, term, members and versions of that snapshot
     * @param begun is given each state machine of the group, before it is captured
     */
    public Captured beginGroup(SnapshotMetadata outline, Consumer<PartState> begun) {
        adopt(outline);
        application.begunAnew(runtime.rulesVersion());
        begun.accept(application);
        runtime.parts().forEach((name, version) -> {
            PartState part = machines.part(name, version);
            part.begunAnew(version);
            begun.accept(part);
        });
        return capture(outline.getGroupId());
    }

    /** Captures whatever the state machines hold, as the snapshot with this outline. */
    public Captured captureAs(SnapshotMetadata outline) {
        adopt(outline);
        return capture(outline.getGroupId());
    }

    private void adopt(SnapshotMetadata outline) {
        runtime.restore(outline.getGroup());
        roster = Roster.of(outline.getConfState(), outline.getGroup());
        term = outline.getTerm();
        index = outline.getIndex();
        effects = new Effects(index);
    }

    /** What the parts write, in the order of their names. If a part fails, those before it release what they have captured. */
    private List<Flux<ByteBuffer>> captureParts(Flux<ByteBuffer> ofApplication) {
        List<Flux<ByteBuffer>> captured = new ArrayList<>();
        try {
            runtime.parts()
                    .forEach((name, version) ->
                            captured.add(machines.part(name, version).capture(version)));
        } catch (RuntimeException | Error failed) {
            CapturedFlux.release(ofApplication);
            captured.forEach(CapturedFlux::release);
            throw failed;
        }
        return captured;
    }

    /** The state machine may fill a buffer again once it has emitted it, and the disk comes to it later. */
    public static ByteBuffer copy(ByteBuffer buffer) {
        return ByteBuffer.allocate(buffer.remaining()).put(buffer.duplicate()).flip();
    }

    private static Flux<ByteBuffer> pieces(GroupState sessions) {
        ByteString whole = sessions.toByteString();
        List<ByteBuffer> pieces = new ArrayList<>();
        for (int from = 0; from < whole.size(); from += PIECE_BYTES) {
            pieces.add(whole.substring(from, Math.min(whole.size(), from + PIECE_BYTES))
                    .asReadOnlyByteBuffer());
        }
        return Flux.fromIterable(pieces);
    }

    /**
     * Replaces the state by the snapshot.
     *
     * @param content signals on the apply thread, and begins anew for each subscriber: every state machine reads its own pieces
     * @param applyThread where state machines are called
     */
    public Mono<Void> restore(SnapshotMetadata snapshot, Flux<ByteBuffer> content, Scheduler applyThread) {
        return Mono.defer(() -> {
                    requireKnown(snapshot);
                    SnapshotContent own = application.contentIn(snapshot, content);
                    return application
                            .restore(snapshot, own, applyThread)
                            .then(own.wasRead())
                            .flatMap(end -> restoreParts(snapshot, content, applyThread)
                                    .then(Mono.<Void>fromCallable(() -> {
                                        restored(snapshot, end);
                                        return null;
                                    })));
                })
                .onErrorMap(NewerRulesException.class, ReplicatedState::refusal);
    }

    /** Refuses a snapshot whose rules or parts this program does not know. */
    public void requireKnown(SnapshotMetadata snapshot) {
        try {
            requireKnown(RuntimeState.rulesOf(snapshot.getGroup()));
            snapshot.getGroup().getPartsList().forEach(part -> machines.part(part.getName(), part.getVersion()));
        } catch (NewerRulesException tooOld) {
            throw refusal(tooOld);
        }
    }

    private static StartRefusedException refusal(NewerRulesException tooOld) {
        return new StartRefusedException(StartRefusedException.Kind.NEWER, String.valueOf(tooOld.getMessage()), tooOld);
    }

    private Mono<Void> restoreParts(SnapshotMetadata snapshot, Flux<ByteBuffer> content, Scheduler applyThread) {
        return Flux.fromIterable(machines.parts())
                .concatMap(part -> Mono.defer(
                                () -> part.restore(snapshot, part.contentIn(snapshot, content), applyThread))
                        .subscribeOn(applyThread))
                .then();
    }

    private void restored(SnapshotMetadata snapshot, ByteString sessions) throws InvalidProtocolBufferException {
        GroupState group = snapshot.getGroup();
        if (sessions.size() != group.getSessionBytes()) {
            throw new IllegalStateException("the snapshot at " + snapshot.getIndex() + " ends within its sessions");
        }
        GroupState whole = group.toBuilder().mergeFrom(sessions).build();
        runtime.restore(whole);
        effects.replaced();
        effects = whole.hasEffects() ? Effects.of(whole.getEffects()) : withoutEffects(snapshot);
        roster = Roster.of(snapshot.getConfState(), group);
        terms.restore(group.getTermStartsList());
        term = snapshot.getTerm();
        index = snapshot.getIndex();
    }

    /** A group may begin with a snapshot, and a store with a note. Any other snapshot without effects is of an earlier release. */
    private static Effects withoutEffects(SnapshotMetadata snapshot) {
        return snapshot.getTerm() <= Genesis.TERM
                ? Effects.atTheBeginning(snapshot.getIndex())
                : new Effects(snapshot.getIndex());
    }
}
