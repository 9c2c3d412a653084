package io.reactorraft.internal.state;

import java.nio.ByteBuffer;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxOperator;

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

    private static final class Reading extends BufferRelay {
        private volatile boolean isCancelled;
        private int calls; // that have not returned

        Reading(CoreSubscriber<? super ByteBuffer> actual) {
            super(actual);
        }

        @Override
        public void onNext(ByteBuffer buffer) {
            super.onNext(buffer);
            if (isCancelled) {
                toSource.cancel();
            }
        }

        @Override
        public void request(long n) {
            call(() -> toSource.request(n));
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
                    toSource.cancel();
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
                toSource.cancel();
            }
        }

        private synchronized boolean cancelWhileIdle() {
            isCancelled = true;
            return calls == 0;
        }
    }
}
