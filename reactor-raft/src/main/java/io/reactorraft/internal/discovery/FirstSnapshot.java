package io.reactorraft.internal.discovery;

import io.reactorraft.internal.bootstrap.BootstrapFromBackup;
import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.directory.Genesis;
import io.reactorraft.internal.directory.Origins;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.DiskStore;
import io.reactorraft.internal.state.Note;
import io.reactorraft.internal.state.PartState;
import io.reactorraft.internal.state.Program;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.internal.state.StoreFolder;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.GroupState;
import io.reactorraft.proto.Part;
import io.reactorraft.proto.SearchNote;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.StateSource;
import io.reactorraft.proto.StoreNote;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Bootstraps a group by writing the group's first snapshot into an empty log, with this instance as the only voter. An
 * ordinary node then starts from that snapshot.
 *
 * <p>The group begins with a snapshot because the state machines outlive their groups. The snapshot carries the
 * founder's state into the new group. Every other member also receives a snapshot first, which replaces the state that
 * its state machines still hold from an earlier group.
 *
 * <p>A group with a survivor's state keeps the versions of the rules that were in force. An empty group begins with the
 * latest versions that the founder wants and all answering instances know. The founder's own versions would not do,
 * because during a rollout the founder may be the only instance that knows them.
 *
 * <p><b>Threads.</b> {@code MembershipRun} or {@code Takeover} makes this object on the control queue. The state
 * machines are captured on the apply thread.
 */
public final class FirstSnapshot {

    /**
     * The number of earlier groups that a group remembers as the sources of its state. The direct predecessor is not
     * enough: an instance that has missed a short-lived group would take the next group for an unrelated group, save
     * its state to a file and raise a false alarm.
     */
    static final int MAX_SOURCES = 8;

    private final Instance instance;
    private final @Nullable AppliedView survivor;
    // The notes of this instance and of all instances that answered.
    private final List<SearchNote> all;
    private final GroupOrigin origin;
    private final @Nullable TakeoverValues inheritance;

    /**
     * Computes the identity of the new group, and writes nothing yet. A takeover must put that identity into the record
     * before the group begins.
     *
     * @param survivor describes the state that the state machines hold, or is null if the group begins empty
     * @param others the notes with which the other instances answered in the deciding round
     * @param inheritance the values from the record of the previous group, or null if the group has no store
     */
    public FirstSnapshot(
            Instance instance,
            @Nullable AppliedView survivor,
            SearchNote own,
            List<SearchNote> others,
            @Nullable TakeoverValues inheritance) {
        this.inheritance = inheritance;
        this.instance = instance;
        this.survivor = survivor;
        this.all = Stream.concat(Stream.of(own), others.stream()).toList();
        long now = instance.threads().wallClock().millis();
        long seen = all.stream().mapToLong(SearchNote::getTerm).max().orElseThrow();
        // Terms must rise from group to group. The clock ensures that when no instance has survived, and the highest
        // term seen ensures it when this clock is behind.
        GroupOrigin.Builder begun = GroupOrigin.newBuilder()
                .setFirstTerm(Math.max(now, Math.max(seen, Genesis.TERM) + 1))
                .setTimeMillis(now)
                .setFounder(own.getRank().getId())
                .setMixedPrograms(others.stream()
                        .anyMatch(other -> other.getStateVersion() != own.getStateVersion()
                                || !other.getPartsList().equals(own.getPartsList())));
        if (survivor != null) {
            GroupOrigin before = Origins.of(survivor.roster());
            begun.addSources(
                    StateSource.newBuilder().setFounder(before.getFounder()).setIndex(survivor.index()));
            before.getSourcesList().stream().limit(MAX_SOURCES - 1).forEach(begun::addSources);
        }
        if (inheritance != null) {
            inheritance.describe(begun, survivor);
        }
        this.origin = begun.build();
    }

    public GroupOrigin origin() {
        return origin;
    }

    /**
     * Captures the state machines, saves the snapshot, and marks it in the log. The log and the snapshot store must be
     * open and empty.
     */
    public Mono<Void> write(NodeServices services, Path dataDir, io.reactorraft.proto.Member self) {
        Scheduler apply = instance.threads().apply();
        // Even without a usable state, the state machines may hold something, such as half of a snapshot.
        Mono<Void> prepared = survivor == null ? instance.machines().restoreFirstStates(apply) : Mono.empty();
        return prepared.then(openStore(dataDir))
                .then(Mono.fromCallable(
                                () -> new ReplicatedState(instance.machines()).beginGroup(outline(self), this::begun))
                        .subscribeOn(apply))
                .flatMap(captured -> services.snapshots().save(captured.metadata(), captured.content()))
                .flatMap(saved -> BootstrapFromBackup.mark(services.log(), services.snapshots(), saved));
    }

    /**
     * Opens an empty store for a {@code DiskStateMachine}, which only a standalone node may have here. The member later
     * begins that store anew from this snapshot.
     */
    private Mono<Void> openStore(Path dataDir) {
        DiskStore store = instance.machines().store();
        StoreFolder folder = new StoreFolder(dataDir, instance.settings().groupId());
        return store == null
                ? Mono.empty()
                : store.close(instance.threads().apply()).then(Mono.fromRunnable(() -> store.openEmpty(folder)));
    }

    /**
     * Returns everything in the snapshot except the content of the state machines. The members and the sessions of the
     * previous group are dropped.
     */
    private SnapshotMetadata outline(io.reactorraft.proto.Member self) {
        GroupState.Builder group = survivor == null ? empty() : survivor.withoutMembersAndSessions();
        if (inheritance != null) {
            inheritance.addPartsWithClaims(group, instance.machines().program());
        }
        // The origin takes the place of the first data directory's id, so every handshake compares the origin.
        group.setOwnRulesVersion(group.getRulesVersion())
                .addMembers(self)
                .addDataIds(origin.toByteString())
                .addDataIds(self.getDataId());
        return SnapshotMetadata.newBuilder()
                .setGroupId(instance.settings().groupId())
                .setIndex(BootstrapFromBackup.INDEX)
                .setTerm(origin.getFirstTerm())
                .setConfState(ConfState.newBuilder().addVoters(self.getId()))
                .setGroup(group)
                .build();
    }

    /** Prepares one state machine, after its {@code begunAnew} and before its state is captured. */
    private void begun(PartState part) {
        DiskStore store = part.store();
        // A DiskStateMachine is promised a commit before each snapshot. The note of this commit is never read.
        if (store != null) {
            store.commit(new Note(StoreNote.getDefaultInstance()).encode());
        }
        if (inheritance != null) {
            inheritance.handTo(part, Instant.ofEpochMilli(origin.getTimeMillis()));
        }
    }

    /** Returns the versions of a group that begins empty. A part is left out if any instance lacks that part. */
    private GroupState.Builder empty() {
        int rules = Math.min(
                knownToAll(SearchNote::getStateVersion),
                instance.machines().program().wantedRules());
        GroupState.Builder group =
                GroupState.newBuilder().setRulesVersion(rules).setTakesCommands(rules > 0);
        Program program = instance.machines().program();
        // An earlier group in the store may have run an earlier release, to which a rollback must stay possible.
        boolean isFirstGroup = inheritance == null || !inheritance.record().hasOrigin();
        for (Part own : program.wantedParts()) {
            int version = knownToAll(note -> Program.versionOf(own.getName(), note.getPartsList()));
            if (version > 0) {
                int first = program.firstVersions().getOrDefault(own.getName(), 0);
                int aim = isFirstGroup && first <= version ? Math.max(first, own.getVersion()) : own.getVersion();
                group.addParts(part(own.getName(), Math.min(version, aim)));
            }
        }
        return group;
    }

    private int knownToAll(ToIntFunction<SearchNote> version) {
        return all.stream().mapToInt(version).min().orElseThrow();
    }

    private static Part part(String name, int version) {
        return Part.newBuilder().setName(name).setVersion(version).build();
    }
}
