package io.reactorraft.internal.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.spi.internal.Rounds;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.scheduler.Schedulers;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Two threads that run what they have when the test says so: the node's own, and that of a transport. */
class LoopThreadTest {
    private final VirtualTimeScheduler own = VirtualTimeScheduler.create();
    private final Queue<Runnable> transport = new ArrayDeque<>();
    private final List<String> ran = new ArrayList<>();
    private @Nullable Executor lent;
    private final AtomicLong nanos = new AtomicLong();
    private final LoopThread loop = new LoopThread(own, () -> lent, nanos::get);
    private final Runnable wakeLog = this::noteLog;

    private void runTransport() {
        Runnable task;
        while ((task = transport.poll()) != null) {
            task.run();
        }
    }

    @Test
    void theLoopRunsOnTheTransportsThreadIfThatIsLent() {
        lent = transport::add;
        loop.schedule(() -> ran.add("one"));
        loop.schedule(() -> ran.add("two"));
        own.advanceTime();
        assertThat(ran).isEmpty();
        runTransport();
        assertThat(ran).containsExactly("one", "two");
    }

    @Test
    void tasksKeepTheirOrderWhenTheThreadChanges() {
        Queue<Runnable> ownTasks = new ArrayDeque<>();
        LoopThread changing = new LoopThread(Schedulers.fromExecutor(ownTasks::add), () -> lent);
        changing.schedule(() -> ran.add("own"));
        lent = transport::add;
        changing.schedule(() -> ran.add("lent"));
        runTransport();
        assertThat(ran)
                .as("the first task still waits for the node's own thread")
                .isEmpty();
        ownTasks.remove().run();
        runTransport();
        assertThat(ran).containsExactly("own", "lent");
    }

    @Test
    void theLoopGoesOnAfterTheTransportHasEnded() {
        lent = task -> {
            throw new RejectedExecutionException("the transport is closed");
        };
        loop.createWorker().schedule(() -> ran.add("one"));
        own.advanceTime();
        assertThat(ran).containsExactly("one");
    }

    @Test
    void aDelayedTaskWaitsAndCanBeCancelledUntilItRuns() {
        lent = transport::add;
        loop.schedule(() -> ran.add("late"), 5, TimeUnit.MILLISECONDS);
        Disposable cancelled = loop.schedule(() -> ran.add("never"), 5, TimeUnit.MILLISECONDS);
        runTransport();
        assertThat(ran).isEmpty();
        own.advanceTimeBy(Duration.ofMillis(5));
        cancelled.dispose();
        runTransport();
        assertThat(ran).containsExactly("late");
    }

    @Test
    void aTaskThatThrowsDoesNotStopThoseBehindIt() {
        lent = transport::add;
        loop.schedule(() -> {
            throw new IllegalStateException("broken");
        });
        loop.schedule(() -> ran.add("next"));
        runTransport();
        assertThat(ran).containsExactly("next");
    }

    @Test
    void allTasksThatAreReadyRunBeforeTheLogIsWoken() {
        lent = transport::add;
        List.of("a", "b", "c").forEach(group -> loop.schedule(() -> append(group)));
        assertThat(transport).hasSize(1);
        runTransport();
        assertThat(ran).containsExactly("a", "b", "c", "log");
    }

    @Test
    void aTaskThatComesDuringARoundWaitsForTheNextRound() {
        lent = transport::add;
        loop.schedule(() -> {
            append("busy");
            loop.schedule(() -> append("busy again"));
        });
        loop.schedule(() -> append("other"));
        transport.add(() -> ran.add("socket"));
        runTransport();
        assertThat(ran).containsExactly("busy", "other", "log", "socket", "busy again", "log");
    }

    @Test
    void aLongRoundIsCutSoThatTheLogAndTheSocketsHaveTheirTurn() {
        lent = transport::add;
        for (String group : List.of("a", "b", "c")) {
            loop.schedule(() -> {
                append(group);
                nanos.addAndGet(Rounds.MAX_NANOS / 2);
            });
        }
        transport.add(() -> ran.add("socket"));
        runTransport();
        assertThat(ran).containsExactly("a", "b", "log", "socket", "c", "log");
    }

    @Test
    void theRoundOfAnotherThreadWakesTheLoopsAtItsEnd() {
        lent = transport::add;
        new Rounds(nanos::get, failed -> {}).run(2, () -> {
            loop.schedule(() -> ran.add("written"));
            assertThat(transport).isEmpty();
        });
        runTransport();
        assertThat(ran).containsExactly("written", "written");
    }

    @Test
    void aMessageWaitsBehindAFewOfAThousandTimers() {
        lent = transport::add;
        for (int i = 0; i < 1_000; i++) {
            loop.schedule(() -> ran.add("tick"), 5, TimeUnit.MILLISECONDS);
        }
        own.advanceTimeBy(Duration.ofMillis(5));
        loop.schedule(() -> ran.add("message"));
        runTransport();
        assertThat(ran).hasSize(1_001).element(DueTasks.AT_A_TIME).isEqualTo("message");
    }

    @Test
    void aStopDuringARoundLeavesTheRestOutAndStillWakesTheLog() {
        lent = transport::add;
        loop.schedule(() -> append("a"));
        loop.schedule(loop::dispose);
        loop.schedule(() -> append("too late"));
        runTransport();
        assertThat(ran).containsExactly("a", "log");
    }

    @Test
    void theNextTaskTriesAgainIfNoThreadCouldBeStarted() {
        lent = task -> {
            throw new IllegalStateException("no thread");
        };
        assertThatThrownBy(() -> loop.schedule(() -> ran.add("one"))).hasMessage("no thread");
        lent = transport::add;
        loop.schedule(() -> ran.add("two"));
        runTransport();
        assertThat(ran).containsExactly("one", "two");
    }

    private void noteLog() {
        ran.add("log");
    }

    private void append(String group) {
        Rounds.wake(wakeLog);
        ran.add(group);
    }

    @Test
    void nothingRunsOnceItHasEnded() {
        lent = transport::add;
        loop.schedule(() -> ran.add("too late"));
        loop.dispose();
        runTransport();
        assertThat(ran).isEmpty();
        assertThatThrownBy(() -> loop.schedule(() -> {})).isInstanceOf(RejectedExecutionException.class);
    }
}
