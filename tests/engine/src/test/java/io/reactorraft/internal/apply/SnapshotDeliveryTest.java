package io.reactorraft.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.internal.threads.SerialQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.Exceptions;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.scheduler.VirtualTimeScheduler;

class SnapshotDeliveryTest {

    @Test
    void anotherThreadTakesOverOnceTheApplyThreadWasSeenToWaitTwice() {
        Scheduler applyThread = Schedulers.newSingle("apply", true);
        VirtualTimeScheduler others = VirtualTimeScheduler.create();
        SnapshotDelivery delivery = new SnapshotDelivery(new SerialQueue(applyThread), others);
        AtomicReference<@Nullable Thread> inside = new AtomicReference<>();
        CountDownLatch read = new CountDownLatch(1);
        delivery.schedule(() -> {
            inside.set(Thread.currentThread());
            await(read);
        });
        delivery.schedule(read::countDown);
        for (Thread thread = null; thread == null || thread.getState() != Thread.State.WAITING; thread = inside.get()) {
            Thread.onSpinWait();
        }
        Duration look = Duration.ofMillis(SnapshotDelivery.POLL_MILLIS);
        others.advanceTimeBy(look);
        assertThat(read.getCount()).isOne();
        others.advanceTimeBy(look);
        assertThat(read.getCount()).isZero();
        delivery.dispose();
        applyThread.dispose();
    }

    @Test
    void thePollsEndWhileNoTaskRunsAndBeginAgainWithTheNextTask() {
        Polls polls = new Polls();
        SnapshotDelivery delivery = new SnapshotDelivery(new SerialQueue(Schedulers.immediate()), polls);
        delivery.schedule(() -> polls.active.get(0).run());
        assertThat(polls.active).as("after a poll during the task").hasSize(1);

        polls.active.get(0).run();
        assertThat(polls.active).as("after a poll without a task").isEmpty();

        delivery.schedule(() -> {});
        assertThat(polls.active).hasSize(1);
    }

    /** Keeps the periodic tasks that were not disposed of, and leaves it to the test to run them. */
    private static final class Polls implements Scheduler {
        private final List<Runnable> active = new ArrayList<>();

        @Override
        public Disposable schedulePeriodically(Runnable task, long delay, long period, TimeUnit unit) {
            active.add(task);
            return () -> active.remove(task);
        }

        @Override
        public Disposable schedule(Runnable task) {
            return Schedulers.immediate().schedule(task);
        }

        @Override
        public Worker createWorker() {
            return Schedulers.immediate().createWorker();
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException stopped) {
            throw Exceptions.propagate(stopped);
        }
    }
}
