package io.reactorraft.internal.apply;

import io.reactorraft.Alarm;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.state.KeptState;
import io.reactorraft.internal.state.Note;
import io.reactorraft.internal.state.PartState;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.GroupState;
import io.reactorraft.proto.SnapshotMetadata;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds the point from which the state is rebuilt to undo an entry. This is needed if the state machine failed on the
 * entry, since it may have changed something before it failed. The {@link Applier} then loads the latest snapshot and
 * applies the log again, without that entry.
 *
 * <p>A young group has no snapshot yet. So the state before the first command is saved. No mark names that file, so it goes with the first
 * snapshot that has one, or at the next start.
 *
 * <p>A {@code DiskStateMachine} goes back to its store's last commit instead. If that commit has the entry already, the store is filled
 * anew from a full snapshot or from the whole log.
 *
 * <p><b>Threads.</b> Apply thread, but for {@link #failure}, {@link #alarms} and {@link #isWithout}.
 */
final class Rewind {
    private static final Logger LOG = LoggerFactory.getLogger(Rewind.class);

    /** A snapshot without content, in which every state machine has its first state. */
    private static final SnapshotMetadata BEFORE_THE_LOG = SnapshotMetadata.newBuilder()
            .setGroup(GroupState.newBuilder().setHadCommands(false))
            .build();

    private final NodeContext node;
    private final ReplicatedState state;
    private final StoreCommits commits;
    private final boolean hasStore;
    private final List<KeptState> kept;
    private final Set<Long> without = ConcurrentHashMap.newKeySet();
    private @Nullable Mono<SnapshotMetadata> first;
    private volatile @Nullable Throwable firstFailure;
    private @Nullable SnapshotMetadata begin;

    /** The snapshot to go back to, or else the obstacle in words. */
    record Start(@Nullable SnapshotMetadata snapshot, String obstacle) {}

    Rewind(NodeContext node, ReplicatedState state, StoreCommits commits) {
        this.commits = commits;
        this.hasStore = state.machines().store() != null;
        this.node = node;
        this.state = state;
        this.kept = state.machines().all().flatMap(PartState::kept).toList();
    }

    /** Saves the state if there is no snapshot, and this entry is the first command. Returns whether it is the first command. */
    boolean saveBeforeFirstCommand(Entry next) {
        if (first != null || !EntryApplication.isCommand(next)) {
            return false;
        }
        Mono<SnapshotMetadata> saved = hasStore || mark().getIndex() > 0 ? Mono.empty() : save();
        first = saved;
        saved.subscribe(snapshot -> {}, this::notSaved);
        return true;
    }

    private Mono<SnapshotMetadata> save() {
        try {
            ReplicatedState.Captured captured = state.capture(node.groupId()).limited();
            return node.services()
                    .snapshots()
                    .save(captured.metadata(), captured.content())
                    .cache();
        } catch (Throwable failed) { // the command can be applied all the same
            return Mono.error(failed);
        }
    }

    private void notSaved(Throwable why) {
        firstFailure = why;
        if (node.lifecycle().refusal() == null) { // a stop ends the save, too
            LOG.warn("{} {}", node.settings().logPrefix(), message(why), why);
        }
    }

    /** The latest snapshot that counts. */
    SnapshotMetadata mark() {
        return node.services().log().snapshotMark(node.groupId());
    }

    /** Why no state could be saved to go back to; null if one was, or a snapshot has taken its place. Any thread. */
    @Nullable
    Throwable failure() {
        Throwable failure = firstFailure;
        if (failure != null && mark().getIndex() == 0) {
            return failure;
        }
        for (KeptState each : kept) {
            if (each.failureFor(0) != null && each.failureFor(mark().getIndex()) != null) { // the mark is seldom needed
                return each.failureFor(0);
            }
        }
        return null;
    }

    /** Any thread. */
    List<Alarm> alarms() {
        Throwable failure = failure();
        return failure == null ? List.of() : List.of(new Alarm(Alarm.Kind.SNAPSHOTS_FAIL, message(failure)));
    }

    private static String message(Throwable failure) {
        return "could not save its state before the first command, so no entry can be skipped until it has taken a"
                + " snapshot. Call snapshot() on this member. The cause: " + failure;
    }

    /** Whether this entry is to have no effect. */
    boolean isWithout(long index) {
        return !without.isEmpty() && without.contains(index); // asked for each entry, so it avoids the boxing
    }

    /** The entry at this index is to have no effect. */
    void leaveOut(long index) {
        without.add(index);
    }

    /** Finds a whole state from before the entry at this index. Never fails. */
    Mono<Start> findStart(long index) {
        String none = hasStore ? "its store has committed that entry" : "it has no snapshot from before that entry";
        return (hasStore ? startOfStore(index) : latestSnapshot())
                .filter(found -> found.getIndex() < index)
                .delayUntil(found -> Flux.fromIterable(kept).concatMap(each -> each.awaitFor(found)))
                .map(found -> new Start(found, ""))
                .defaultIfEmpty(new Start(null, none))
                .onErrorResume(failed ->
                        Mono.just(new Start(null, "its state from before could not be saved or read: " + failed)));
    }

    /**
     * A member that reads the log for the first time may commit an entry before it reads of the skip. Its store can be filled anew, unless
     * the log counts on the store.
     */
    private Mono<SnapshotMetadata> startOfStore(long index) {
        SnapshotMetadata noted = commits.noted();
        SnapshotMetadata mark = mark();
        if (noted == null || noted.getIndex() < index || Note.isThin(mark)) {
            return Mono.justOrEmpty(noted);
        }
        return mark.getIndex() == 0 ? Mono.just(BEFORE_THE_LOG) : latestSnapshot();
    }

    private Mono<SnapshotMetadata> latestSnapshot() {
        return node.services()
                .snapshots()
                .latest(node.groupId())
                .switchIfEmpty(first == null || mark().getIndex() > 0 ? Mono.empty() : first)
                .filter(found -> found.getIndex() > 0 && !Note.isThin(found));
    }

    /** This snapshot is about to be loaded. */
    void beginWith(SnapshotMetadata start) {
        begin = start;
    }

    /** Whether this snapshot was loaded for a rewind, and is no leader's. */
    boolean isBegunWith(SnapshotMetadata loaded) {
        return begin != null && begin.getSnapshotId().equals(loaded.getSnapshotId());
    }
}
