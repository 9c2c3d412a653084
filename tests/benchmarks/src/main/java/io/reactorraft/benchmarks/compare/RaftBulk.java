package io.reactorraft.benchmarks.compare;

import io.reactorraft.RaftNode;
import io.reactorraft.benchmarks.load.Contender;
import io.reactorraft.benchmarks.load.Place;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Sinks;

/**
 * An embedded member whose commands all go through one call of {@link RaftNode#proposeAll}. The writes in flight wait in the source of that
 * stream, so the node decides how many are under way. A latency includes that wait.
 *
 * <p><b>Threads.</b> One caller at a time; results arrive on a thread of the node.
 */
public final class RaftBulk implements Contender.Writes {
    private final RaftNode<byte[], Long> node;
    /** The load's writes in flight bound both queues. */
    private final Sinks.Many<byte[]> source = Sinks.many().unicast().onBackpressureBuffer();

    private final Queue<CompletableFuture<Object>> waiting = new ConcurrentLinkedQueue<>();
    private volatile @Nullable Throwable failure;
    private boolean streaming;

    public RaftBulk(Place place) {
        node = RaftWrites.at(place, RaftNode.builder(Place.id(place.index()), new CountingMachine()))
                .build();
        node.start().block();
    }

    @Override
    public boolean leads() {
        return node.status().leadership().leading();
    }

    /** Once the stream has failed, every write fails. */
    @Override
    public CompletionStage<?> write(byte[] command) {
        if (!streaming) {
            streaming = true;
            node.proposeAll(source.asFlux())
                    .subscribe(applied -> waiting.remove().complete(applied), this::fail);
        }
        CompletableFuture<Object> result = new CompletableFuture<>();
        waiting.add(result);
        source.emitNext(command, Sinks.EmitFailureHandler.FAIL_FAST);
        Throwable failed = failure;
        if (failed != null) {
            fail(failed);
        }
        return result;
    }

    private void fail(Throwable error) {
        failure = error;
        for (CompletableFuture<Object> result; (result = waiting.poll()) != null; ) {
            result.completeExceptionally(error);
        }
    }
}
