package io.reactorraft.coordination.internal.backend;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

@Isolated // virtual time replaces the schedulers of the whole JVM
class EncodingQueueTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final EncodingQueue queue = new EncodingQueue();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    /** Returns once a write from an event loop hangs in its codec. */
    private void hang() {
        CompletableFuture<Void> began = new CompletableFuture<>();
        queue.inOrder(Mono.fromRunnable(() -> {
                    began.complete(null);
                    released.join();
                }))
                .subscribeOn(Schedulers.parallel())
                .subscribe();
        assertThat(began).succeedsWithin(PATIENCE);
    }

    @Test
    void anotherThreadWritesByItselfButOvertakesNoWrite() {
        Mono<Thread> write = queue.inOrder(Mono.fromSupplier(Thread::currentThread));
        assertThat(write.toFuture()).isCompletedWithValue(Thread.currentThread());

        hang();
        CompletableFuture<Thread> later = write.toFuture();
        assertThat(later).isNotDone();
        released.complete(null);
        assertThat(later).succeedsWithin(PATIENCE).isNotEqualTo(Thread.currentThread());
    }

    @Test
    @Tag("slow")
    void onlySoManyWaitAndACancelledWriteIsNotMade() {
        AtomicInteger made = new AtomicInteger();
        Mono<Integer> write = queue.inOrder(Mono.fromSupplier(made::incrementAndGet));
        hang();
        for (int waiting = 2; waiting < EncodingQueue.MAX_WAITING; waiting++) {
            write.subscribe().dispose();
        }
        CompletableFuture<Integer> last = write.toFuture();

        StepVerifier.create(write).expectError(RaftException.Overloaded.class).verify(PATIENCE);
        released.complete(null);
        assertThat(last).succeedsWithin(PATIENCE).isEqualTo(1);
    }

    @Test
    void aWriteThatWaitsTooLongIsRefusedAndNotMade() {
        AtomicInteger made = new AtomicInteger();
        hang();

        StepVerifier.withVirtualTime(() -> queue.afterEarlier(Mono.fromSupplier(made::incrementAndGet)))
                .thenAwait(EncodingQueue.MAX_WAIT)
                .expectError(RaftException.Overloaded.class)
                .verify(PATIENCE);
        released.complete(null);
        assertThat(queue.inOrder(Mono.fromSupplier(made::get)).block(PATIENCE)).isZero();
    }

    @Test
    void aResultWaitsForASubscriberThatAsksLate() {
        hang();

        StepVerifier.create(queue.inOrder(Mono.just(7)), 0)
                .then(() -> released.complete(null))
                .then(() -> queue.inOrder(Mono.empty()).block(PATIENCE))
                .thenRequest(1)
                .expectNext(7)
                .expectComplete()
                .verify(PATIENCE);
    }

    @Test
    void anErrorOfTheJvmReachesTheCaller() {
        Mono<Object> write = Mono.defer(() -> {
            throw new NoClassDefFoundError();
        });

        StepVerifier.create(queue.inOrder(write).subscribeOn(Schedulers.parallel()))
                .expectError(NoClassDefFoundError.class)
                .verify(PATIENCE);
    }

    @Test
    void aSubscriberThatIsToldOfAFailureMayWaitForTheNextWrite() {
        hang();
        CompletableFuture<Object> retried = queue.inOrder(Mono.error(new IllegalStateException()))
                .onErrorResume(failure -> Mono.fromSupplier(
                        () -> queue.inOrder(Mono.just("again")).block(PATIENCE)))
                .toFuture();
        released.complete(null);

        assertThat(retried).succeedsWithin(PATIENCE).isEqualTo("again");
    }
}
