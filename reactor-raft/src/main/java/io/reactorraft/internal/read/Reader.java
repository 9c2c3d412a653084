package io.reactorraft.internal.read;

import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.request.PendingProposal;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Mono;

/**
 * The entry point for reads of this node's state: each subscription is refused, or goes on to {@link PendingReads}. Any
 * thread.
 */
public final class Reader {
    private final NodeContext node;
    private final Applier<?, ?> applier;
    private final PendingReads reads;

    public Reader(NodeContext node, Applier<?, ?> applier, PendingReads reads) {
        this.node = node;
        this.applier = applier;
        this.reads = reads;
    }

    /** A read; {@code query} runs on the apply thread with the applied index. */
    public <T> Mono<T> read(Consistency consistency, LongFunction<? extends @Nullable T> query) {
        return new Read<T>(consistency, 0, query).assembled();
    }

    /** A read of the state that this node has, also where it is quarantined. */
    public <T> Mono<T> inspect(LongFunction<? extends @Nullable T> query) {
        return new Read<T>(null, 0, query).assembled();
    }

    /** A stale read that waits until this index is applied. */
    public <T> Mono<T> readFrom(long index, LongFunction<? extends @Nullable T> query) {
        return new Read<T>(Consistency.STALE, index, query).assembled();
    }

    public boolean isQuarantined() {
        return reads.quarantine() != null;
    }

    /** Why the state of this node may not be shown just now; null if it may. */
    public @Nullable RaftException staleRefusal() {
        RaftException refused = applier.refusal();
        return refused == null ? reads.quarantine() : refused;
    }

    private <T> void begin(
            CoreSubscriber<? super T> subscriber,
            @Nullable Consistency consistency,
            long leastIndex,
            LongFunction<? extends @Nullable T> query) {
        QueryRead<T> read = new QueryRead<>(
                subscriber,
                query,
                node.signals(),
                reads,
                node.nanoTime() + node.config().requestTimeout().toNanos(),
                consistency == Consistency.LEASE);
        subscriber.onSubscribe(read);
        RaftException refused = applier.refusal();
        if (refused == null) {
            refused = reads.reserve();
        }
        if (refused != null) {
            refuse(read, refused);
        } else if (!read.begin()) {
            reads.release();
        } else if (consistency == null) {
            reads.submitLocal(read, leastIndex);
        } else if (consistency == Consistency.STALE) {
            reads.submitStale(read, leastIndex);
        } else {
            reads.submit(read);
        }
    }

    private void refuse(QueryRead<?> read, RaftException why) {
        if (node.signals().backlog() > PendingProposal.MAX_QUEUED_REFUSALS) {
            read.refuse(why); // the signal thread is blocked: better on the caller's thread than without a bound
        } else {
            node.signals().post(() -> read.refuse(why));
        }
    }

    /** The {@code Mono} of one read. It behaves like {@code Mono.create}, but allocates fewer objects for each read. */
    private final class Read<T> extends Mono<T> {
        private final @Nullable Consistency consistency; // null: whatever this node has
        private final long leastIndex;
        private final LongFunction<? extends @Nullable T> query;

        Read(@Nullable Consistency consistency, long leastIndex, LongFunction<? extends @Nullable T> query) {
            this.consistency = consistency;
            this.leastIndex = leastIndex;
            this.query = query;
        }

        /** With what hooks of Reactor add. */
        Mono<T> assembled() {
            return onAssembly(this);
        }

        @Override
        public void subscribe(CoreSubscriber<? super T> subscriber) {
            begin(subscriber, consistency, leastIndex, query);
        }
    }
}
