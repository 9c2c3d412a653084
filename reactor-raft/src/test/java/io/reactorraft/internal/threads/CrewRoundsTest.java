package io.reactorraft.internal.threads;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.spi.internal.Rounds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.scheduler.Scheduler;
import reactor.test.scheduler.VirtualTimeScheduler;

/** A thread of the crew wakes the loops once for a round, and a state machine that blocks does not keep them waiting. */
class CrewRoundsTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final VirtualTimeScheduler timers = VirtualTimeScheduler.create();
    private final Scheduler apply = new NodeCrew("raft-rounds", timers).duty(true);
    private final CompletableFuture<Boolean> woken = new CompletableFuture<>();
    private final List<String> happened = new ArrayList<>();
    private final AtomicLong nanos = new AtomicLong();
    private final HeldWakeUps held = new HeldWakeUps(nanos::get);

    @AfterEach
    void end() {
        woken.complete(false);
        apply.dispose();
    }

    @Test
    void theRoundEndsWhenNoTaskWaits() {
        CompletableFuture<Boolean> hasApplied = new CompletableFuture<>();
        apply.schedule(() -> {
            NodeCrew.afterRound(() -> woken.complete(hasApplied.isDone()));
            hasApplied.complete(true);
        });

        assertThat(woken).succeedsWithin(LIMIT).isEqualTo(true);
    }

    @Test
    void theCheckForHangingThreadsEndsTheRoundOfAStateMachineThatBlocks() {
        CompletableFuture<Boolean> blocks = new CompletableFuture<>();
        apply.schedule(() -> {
            NodeCrew.afterRound(() -> woken.complete(true));
            blocks.complete(true);
            woken.join();
        });
        assertThat(blocks).succeedsWithin(LIMIT);
        assertThat(woken).isNotDone();

        timers.advanceTimeBy(Duration.ofMillis(NodeCrew.MAX_TIMEOUT_MILLIS));

        assertThat(woken).succeedsWithin(LIMIT);
    }

    @Test
    void aLongBatchEndsTheRoundBetweenTwoCommands() {
        apply.schedule(() -> {
            NodeCrew.afterRound(() -> woken.complete(true));
            while (!woken.isDone()) {
                NodeCrew.callHelp();
            }
        });

        assertThat(woken).succeedsWithin(LIMIT);
    }

    @Test
    void otherThreadsHoldNothing() {
        NodeCrew.afterRound(() -> woken.complete(true));

        assertThat(woken).isDone();
    }

    @Test
    void theTimeOfARoundCountsFromItsFirstWakeUp() {
        nanos.set(5 * Rounds.MAX_NANOS);
        held.add(() -> happened.add("first"));
        nanos.addAndGet(Rounds.MAX_NANOS - 1);
        held.add(() -> happened.add("second"));
        held.releaseIfDue();
        assertThat(happened).isEmpty();

        nanos.incrementAndGet();
        held.releaseIfDue();

        assertThat(happened).containsExactly("first", "second");
    }

    @Test
    void theThreadOfManyLoopsIsWokenOnceAfterAllOfThem() {
        Runnable thread = () -> happened.add("thread");
        for (String loop : List.of("a", "b")) {
            held.add(() -> {
                Rounds.wake(thread);
                happened.add(loop);
            });
        }

        held.release();
        held.release();

        assertThat(happened).containsExactly("a", "b", "thread");
    }
}
