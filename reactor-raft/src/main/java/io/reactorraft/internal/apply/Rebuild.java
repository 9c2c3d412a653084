package io.reactorraft.internal.apply;

import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.state.Note;
import io.reactorraft.proto.GroupState;
import io.reactorraft.proto.SnapshotMetadata;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Rebuilds the state without an entry on which the state machine failed, since that entry may have had half its effect. It loads the
 * newest state from before the entry, and has the {@link Applier} apply the log again. A start loads and
 * replays through the same {@link SnapshotRestore} and the same jobs.
 *
 * <p>That state is the latest snapshot, or else the first states. A {@code DiskStateMachine} goes back to its store's last commit instead.
 * If that commit has the entry already, the store is filled anew from a full snapshot or from the whole log.
 *
 * <p><b>Threads.</b> Apply thread, but for {@link #isWithout}.
 */
final class Rebuild {
    /** A snapshot without content, in which every state machine has its first state. */
    private static final SnapshotMetadata BEFORE_THE_LOG = SnapshotMetadata.newBuilder()
            .setGroup(GroupState.newBuilder().setHadCommands(false))
            .build();

    private final NodeContext node;
    private final Machines<?, ?> machines;
    private final StoreCommits commits;
    private final ApplierStages stages;
    private final SnapshotRestore restoration;
    private final Supplier<ApplyListener> listener;
    private final Set<Long> without = ConcurrentHashMap.newKeySet();
    private @Nullable Run run;

    /** The snapshot to go back to, or else the obstacle in words. */
    record Start(@Nullable SnapshotMetadata snapshot, String obstacle) {}

    /**
     * One rebuild.
     *
     * @param last the last entry to apply again
     * @param staysHalted whether the applier halts again after it
     */
    record Run(SnapshotMetadata start, long last, boolean staysHalted) {}

    Rebuild(
            NodeContext node,
            Machines<?, ?> machines,
            StoreCommits commits,
            ApplierStages stages,
            SnapshotRestore restoration,
            Supplier<ApplyListener> listener) {
        this.node = node;
        this.machines = machines;
        this.commits = commits;
        this.stages = stages;
        this.restoration = restoration;
        this.listener = listener;
    }

    /** Rebuilds the state as it was before the entry at this index. {@code impossible} is told the obstacle. */
    void upTo(long index, Consumer<String> impossible) {
        begin(index, impossible, start -> new Run(start, index - 1, true));
    }

    /** Rebuilds the state up to {@code last}, without the entry at {@code index}. The applier then goes on. */
    void without(long index, long last, Consumer<String> impossible) {
        begin(index, impossible, start -> {
            without.add(index);
            return new Run(start, last, false);
        });
    }

    private void begin(long index, Consumer<String> impossible, Function<SnapshotMetadata, Run> plan) {
        Mono<Start> found = listener.get().beforeRebuild().then(Mono.defer(() -> findStart(index)));
        stages.await(ApplierStage.REBUILDING, found, start -> {
            SnapshotMetadata snapshot = start.snapshot();
            if (snapshot == null) {
                stages.moveTo(ApplierStage.HALTED);
                impossible.accept(start.obstacle());
            } else {
                run = plan.apply(snapshot);
                restoration.begin(snapshot);
            }
        });
    }

    /** The latest rebuild. Ask only once one has begun to load. */
    Run run() {
        return Objects.requireNonNull(run);
    }

    /** Whether this snapshot was loaded for a rebuild, and is no leader's. */
    boolean isBegunWith(SnapshotMetadata loaded) {
        return run != null && run.start.getSnapshotId().equals(loaded.getSnapshotId());
    }

    /** Whether this entry is to have no effect. */
    boolean isWithout(long index) {
        return !without.isEmpty() && without.contains(index); // asked for each entry, so it avoids the boxing
    }

    /** The latest snapshot that counts. */
    SnapshotMetadata mark() {
        return node.services().log().snapshotMark(node.groupId());
    }

    /** Finds a whole state from before the entry at this index. Never fails. */
    Mono<Start> findStart(long index) {
        boolean hasStore = machines.store() != null;
        String none = hasStore ? "its store has committed that entry" : "it has no snapshot from before that entry";
        return (hasStore ? startOfStore(index) : latestSnapshot())
                .filter(found -> found.getIndex() < index)
                .delayUntil(found -> Flux.fromStream(machines::all)
                        .concatMap(part -> part.requireFirstStateFor(
                                found, restoration.store().contentOf(found))))
                .map(found -> new Start(found, ""))
                .defaultIfEmpty(new Start(null, none))
                .onErrorResume(
                        failed -> Mono.just(new Start(null, "its state from before could not be read: " + failed)));
    }

    /**
     * A member that reads the log for the first time may commit an entry before it reads of the skip. Its store can be filled anew, unless
     * the log counts on the store.
     */
    private Mono<SnapshotMetadata> startOfStore(long index) {
        SnapshotMetadata noted = commits.noted();
        return noted == null || noted.getIndex() < index || Note.isThin(mark())
                ? Mono.justOrEmpty(noted)
                : latestSnapshot();
    }

    private Mono<SnapshotMetadata> latestSnapshot() {
        return mark().getIndex() == 0
                ? Mono.just(BEFORE_THE_LOG)
                : node.services()
                        .snapshots()
                        .latest(node.groupId())
                        .filter(found -> found.getIndex() > 0 && !Note.isThin(found));
    }
}
