package io.reactorraft.wal.internal.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

class StoreThreadTest {
    private static final Duration SOON = Duration.ofMinutes(1);
    private static final int RACES = 500;

    private final List<String> events = new CopyOnWriteArrayList<>();
    private final StoreThread thread = new StoreThread("store", () -> events.add("closed"));

    @Test
    void runsTasksInOrderAndClosesTheFilesLast() {
        thread.execute(() -> events.add("first"));
        thread.execute(() -> events.add("second"));

        StepVerifier.create(thread.end()).expectComplete().verify(SOON);

        assertThat(events).containsExactly("first", "second", "closed");
        assertThatThrownBy(() -> thread.execute(() -> events.add("late")))
                .isInstanceOf(RejectedExecutionException.class)
                .hasMessage("store has ended");
    }

    @Test
    void aTaskThatFailsLeavesTheNextTaskUnharmed() {
        thread.execute(() -> {
            Thread.currentThread().setUncaughtExceptionHandler((store, expected) -> {});
            throw new IllegalStateException("broken");
        });
        CompletableFuture<String> next = CompletableFuture.supplyAsync(() -> "ran", thread);

        StepVerifier.create(Mono.fromFuture(next).concatWith(thread.end().thenReturn("ended")))
                .expectNext("ran", "ended")
                .expectComplete()
                .verify(SOON);
    }

    @Test
    void anInterruptDoesNotReachTheNextTask() {
        thread.execute(() -> Thread.currentThread().interrupt());
        thread.execute(() -> events.add("interrupted: " + Thread.currentThread().isInterrupted()));

        StepVerifier.create(thread.end()).expectComplete().verify(SOON);

        assertThat(events).containsExactly("interrupted: false", "closed");
    }

    @Test
    void theEndFailsIfTheFilesDoNotClose() {
        StoreThread failing = new StoreThread("store", () -> {
            throw new IOException("no close");
        });

        StepVerifier.create(failing.end()).expectErrorMessage("no close").verify(SOON);
    }

    @Test
    @Tag("slow")
    void aTaskThatMeetsTheEndRunsOrIsRefused() throws InterruptedException {
        for (int race = 0; race < RACES; race++) {
            StoreThread racing = new StoreThread("store", () -> {});
            AtomicReference<Thread> worker = new AtomicReference<>(Thread.currentThread());
            AtomicInteger ran = new AtomicInteger();
            racing.execute(() -> worker.set(Thread.currentThread()));
            Mono<Void> end = racing.end();
            end.subscribe();

            int accepted = offerUntilRefused(racing, ran::incrementAndGet);

            StepVerifier.create(end).expectComplete().verify(SOON);
            Thread ended = Objects.requireNonNull(worker.get());
            ended.join(SOON.toMillis());
            assertThat(ended.isAlive()).isFalse();
            assertThat(ran).hasValue(accepted);
        }
    }

    private static int offerUntilRefused(StoreThread store, Runnable task) {
        for (int accepted = 0; ; accepted++) {
            try {
                store.execute(task);
            } catch (RejectedExecutionException ended) {
                return accepted;
            }
        }
    }
}
