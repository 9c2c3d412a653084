package io.reactorraft;

import io.reactorraft.proto.SnapshotMetadata;
import java.util.Set;
import java.util.TreeSet;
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

    /** The snapshot to go back to; the default instance if there is none. */
    Mono<SnapshotMetadata> findStart() {
        Mono<SnapshotMetadata> young = first == null ? Mono.empty() : first.onErrorComplete();
        return node.services()
                .snapshots()
                .latest(node.groupId())
                .switchIfEmpty(young)
                .defaultIfEmpty(SnapshotMetadata.getDefaultInstance());
    }

    /** This snapshot is about to be loaded, and the entry at {@code index} is to have no effect. */
    void begin(SnapshotMetadata start, long index) {
        without.add(index);
        begin = start;
    }

    /** Whether this snapshot was loaded for a rewind, and is no leader's. */
    boolean isBegunWith(SnapshotMetadata loaded) {
        return begin != null && begin.getSnapshotId().equals(loaded.getSnapshotId());
    }
}
