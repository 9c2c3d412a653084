package io.reactorraft.internal.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** The crew of a host has a thread for each duty that hangs, and gives those threads back. */
class GrowingCrewTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final int DUTIES = 50;

    private final NodeCrew crew = new NodeCrew("raft-growing", Schedulers.parallel(), 2, Duration.ofMillis(50));
    private final List<Scheduler> duties =
            Stream.generate(() -> crew.duty(true)).limit(DUTIES).toList();
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

    @AfterEach
    void end() {
        duties.forEach(Scheduler::dispose);
    }

    @Test
    void allDutiesMayBlockAtOnceAndTheSpareThreadsEndAfterwards() throws InterruptedException {
        for (int round = 0; round < 2; round++) { // the second round follows the end of the spare threads
            threads.clear();
            CountDownLatch begun = new CountDownLatch(DUTIES);
            duties.forEach(duty -> duty.schedule(() -> waitForAll(begun)));

            assertThat(begun.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(threads).hasSize(DUTIES);
            StepVerifier.create(Flux.interval(Duration.ofMillis(10))
                            .onBackpressureDrop()
                            .takeUntil(tick ->
                                    threads.stream().filter(Thread::isAlive).count() == 2)
                            .then())
                    .expectComplete()
                    .verify(LIMIT);
        }
    }

    @Test
    void theEndOfOneDutyInterruptsItsOwnTaskAlone() throws InterruptedException {
        CountDownLatch begun = new CountDownLatch(3);
        CountDownLatch ended = new CountDownLatch(1);
        Set<Integer> interrupted = ConcurrentHashMap.newKeySet();
        for (int each : List.of(0, 1, 2)) {
            duties.get(each).schedule(() -> {
                begun.countDown();
                try {
                    ended.await();
                } catch (InterruptedException e) {
                    interrupted.add(each);
                    ended.countDown();
                }
            });
        }
        assertThat(begun.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();

        duties.get(1).dispose();

        assertThat(ended.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(interrupted).containsExactly(1);
    }

    @Test
    void threadsThatHangInDutiesThatHaveEndedLeaveOtherDutiesTheirThreads() throws InterruptedException {
        List<Scheduler> hanging = duties.subList(2, 6);
        CountDownLatch begun = new CountDownLatch(hanging.size());
        Semaphore release = new Semaphore(0);
        hanging.forEach(duty -> duty.schedule(() -> {
            begun.countDown();
            release.acquireUninterruptibly();
        }));
        assertThat(begun.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        duties.subList(2, DUTIES).forEach(Scheduler::dispose);
        CountDownLatch served = new CountDownLatch(2);

        for (int task = 0;
                task < 2;
                task++) { // they block, so that a spare thread which is still there cannot serve both
            duties.get(task).schedule(() -> waitForAll(served));
        }

        assertThat(served.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        release.release(hanging.size());
    }

    private void waitForAll(CountDownLatch begun) {
        threads.add(Thread.currentThread());
        begun.countDown();
        try {
            begun.await();
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }
}
