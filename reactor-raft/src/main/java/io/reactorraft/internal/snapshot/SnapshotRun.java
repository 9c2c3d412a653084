package io.reactorraft.internal.snapshot;

import io.reactorraft.RaftException;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.DiskFullException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * One snapshot that is being taken. It is either marked in the log or given up, and those who wait are told which.
 *
 * <p><b>Threads.</b> Any.
 */
final class SnapshotRun {
    final boolean isFull;
    final Sinks.One<SnapshotMetadata> told = Sinks.one();

    private final NodeContext node;
    private final Sinks.Empty<Void> givenUp = Sinks.empty();

    /** Set by whoever comes first: the mark of the saved snapshot, or {@link #giveUpUnlessMarked}. */
    private final AtomicBoolean isDecided = new AtomicBoolean();

    private volatile @Nullable Long progressNanos;

    SnapshotRun(NodeContext node, boolean isFull) {
        this.node = node;
        this.isFull = isFull;
    }

    /** When the store last took a buffer. Null if the snapshot is not being saved yet. */
    @Nullable
    Long progressNanos() {
        return progressNanos;
    }

    /** Emits the snapshot once its mark is durable. Never ends if the snapshot was given up. */
    Mono<SnapshotMetadata> saveAndMark(ReplicatedState.Captured captured) {
        progressNanos = node.nanoTime();
        return node.services()
                .snapshots()
                .save(captured.metadata(), captured.content().doOnNext(buffer -> progressNanos = node.nanoTime()))
                .flatMap(saved ->
                        isDecided.getAndSet(true) ? discard(saved).then(Mono.<SnapshotMetadata>never()) : mark(saved));
    }

    /** If the log refuses the mark, the file is deleted, because nothing would ever name it. */
    private Mono<SnapshotMetadata> mark(SnapshotMetadata saved) {
        return node.services()
                .log()
                .mark(node.groupId(), saved)
                .thenReturn(saved)
                .onErrorResume(
                        refused -> refused instanceof DiskFullException || refused instanceof IllegalArgumentException,
                        refused -> discard(saved).then(Mono.error(refused)));
    }

    private Mono<Void> discard(SnapshotMetadata saved) {
        return node.services().snapshots().discard(saved).onErrorComplete();
    }

    /** Completes once the snapshot is given up. */
    Mono<Void> givenUp() {
        return givenUp.asMono();
    }

    void giveUp(String why) {
        told.tryEmitError(new RaftException.Overloaded(why, node.config().electionTimeout()));
        givenUp.tryEmitEmpty();
    }

    /** Does nothing if the log is being marked with the snapshot already. */
    void giveUpUnlessMarked(String why) {
        if (!isDecided.getAndSet(true)) {
            giveUp(why);
        }
    }
}
