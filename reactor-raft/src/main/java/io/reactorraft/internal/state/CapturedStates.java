package io.reactorraft.internal.state;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.reactivestreams.Subscription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;

/**
 * What the state machines have captured for one snapshot. A state machine releases its capture when its Flux ends. A snapshot that fails
 * early never comes to that Flux, so the Flux is then subscribed to and cancelled.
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
