package io.reactorraft.internal.state;

import java.nio.ByteBuffer;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxOperator;
import reactor.core.publisher.Operators;

/**
 * The Flux of a state machine's snapshot, whose subscription, requests and cancel pass {@link StateMachineGate}. It is an operator of our
 * own, because none of Reactor's tells when a request has returned.
 */
final class CapturedFlux extends FluxOperator<ByteBuffer, ByteBuffer> {

    private final StateMachineGate calls;

    CapturedFlux(Flux<ByteBuffer> captured, StateMachineGate calls) {
        super(captured);
        this.calls = calls;
    }

    /** Behind a closed gate the subscriber hears nothing from here. The gate itself fails it. */
    @Override
    public void subscribe(CoreSubscriber<? super ByteBuffer> actual) {
        boolean passed = calls.run(() -> {
            calls.subscribed(this);
            source.subscribe(new Reading(actual));
        });
        if (!passed) {
            actual.onSubscribe(Operators.emptySubscription());
        }
    }

    /** Nobody is going to read the snapshot. */
    void giveUp() {
        release(Flux.from(source));
    }

    /** A state machine releases what it has captured when its Flux ends. */
    static void release(Flux<ByteBuffer> captured) {
        captured.doOnSubscribe(Subscription::cancel).subscribe(buffer -> {}, failure -> {});
    }

    private final class Reading extends BufferRelay {
        Reading(CoreSubscriber<? super ByteBuffer> actual) {
            super(actual);
        }

        @Override
        public void request(long n) {
            calls.run(() -> toSource.request(n));
        }

        /** The closing cancels, too, and is counted as a call itself. */
        @Override
        public void cancel() {
            if (!calls.run(toSource::cancel)) {
                toSource.cancel();
            }
        }
    }
}
