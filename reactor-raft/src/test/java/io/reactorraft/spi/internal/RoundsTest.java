package io.reactorraft.spi.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RoundsTest {
    private final List<String> happened = new ArrayList<>();
    private final AtomicLong nanos = new AtomicLong();
    private final Rounds rounds = new Rounds(nanos::get, failed -> happened.add("told: " + failed.getMessage()));
    private final Runnable log = noting("log");
    private final Runnable socket = noting("socket");

    private Runnable noting(String what) {
        return () -> happened.add(what);
    }

    @Test
    void eachThreadIsWokenOnceAfterAllTasks() {
        int ran = rounds.run(3, () -> {
            Rounds.wake(socket);
            Rounds.wake(log);
            happened.add("task");
        });

        assertThat(ran).isEqualTo(3);
        assertThat(happened).containsExactly("task", "task", "task", "socket", "log");
    }

    @Test
    void outsideARoundNoWakeUpWaits() {
        rounds.run(1, () -> {});
        Rounds.wake(log);
        Rounds.wake(log);

        assertThat(happened).containsExactly("log", "log");
    }

    @Test
    void aRoundHoldsNoWakeUpOfAnotherThread() {
        rounds.run(1, () -> {
            Rounds.wake(log);
            CompletableFuture.runAsync(() -> Rounds.wake(log), task -> new Thread(task).start())
                    .join();
            happened.add("task");
        });

        assertThat(happened).containsExactly("log", "task", "log");
    }

    @Test
    void noTaskBeginsOnceTheTimeIsOver() {
        int ran = rounds.run(100, () -> {
            Rounds.wake(log);
            nanos.addAndGet(Rounds.MAX_NANOS / 4);
        });

        assertThat(ran).isEqualTo(4);
        assertThat(happened).containsExactly("log");
    }

    @Test
    void theFirstTaskRunsHoweverFastTimePasses() {
        Rounds hurried = new Rounds(() -> nanos.addAndGet(Rounds.MAX_NANOS), failed -> {});

        assertThat(hurried.run(2, () -> {})).isOne();
        assertThat(hurried.run(0, log)).isZero();
    }

    @Test
    void aTaskThatThrowsEndsTheRoundAndLosesNoWakeUp() {
        assertThatThrownBy(() -> rounds.run(2, () -> {
                    Rounds.wake(log);
                    throw new IllegalStateException("broken");
                }))
                .hasMessage("broken");
        Rounds.wake(socket);

        assertThat(happened).containsExactly("log", "socket");
    }

    @Test
    void aWakeUpThatThrowsDoesNotStopTheOthers() {
        rounds.run(1, () -> {
            Rounds.wake(() -> {
                throw new IllegalStateException("no thread");
            });
            Rounds.wake(log);
        });

        assertThat(happened).containsExactly("told: no thread", "log");
    }

    @Test
    void aRoundWithinARoundLeavesTheOuterRoundOpen() {
        rounds.run(1, () -> {
            rounds.run(1, () -> Rounds.wake(socket));
            Rounds.wake(log);
            happened.add("task");
        });

        assertThat(happened).containsExactly("socket", "task", "log");
    }
}
