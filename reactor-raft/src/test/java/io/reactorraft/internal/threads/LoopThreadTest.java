package io.reactorraft.internal.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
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
    private final LoopThread loop = new LoopThread(own, () -> lent);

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
        assertThatThrownBy(this::runTransport).hasMessage("broken");
        runTransport();
        assertThat(ran).containsExactly("next");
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
