package io.reactorraft.coordination.internal.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;
import reactor.test.scheduler.VirtualTimeScheduler;

/** A thread that the test does not run stands for one that a subscriber blocks. */
class CallbackThreadsTest {
    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final List<Runnable> threads = new ArrayList<>();
    private final CallbackThreads callbacks = new CallbackThreads(threads::add, time);
    private final AtomicInteger done = new AtomicInteger();

    @Test
    void aBurstTakesOneThread() {
        IntStream.range(0, 500).forEach(each -> callbacks.execute(done::incrementAndGet));
        threads.get(0).run();
        time.advanceTimeBy(Duration.ofMinutes(1));

        assertThat(done).hasValue(500);
        assertThat(threads).hasSize(1);
    }

    @Test
    void tasksThatWaitGetMoreThreadsUpToTheLimit() {
        callbacks.execute(done::incrementAndGet);
        callbacks.execute(done::incrementAndGet);

        time.advanceTimeBy(Duration.ofMillis(CallbackThreads.TIMEOUT_MILLIS));
        assertThat(threads).hasSize(2);
        time.advanceTimeBy(Duration.ofMinutes(1));
        assertThat(threads).hasSize(CallbackThreads.MAX_THREADS);
    }

    @Test
    void onlyTheFirstTaskWaitsForASlowSubscriber() {
        callbacks.execute(done::incrementAndGet);
        callbacks.execute(done::incrementAndGet);
        time.advanceTimeBy(Duration.ofMillis(CallbackThreads.TIMEOUT_MILLIS));
        threads.get(1).run();

        callbacks.execute(done::incrementAndGet);

        assertThat(threads).hasSize(3);
    }

    @Test
    void answersThatTimeOutDoNotPileUpWhileAllThreadsBlock() {
        callbacks.execute(done::incrementAndGet);
        StepVerifier.create(Mono.just("answer")
                        .publishOn(Schedulers.fromExecutor(callbacks))
                        .timeout(Duration.ofSeconds(10), time)
                        .retry(5))
                .then(() -> time.advanceTimeBy(Duration.ofSeconds(62)))
                .verifyError(TimeoutException.class);

        assertThat(callbacks.waiting()).isOne();
    }
}
