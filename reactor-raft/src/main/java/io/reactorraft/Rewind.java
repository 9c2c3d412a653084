package io.reactorraft;

import io.reactorraft.proto.SnapshotMetadata;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * Where the state begins anew if an entry is to have no effect at all, because the state machine failed on it and may have changed
 * something before. The {@link Applier} then loads the latest snapshot and applies the log again, without that entry.
 *
 * <p>A young group has no snapshot yet. So the state before the first command is saved. No mark names that file, so it goes with the first
 * snapshot that has one, or at the next start.
 *
 * <p><b>Threads.</b> Apply thread only.
 */
final class Rewind {
    private static final Logger LOG = LoggerFactory.getLogger(Rewind.class);

    private final NodeContext node;
    private final ReplicatedState state;
    private final Set<Long> without = new TreeSet<>();
    private @Nullable Mono<SnapshotMetadata> first;
    private @Nullable SnapshotMetadata begin;
    private long last;

    Rewind(NodeContext node, ReplicatedState state) {
        this.node = node;
        this.state = state;
    }

    /** A command is about to be applied. */
    void beforeCommand() {
        if (first != null) {
            return;
        }
        first = Mono.empty();
        if (node.services().log().snapshotMark(node.groupId()).getIndex() > 0) {
            return;
        }
        try {
            ReplicatedState.Captured captured = state.capture(node.groupId());
            first = node.services()
                    .snapshots()
                    .save(captured.metadata(), captured.content())
                    .cache();
            first.subscribe(saved -> {}, this::notSaved);
        } catch (Throwable failed) { // the command can be applied all the same
            notSaved(failed);
        }
    }

    private void notSaved(Throwable why) {
        LOG.debug("{} has not saved its first state", node.settings().logPrefix(), why);
    }

    /** Whether this entry is to have no effect. */
    boolean isWithout(long index) {
        return without.contains(index);
    }

    /**
     * The state is to become what it would be at {@code upTo} without the entry at {@code index}.
     *
     * @param onApplyThread runs what follows, unless it is of no use any more
     * @param load loads the snapshot to begin with
     * @param inVain there is none from before that entry
     */
    void begin(
            long index, long upTo, Consumer<Runnable> onApplyThread, Consumer<SnapshotMetadata> load, Runnable inVain) {
        Mono<SnapshotMetadata> young = first == null ? Mono.empty() : first.onErrorComplete();
        node.services()
                .snapshots()
                .latest(node.groupId())
                .switchIfEmpty(young)
                .defaultIfEmpty(SnapshotMetadata.getDefaultInstance())
                .subscribe(
                        found -> onApplyThread.accept(() -> {
                            boolean isBefore = found.getIndex() > 0 && found.getIndex() < index;
                            if (isBefore) {
                                without.add(index);
                                begin = found;
                                last = upTo;
                                load.accept(found);
                            } else {
                                LOG.error(
                                        "{} has no snapshot from before index {}, which may have had half its effect"
                                                + " here: restart this member, or replace it",
                                        node.settings().logPrefix(),
                                        index);
                                inVain.run();
                            }
                        }),
                        node.lifecycle()::fail);
    }

    /** Entries up to {@code upTo} that a leader's snapshot passes over, and that this replica has not passed over. */
    List<Long> undoneBy(SnapshotMetadata snapshot, long upTo) {
        return snapshot.getGroup().getPassedOverList().stream()
                .filter(index -> index <= upTo && index > state.runtime().skippedIndex() && !isWithout(index))
                .toList();
    }

    /** A snapshot that replaces the whole state is on its way: nothing is to be applied again. */
    void giveUp() {
        last = 0;
    }

    /** Whether this snapshot was loaded for this purpose. */
    boolean isBegunWith(SnapshotMetadata loaded) {
        return begin != null && begin.getSnapshotId().equals(loaded.getSnapshotId());
    }

    /** The snapshot is loaded. Up to where entries are to be applied again; 0: none is. */
    long applyAgainUpTo() {
        begin = null;
        return last;
    }
}
