package io.reactorraft.internal.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;
import reactor.test.scheduler.VirtualTimeScheduler;

class TickerTest {
    private static final Duration TICK = Duration.ofMillis(100);

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final Scheduler.Worker loop = time.createWorker();
    private final AtomicInteger due = new AtomicInteger();
    private final Ticker ticker =
            new Ticker(loop, TICK, () -> time.now(TimeUnit.NANOSECONDS), due::incrementAndGet, false);

    @Test
    void alignedTickersThatBeganAtDifferentMomentsTickTogether() {
        List<Long> moments = new ArrayList<>();
        for (int millis : List.of(3, 41, 77)) {
            time.advanceTimeTo(Instant.ofEpochMilli(millis));
            new Ticker(
                            loop,
                            TICK,
                            () -> time.now(TimeUnit.NANOSECONDS),
                            () -> moments.add(time.now(TimeUnit.MILLISECONDS)),
                            true)
                    .await(millis < 50 ? 3 : 2);
        }
        time.advanceTimeBy(Duration.ofSeconds(1));
        assertThat(moments).containsExactly(300L, 300L, 300L);
    }

    @Test
    void timeBeginsOnTheLoopsThreadWhoeverBeginsIt() {
        Sinks.One<String> awaiting = Sinks.one();
        Scheduler own = Schedulers.newSingle("ticker-test");
        Ticker begun = new Ticker(
                own.createWorker(),
                TICK,
                () -> {
                    awaiting.tryEmitValue(Thread.currentThread().getName());
                    return 0;
                },
                () -> {},
                false);

        begun.begin();

        StepVerifier.create(awaiting.asMono())
                .expectNextMatches(thread -> thread.startsWith("ticker-test"))
                .expectComplete()
                .verify(Duration.ofMinutes(1));
        own.dispose();
        begun.begin(); // nothing to do any more, and nothing said
    }

    @Test
    void onlyTheAwaitedTickIsDueAndItOnce() {
        time.advanceTimeBy(TICK.multipliedBy(5));
        assertThat(due).as("before any is awaited").hasValue(0);

        ticker.await(3);
        time.advanceTimeBy(TICK.multipliedBy(2));
        assertThat(due).hasValue(0);
        time.advanceTimeBy(TICK);
        assertThat(due).hasValue(1);
        time.advanceTimeBy(TICK.multipliedBy(5));
        assertThat(due).hasValue(1);
    }

    @Test
    void eachTickBeforeTheAwaitedTickIsTakenOnceAsItPasses() {
        ticker.await(4);
        assertThat(ticker.takePassed()).isZero();
        time.advanceTimeBy(TICK.multipliedBy(5).dividedBy(2));
        assertThat(ticker.takePassed()).isEqualTo(2);
        assertThat(ticker.takePassed()).isZero();

        time.advanceTimeBy(TICK.multipliedBy(3).dividedBy(2));

        assertThat(due).hasValue(1);
        assertThat(ticker.takePassed()).isEqualTo(1);
    }

    @Test
    void awaitingTheNextTickReplacesAWaitForSeveralTicks() {
        ticker.await(3);
        assertThat(ticker.awaitsSeveral()).isTrue();
        time.advanceTimeBy(TICK.dividedBy(2));

        ticker.awaitNext();

        assertThat(ticker.awaitsSeveral()).isFalse();
        time.advanceTimeBy(TICK.dividedBy(2));
        assertThat(due).hasValue(1);
        time.advanceTimeBy(TICK.multipliedBy(5));
        assertThat(due).as("the one awaited first is no more").hasValue(1);
    }

    @Test
    void ticksThatWereMissedAreLost() {
        ticker.await(3);
        time.advanceTimeBy(TICK.multipliedBy(50)); // the process stands still
        assertThat(ticker.takePassed()).isEqualTo(2);
        assertThat(ticker.takePassed()).isZero();

        ticker.await(1);
        assertThat(ticker.takePassed()).isZero();
    }

    @Test
    void nothingIsDueOnceItIsDisposedOfOrItsLoopHasEnded() {
        ticker.await(1);
        ticker.dispose();
        ticker.await(1);
        assertThat(ticker.isDisposed()).isTrue();

        loop.dispose();
        new Ticker(loop, TICK, () -> 0, due::incrementAndGet, false).await(1);

        time.advanceTimeBy(TICK.multipliedBy(5));
        assertThat(due).hasValue(0);
    }
}
