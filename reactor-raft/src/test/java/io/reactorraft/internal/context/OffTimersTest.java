package io.reactorraft.internal.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.internal.threads.NodeThreads;
import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** All groups of a process share the timers, so no code of the application may run there. */
class OffTimersTest {
    private static final Duration SHORT = Duration.ofMillis(50);

    private final CompletableFuture<String> thread = new CompletableFuture<>();

    private void note() {
        thread.complete(Thread.currentThread().getName());
    }

    private void assertOffTimers() throws Exception {
        assertThat(thread.get(1, TimeUnit.MINUTES)).doesNotContain("timer");
    }

    private static Lifecycle started(Scheduler signals) {
        NodeThreads threads = new NodeThreads(
                signals,
                signals,
                signals,
                RaftSchedulers.timers(),
                Disposables.never(),
                InstantSource.system(),
                System::nanoTime,
                1);
        Lifecycle lifecycle = new Lifecycle("default/n1", threads, SHORT);
        lifecycle.start().onErrorComplete().subscribe();
        return lifecycle;
    }

    @Test
    void aStopBehindABlockedSignalThreadDoesNotCompleteOnATimerThread() throws Exception {
        started(Schedulers.fromExecutor(never -> {}))
                .stop()
                .doOnTerminate(this::note)
                .subscribe();
        assertOffTimers();
    }

    @Test
    void aSignalAfterTheEndDoesNotRunOnATimerThread() throws Exception {
        SerialQueue signals = new SerialQueue(Schedulers.immediate());
        signals.end(() -> {});
        RaftSchedulers.timers().schedule(() -> signals.post(this::note));
        assertOffTimers();
    }

    @Test
    void lastWorkThatTimesOutIsNotCancelledOnATimerThread() throws Exception {
        BeforeStopHooks work = new BeforeStopHooks(started(Schedulers.immediate()), SHORT, RaftSchedulers.timers());
        work.add(() -> Mono.never().doOnCancel(this::note));
        work.thenStop().subscribe();
        assertOffTimers();
    }
}
