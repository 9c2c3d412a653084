package io.reactorraft.internal.discovery;

import io.reactorraft.internal.bootstrap.Founding;
import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.directory.Genesis;
import io.reactorraft.internal.directory.Origins;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.DiskStore;
import io.reactorraft.internal.state.Note;
import io.reactorraft.internal.state.PartState;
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
 * Bootstraps a group: writes its first snapshot into an empty log, with this instance as the only member. Every other member gets a
 * snapshot first, too, which replaces whatever its state machines held.
 *
 * <p>The group begins with the versions that were in force, or that all instances know. The founder may be the only one that knows later
 * ones.
 */
public final class FirstSnapshot {

    /** Earlier groups that a group remembers. An instance may miss a short-lived group, and its older state is not lost for that. */
    static final int MAX_SOURCES = 8;

    private final Instance instance;
    private final @Nullable AppliedView survivor;
    private final List<SearchNote> all;
    private final GroupOrigin origin;
    private final @Nullable Inheritance inheritance;

    /**
     * Writes nothing yet.
     *
     * @param survivor what the state machines hold; null: the group begins empty
     * @param others what all other instances have said in the deciding round
     * @param inheritance null: the group has no store
     */
    public FirstSnapshot(
            Instance instance,
            @Nullable AppliedView survivor,
            SearchNote own,
            List<SearchNote> others,
            @Nullable Inheritance inheritance) {
        this.inheritance = inheritance;
        this.instance = instance;
        this.survivor = survivor;
        this.all = Stream.concat(Stream.of(own), others.stream()).toList();
        long now = instance.threads().wallClock().millis();
        long seen = all.stream().mapToLong(SearchNote::getTerm).max().orElseThrow();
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

    /** Log and snapshots are open, and empty. */
    public Mono<Void> write(NodeServices services, Path dataDir, io.reactorraft.proto.Member self) {
        Scheduler apply = instance.threads().apply();
        Mono<Void> prepared = survivor == null ? instance.machines().restoreFirstStates(apply) : Mono.empty();
        return prepared.then(openStore(dataDir))
                .then(Mono.fromCallable(
                                () -> new ReplicatedState(instance.machines()).beginGroup(outline(self), this::begun))
                        .subscribeOn(apply))
                .flatMap(captured -> services.snapshots().save(captured.metadata(), captured.content()))
                .flatMap(saved -> Founding.mark(services.log(), services.snapshots(), saved));
    }

    /** Only a standalone node may have a store. Its member begins the store anew, from this snapshot. */
    private Mono<Void> openStore(Path dataDir) {
        DiskStore store = instance.machines().store();
        StoreFolder folder = new StoreFolder(dataDir, instance.settings().groupId());
        return store == null
                ? Mono.empty()
                : store.close(instance.threads().apply()).then(Mono.fromRunnable(() -> store.openEmpty(folder)));
    }

    /** All of the snapshot but the state machines. Sessions end with their group. */
    private SnapshotMetadata outline(io.reactorraft.proto.Member self) {
        GroupState.Builder group = survivor == null ? empty() : survivor.withoutMembersAndSessions();
        if (inheritance != null) {
            inheritance.addPartsWithClaims(group, instance.machines().program());
        }
        group.setOwnRulesVersion(group.getRulesVersion())
                .addMembers(self)
                .addDataIds(origin.toByteString())
                .addDataIds(self.getDataId());
        return SnapshotMetadata.newBuilder()
                .setGroupId(instance.settings().groupId())
                .setIndex(Founding.INDEX)
                .setTerm(origin.getFirstTerm())
                .setConfState(ConfState.newBuilder().addVoters(self.getId()))
                .setGroup(group)
                .build();
    }

    private void begun(PartState part) {
        DiskStore store = part.store();
        if (store != null) { // a store is promised a commit before each snapshot, and nobody reads this note
            store.commit(new Note(StoreNote.getDefaultInstance()).encode());
        }
        if (inheritance != null) {
            inheritance.handTo(part, Instant.ofEpochMilli(origin.getTimeMillis()));
        }
    }

    private GroupState.Builder empty() {
        int rules = knownToAll(SearchNote::getStateVersion);
        GroupState.Builder group =
                GroupState.newBuilder().setRulesVersion(rules).setTakesCommands(rules > 0);
        for (Part own : instance.machines().program().wantedParts()) {
            int version = knownToAll(note -> note.getPartsList().stream()
                    .filter(part -> part.getName().equals(own.getName()))
                    .mapToInt(Part::getVersion)
                    .findFirst()
                    .orElse(0));
            if (version > 0) {
                group.addParts(part(own.getName(), Math.min(version, own.getVersion())));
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
