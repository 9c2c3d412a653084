package io.reactorraft.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.internal.threads.SerialQueue;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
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
        VirtualTimeScheduler others = VirtualTimeScheduler.create();
        SnapshotDelivery delivery = new SnapshotDelivery(new SerialQueue(Schedulers.immediate()), others);
        delivery.schedule(() -> {});
        others.advanceTimeBy(Duration.ofSeconds(1));
        long polls = others.getScheduledTaskCount();

        others.advanceTimeBy(Duration.ofSeconds(1));
        assertThat(others.getScheduledTaskCount()).isEqualTo(polls);

        delivery.schedule(() -> {});
        assertThat(others.getScheduledTaskCount()).isGreaterThan(polls);
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException stopped) {
            throw Exceptions.propagate(stopped);
        }
    }
}
