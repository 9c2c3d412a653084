package io.reactorraft.internal.state;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;
import org.reactivestreams.Subscription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Holds the states that the state machines have captured for one snapshot, and makes sure that each is released. A
 * state machine releases its capture when its Flux ends. A snapshot that fails early never comes to that Flux, so the
 * Flux is then subscribed to and cancelled.
 *
 * <p><b>Threads.</b> Any.
 */
final class CapturedStates {
    private static final Logger LOG = LoggerFactory.getLogger(CapturedStates.class);

    private final Queue<Flux<ByteBuffer>> unread = new ConcurrentLinkedQueue<>();

    private CapturedStates() {}

    /** The content of a snapshot, as {@link SnapshotContent} lays it out. However it ends, each state machine's Flux ends, too. */
    static Flux<ByteBuffer> content(
            Flux<ByteBuffer> sessions, List<Flux<ByteBuffer>> ofParts, Flux<ByteBuffer> ofApplication) {
        CapturedStates states = new CapturedStates();
        Flux<ByteBuffer> machines =
                SnapshotContent.join(ofParts.stream().map(states::watch).toList(), states.watch(ofApplication));
        return sessions.concatWith(machines).doFinally(end -> states.release());
    }

    /** Has {@code reader} read one state after another, by the name of its part. However that ends, each Flux ends, too. */
    static Mono<Void> readEach(
            SortedMap<String, Flux<ByteBuffer>> captured, BiFunction<String, Flux<ByteBuffer>, Mono<Void>> reader) {
        CapturedStates states = new CapturedStates();
        List<Mono<Void>> reads = new ArrayList<>();
        captured.forEach((part, buffers) -> reads.add(reader.apply(part, states.watch(buffers))));
        return Flux.concat(reads).doFinally(end -> states.release()).then();
    }

    private Flux<ByteBuffer> watch(Flux<ByteBuffer> captured) {
        unread.add(captured);
        return captured.doFirst(() -> unread.remove(captured));
    }

    private void release() {
        for (Flux<ByteBuffer> captured = unread.poll(); captured != null; captured = unread.poll()) {
            captured.subscribe(new BaseSubscriber<>() {
                @Override
                protected void hookOnSubscribe(Subscription subscription) {
                    cancel();
                }

                @Override
                protected void hookOnError(Throwable failure) {
                    LOG.debug("a snapshot that was given up has failed, too", failure);
                }
            });
        }
    }
}
