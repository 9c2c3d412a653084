package io.reactorraft.integration;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Blocks every thread of {@link Schedulers#boundedElastic} and {@link Schedulers#parallel} until it is closed, as an application may.
 * Meanwhile the test's own delays and retries need another scheduler.
 */
final class FullSchedulers implements AutoCloseable {
    private final Semaphore released = new Semaphore(0);
    private final Schedulers.Snapshot before = Schedulers.setFactoryWithSnapshot(new OneThreadEach());

    FullSchedulers() throws InterruptedException {
        block(Schedulers.boundedElastic());
        block(Schedulers.parallel());
    }

    private void block(Scheduler scheduler) throws InterruptedException {
        CountDownLatch blocked = new CountDownLatch(1);
        scheduler.schedule(() -> {
            blocked.countDown();
            released.acquireUninterruptibly();
        });
        blocked.await();
    }

    @Override
    public void close() {
        released.release(2);
        Schedulers.resetFrom(before);
    }

    /** One task fills such a scheduler, whatever earlier tests have left. Its thread is a plain one, which BlockHound lets block. */
    private static final class OneThreadEach implements Schedulers.Factory {
        private boolean hasElastic;
        private boolean hasParallel;

        @Override
        public synchronized Scheduler newBoundedElastic(int threads, int queued, ThreadFactory factory, int ttl) {
            int allowed = hasElastic ? threads : 1;
            hasElastic = true;
            return Schedulers.Factory.super.newBoundedElastic(allowed, queued, factory, ttl);
        }

        @Override
        public synchronized Scheduler newParallel(int threads, ThreadFactory factory) {
            if (hasParallel) {
                return Schedulers.Factory.super.newParallel(threads, factory);
            }
            hasParallel = true;
            return Schedulers.Factory.super.newParallel(1, work -> new Thread(work, "full-parallel"));
        }
    }
}
