package io.reactorraft.internal.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.internal.standalone.NoTransport;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

class NodeCrewTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final NodeCrew crew = new NodeCrew("raft-test", Schedulers.parallel());
    private final Scheduler apply = crew.duty(true);
    private final Scheduler signals = crew.duty(false);
    private final AtomicReference<Thread> applied = new AtomicReference<>();
    private final AtomicReference<Thread> told = new AtomicReference<>();
    private final CountDownLatch isTold = new CountDownLatch(1);

    @AfterEach
    void end() {
        apply.dispose();
        signals.dispose();
    }

    private void tell() {
        told.set(Thread.currentThread());
        isTold.countDown();
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void theThreadThatHasAppliedCanRunTheSignalAfterwards() {
        do { // the other thread may not sleep yet
            CountDownLatch latch = new CountDownLatch(1);
            apply.schedule(() -> {
                applied.set(Thread.currentThread());
                signals.schedule(() -> {
                    told.set(Thread.currentThread());
                    latch.countDown();
                });
            });
            await(latch);
        } while (told.get() != applied.get());
    }

    @Test
    void theOtherThreadTellsIfMoreIsAppliedForLong() {
        apply.schedule(() -> {
            applied.set(Thread.currentThread());
            signals.schedule(this::tell);
            while (isTold.getCount() > 0) {
                NodeCrew.callHelp();
            }
        });
        await(isTold);
        assertThat(told.get()).isNotSameAs(applied.get());
    }

    @Test
    void theOtherThreadTellsIfTheNextCommandBlocks() {
        CountDownLatch release = new CountDownLatch(1);
        apply.schedule(() -> {
            signals.schedule(this::tell);
            await(release);
        });
        await(isTold);
        release.countDown();
    }

    @Test
    void aSubscriberThatBlocksHoldsUpNoCommand() {
        CountDownLatch isApplied = new CountDownLatch(1);
        apply.schedule(() -> signals.schedule(() -> {
            apply.schedule(isApplied::countDown);
            await(isApplied);
            tell();
        }));
        await(isTold);
    }

    @Test
    void twoTasksThatWakeOneThreadDoNotWaitForEachOther() {
        for (int round = 0; round < 50; round++) {
            CountDownLatch isApplied = new CountDownLatch(1);
            CountDownLatch isDone = new CountDownLatch(1);
            signals.schedule(() -> {
                await(isApplied);
                isDone.countDown();
            });
            apply.schedule(isApplied::countDown);
            await(isDone);
        }
    }

    /** A node has a crew only if the version of Reactor can tell the duties apart. */
    @Test
    @SuppressWarnings("ReferenceEquality") // the same object is meant
    void reactorRefusesToBlockForSubscribersOnly() {
        NodeThreads node = NodeThreads.real("n1", null, new NoTransport(), false);
        Mono<Boolean> refuses = Mono.fromCallable(Schedulers::isInNonBlockingThread);
        try {
            for (Scheduler duty : List.of(node.apply(), node.signals(), node.apply())) {
                StepVerifier.create(refuses.subscribeOn(duty))
                        .expectNext(duty == node.signals())
                        .expectComplete()
                        .verify(LIMIT);
            }
        } finally {
            node.owned().dispose();
        }
    }

    @Test
    void aTaskThatFailsOrInterruptsHarmsNoOther() {
        apply.schedule(() -> {
            signals.schedule(() -> {
                if (!Thread.currentThread().isInterrupted()) {
                    tell();
                }
            });
            Thread.currentThread().interrupt();
            throw new IllegalStateException("on purpose");
        });
        await(isTold);
    }

    @Test
    void theEndInterruptsWhatBlocksAndRefusesMore() throws InterruptedException {
        CountDownLatch begun = new CountDownLatch(1);
        apply.schedule(() -> {
            applied.set(Thread.currentThread());
            begun.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException expected) {
                signals.schedule(this::tell);
            }
        });
        await(begun);
        apply.dispose();
        await(isTold);
        assertThatThrownBy(() -> apply.schedule(this::tell)).isInstanceOf(RejectedExecutionException.class);
        signals.dispose();
        Thread thread = Objects.requireNonNull(applied.get());
        thread.join(LIMIT.toMillis());
        assertThat(thread.isAlive()).isFalse();
    }
}
