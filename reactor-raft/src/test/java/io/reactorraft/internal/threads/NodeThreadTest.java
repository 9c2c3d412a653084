package io.reactorraft.internal.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

class NodeThreadTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final NodeThread thread = new NodeThread("raft-test", true);
    private final Sinks.Many<String> ran = Sinks.many().replay().all();

    @AfterEach
    void end() {
        thread.dispose();
    }

    private Runnable task(String name) {
        return () -> ran.tryEmitNext(name).orThrow();
    }

    private List<String> first(int count) {
        return Objects.requireNonNull(ran.asFlux().take(count).collectList().block(LIMIT));
    }

    @Test
    void tasksRunInTheirOrderAndDelayedOnesWhenTheyAreDue() {
        thread.schedule(task("last"), 80, TimeUnit.MILLISECONDS);
        thread.schedule(task("third"), 20, TimeUnit.MILLISECONDS);
        thread.schedule(task("first"));
        thread.schedule(task("second"), 0, TimeUnit.MILLISECONDS);
        assertThat(first(4)).containsExactly("first", "second", "third", "last");
    }

    @Test
    void aThreadThatSleepsUntilALateTimerIsWokenForAnEarlierOne() {
        thread.schedule(task("never"), 1, TimeUnit.HOURS);
        Thread runner = Objects.requireNonNull(
                Mono.fromCallable(Thread::currentThread).subscribeOn(thread).block(LIMIT));
        while (runner.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        thread.schedule(task("later still"), 2, TimeUnit.HOURS);
        thread.schedule(task("earlier"), 1, TimeUnit.MILLISECONDS);
        assertThat(first(1)).containsExactly("earlier");
    }

    @Test
    void everyTaskOfManyThreadsRunsOnceOnThisOne() {
        int tasks = 5_000;
        Scheduler.Worker worker = thread.createWorker();
        Mono<Long> counted = Flux.range(0, tasks)
                .parallel(4)
                .runOn(Schedulers.parallel())
                .flatMap(each ->
                        Mono.<Thread>create(sink -> worker.schedule(() -> sink.success(Thread.currentThread()))))
                .sequential()
                .filter(runner -> runner.getName().equals("raft-test"))
                .count();
        StepVerifier.create(counted).expectNext((long) tasks).expectComplete().verify(LIMIT);
    }

    @Test
    void aCancelledTaskDoesNotRun() {
        CountDownLatch busy = new CountDownLatch(1);
        thread.schedule(() -> awaitUninterrupted(busy));
        Disposable cancelled = thread.schedule(task("cancelled"));
        Scheduler.Worker ended = thread.createWorker();
        ended.schedule(task("of an ended worker"));
        thread.schedule(task("kept"));
        cancelled.dispose();
        ended.dispose();
        busy.countDown();
        assertThat(first(1)).containsExactly("kept");
        assertThatThrownBy(() -> ended.schedule(task("late"))).isInstanceOf(RejectedExecutionException.class);
    }

    @Test
    void aTaskThatFailsOrInterruptsEndsNoOther() {
        thread.schedule(() -> {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("on purpose");
        });
        thread.schedule(task("next"), 10, TimeUnit.MILLISECONDS);
        assertThat(first(1)).containsExactly("next");
    }

    @Test
    void theEndInterruptsWhatBlocksAndRefusesMore() throws InterruptedException {
        CountDownLatch begun = new CountDownLatch(1);
        thread.schedule(() -> {
            begun.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException expected) {
                ran.tryEmitNext("interrupted").orThrow();
            }
        });
        assertThat(begun.await(30, TimeUnit.SECONDS)).isTrue();
        thread.dispose();
        assertThat(first(1)).containsExactly("interrupted");
        assertThat(thread.isDisposed()).isTrue();
        assertThatThrownBy(() -> thread.schedule(task("late"))).isInstanceOf(RejectedExecutionException.class);
    }

    @Test
    void reactorRefusesToBlockWhereTasksMayNot() {
        NodeThread loop = new NodeThread("raft-test-loop", false);
        Mono<Boolean> marked = Mono.fromCallable(Schedulers::isInNonBlockingThread);
        StepVerifier.create(marked.subscribeOn(loop))
                .expectNext(true)
                .expectComplete()
                .verify(LIMIT);
        StepVerifier.create(marked.subscribeOn(thread))
                .expectNext(false)
                .expectComplete()
                .verify(LIMIT);
        loop.dispose();
    }

    private static void awaitUninterrupted(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
