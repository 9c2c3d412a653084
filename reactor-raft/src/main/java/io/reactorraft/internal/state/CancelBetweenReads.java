package io.reactorraft.internal.state;

import java.nio.ByteBuffer;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxOperator;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/**
 * The Flux of a store's snapshot, whose cancel never runs beside a read. Operators such as {@code using} release their resource on the
 * thread that cancels, and a native iterator that is released during a read crashes the process. So the reading thread delivers such a
 * cancel, after its next buffer or when its call returns.
 */
final class CancelBetweenReads extends FluxOperator<ByteBuffer, ByteBuffer> {

    CancelBetweenReads(Flux<ByteBuffer> snapshot) {
        super(snapshot);
    }

    @Override
    public void subscribe(CoreSubscriber<? super ByteBuffer> actual) {
        Reading reading = new Reading(actual);
        reading.call(() -> source.subscribe(reading));
    }

    private static final class Reading implements CoreSubscriber<ByteBuffer>, Subscription {
        private final CoreSubscriber<? super ByteBuffer> actual;
        private volatile Subscription toStore = Operators.emptySubscription();
        private volatile boolean isCancelled;
        private int calls; // that have not returned

        Reading(CoreSubscriber<? super ByteBuffer> actual) {
            this.actual = actual;
        }

        @Override
        public Context currentContext() {
            return actual.currentContext();
        }

        @Override
        public void onSubscribe(Subscription subscription) {
            toStore = subscription;
            actual.onSubscribe(this);
        }

        @Override
        public void onNext(ByteBuffer buffer) {
            actual.onNext(buffer);
            if (isCancelled) {
                toStore.cancel();
            }
        }

        @Override
        public void onError(Throwable failure) {
            actual.onError(failure);
        }

        @Override
        public void onComplete() {
            actual.onComplete();
        }

        @Override
        public void request(long n) {
            call(() -> toStore.request(n));
        }

        /** The store may read within a subscription, as well as within a request. */
        void call(Runnable mayRead) {
            if (!enter()) {
                return;
            }
            try {
                mayRead.run();
            } finally {
                if (leaveWithCancel()) {
                    toStore.cancel();
                }
            }
        }

        private synchronized boolean enter() {
            if (!isCancelled) {
                calls++;
            }
            return !isCancelled;
        }

        private synchronized boolean leaveWithCancel() {
            return --calls == 0 && isCancelled;
        }

        @Override
        public void cancel() {
            if (cancelWhileIdle()) {
                toStore.cancel();
            }
        }

        private synchronized boolean cancelWhileIdle() {
            isCancelled = true;
            return calls == 0;
        }
    }
}
