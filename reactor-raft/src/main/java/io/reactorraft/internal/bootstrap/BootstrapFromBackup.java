package io.reactorraft.internal.bootstrap;

import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.directory.Genesis;
import io.reactorraft.internal.state.BackupContents;
import io.reactorraft.internal.state.Program;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.internal.state.SnapshotContent;
import io.reactorraft.proto.GroupState;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.replicated.Roster;
import io.reactorraft.replicated.RuntimeState;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.spi.StartRefusedException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Writes the directory of a member whose group begins with a state: a snapshot, alike on every one of the first members. The group's
 * first entry follows it, once {@link InitialBootstrap} have found each other. A member that joins later gets the snapshot first.
 */
public final class BootstrapFromBackup {
    /**
     * After the entry that a founder with an empty disk begins with: at the same place its log would pass for one that
     * holds the state, and it would never be sent it.
     */
    public static final long INDEX = Genesis.INDEX + 1;

    private static final Logger LOG = LoggerFactory.getLogger(BootstrapFromBackup.class);

    private final NodeSettings settings;
    private final String groupId;
    private final int stateVersion;
    private final SortedMap<String, Flux<ByteBuffer>> parts;

    /**
     * Writes nothing yet.
     *
     * @param stateVersion the latest that the state machine knows which wrote the state; 0: the node has none
     * @param parts what parts begin with, by name
     */
    public BootstrapFromBackup(NodeSettings settings, int stateVersion, Map<String, Flux<ByteBuffer>> parts) {
        this.settings = settings;
        this.stateVersion = stateVersion;
        this.parts = new TreeMap<>(parts);
        this.groupId = settings.groupId();
    }

    /** Writes the backup of the settings, if there is one and the directory is empty. The node's services stay open. */
    public static Mono<Void> restoreIfEmpty(NodeSettings settings, NodeServices services, Program program) {
        Path file = settings.backup();
        if (file == null || !settings.isFounder()) {
            return Mono.empty();
        }
        LogStore log = services.log();
        return log.open(settings.dataDir(), settings.clusterId(), settings.id()).flatMap(owner -> {
            if (!isEmpty(log, settings.groupId())
                    || !log.rejoinedAs(settings.groupId()).isEmpty()) {
                LOG.info(
                        "{} does not restore {}, because {} holds a log",
                        settings.logPrefix(),
                        file,
                        settings.dataDir());
                return Mono.empty();
            }
            return BackupContents.read(file, program)
                    .flatMap(backup -> new BootstrapFromBackup(
                                    settings,
                                    backup.states().containsKey("") ? program.stateVersion() : 0,
                                    backup.parts())
                            .write(log, false, services.snapshots(), false, backup.application()))
                    .doOnSuccess(done -> LOG.warn("{} has restored the backup {}", settings.logPrefix(), file));
        });
    }

    /** Opens both, writes, and closes those that nobody else has a use for. */
    public Mono<Void> write(
            LogStore log, boolean ownsLog, SnapshotStore snapshots, boolean ownsSnapshots, Flux<ByteBuffer> state) {
        Mono<Void> close = (ownsSnapshots ? Mono.defer(snapshots::close) : Mono.<Void>empty())
                .onErrorComplete()
                .then(ownsLog ? Mono.defer(log::close) : Mono.empty());
        return Mono.usingWhen(
                Mono.just(log),
                opened -> opened.open(settings.dataDir(), settings.clusterId(), settings.id())
                        .flatMap(owner -> refuseUnlessEmpty(opened)
                                .then(Mono.defer(() -> snapshots.open(settings.dataDir(), owner, opened))))
                        .then(Mono.defer(() -> save(snapshots, state)))
                        .flatMap(saved -> mark(opened, snapshots, saved)),
                opened -> close);
    }

    /** A tool without a state machine may still write the state of a program that has one. */
    private Mono<SnapshotMetadata> save(SnapshotStore snapshots, Flux<ByteBuffer> state) {
        if (stateVersion > 0) {
            return snapshots.save(first(stateVersion), content(state));
        }
        return state.skipWhile(buffer -> !buffer.hasRemaining())
                .map(ReplicatedState::copy)
                .switchOnFirst(
                        (begin, all) ->
                                snapshots.save(first(begin.hasValue() ? RuntimeState.FIRST_RULES : 0), content(all)),
                        false)
                .single();
    }

    private Flux<ByteBuffer> content(Flux<ByteBuffer> state) {
        return SnapshotContent.join(
                parts.values().stream()
                        .map(part -> part.map(ReplicatedState::copy))
                        .toList(),
                state.map(ReplicatedState::copy));
    }

    private Mono<Void> refuseUnlessEmpty(LogStore log) {
        if (!log.rejoinedAs(groupId).isEmpty()) {
            return Mono.error(new StartRefusedException(
                    StartRefusedException.Kind.FOREIGN,
                    "group '" + groupId + "' has rejoined in " + settings.dataDir()
                            + ", so it exists elsewhere and cannot begin here"));
        }
        return isEmpty(log, groupId)
                ? Mono.empty()
                : Mono.error(new StartRefusedException(
                        StartRefusedException.Kind.FOREIGN,
                        settings.dataDir() + " holds a log already: a group can only begin in empty directories"));
    }

    private static boolean isEmpty(LogStore log, String groupId) {
        return log.view(groupId).lastIndex() == 0
                && log.hardState(groupId).equals(HardState.getDefaultInstance())
                && log.snapshotMark(groupId).getIndex() == 0;
    }

    /** What stands in for the first entry: its members, and nothing else that a group keeps beside its state. */
    private SnapshotMetadata first(int version) {
        Roster roster = Roster.EMPTY.after(Genesis.entry(settings.members()));
        RuntimeState runtime = new RuntimeState();
        runtime.foundWith(parts.keySet());
        GroupState.Builder group =
                runtime.capture().setTakesCommands(version > 0).setStateVersion(version);
        if (version == 0) {
            group.setHadCommands(false); // a later state machine begins with its first state
        }
        roster.into(group);
        return SnapshotMetadata.newBuilder()
                .setGroupId(groupId)
                .setIndex(INDEX)
                .setTerm(Genesis.TERM)
                .setConfState(roster.confState())
                .setGroup(group)
                .build();
    }

    /** Makes the saved snapshot the beginning of an empty log. */
    public static Mono<Void> mark(LogStore log, SnapshotStore snapshots, SnapshotMetadata saved) {
        String groupId = saved.getGroupId();
        HardState begun =
                HardState.newBuilder().setTerm(saved.getTerm()).setCommit(INDEX).build();
        return log.mark(groupId, saved)
                .then(Mono.defer(() -> log.append(groupId, begun, List.of())))
                .then(Mono.defer(() -> snapshots.marked(saved)))
                .then();
    }
}
