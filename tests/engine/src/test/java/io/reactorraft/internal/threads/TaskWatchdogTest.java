package io.reactorraft.internal.threads;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.ILoggingEvent;
import io.reactorraft.LogLines;
import io.reactorraft.internal.leadership.StallDetector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

class TaskWatchdogTest {

    private static final long LIMIT = StallDetector.SUBSCRIBER_LIMIT.toNanos();

    @Test
    void aSubscriberThatBlocksIsNoticedAndOneThatIsOnlyBusyIsNot() throws InterruptedException {
        Scheduler scheduler = Schedulers.newSingle("watched", true);
        SerialQueue signals = new SerialQueue(scheduler);
        TaskWatchdog watchdog =
                new TaskWatchdog(signals, StallDetector.SUBSCRIBER_LIMIT, () -> "default/n1: a subscriber");
        CountDownLatch blocked = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        CountDownLatch released = new CountDownLatch(1);
        assertThat(watchdog.isBlocked(0)).isFalse();
        assertThat(watchdog.isBlocked(2 * LIMIT)).as("idle").isFalse();
        AtomicReference<Thread> blocker = new AtomicReference<>(Thread.currentThread());
        signals.post(() -> {
            blocker.set(Thread.currentThread());
            blocked.countDown();
            try {
                release.await();
            } catch (InterruptedException interrupted) {
                throw new AssertionError(interrupted);
            }
        });
        signals.post(released::countDown);
        assertThat(blocked.await(60, TimeUnit.SECONDS)).isTrue();
        while (Objects.requireNonNull(blocker.get()).getState() != Thread.State.WAITING) {
            Thread.onSpinWait(); // it is still on its way
        }
        assertThat(watchdog.isBlocked(2 * LIMIT + 1)).isFalse();
        assertThat(watchdog.isBlocked(3 * LIMIT + 1)).isFalse();
        List<ILoggingEvent> said = LogLines.of(TaskWatchdog.class, () -> {
            assertThat(watchdog.isBlocked(3 * LIMIT + 2)).isTrue();
            assertThat(watchdog.isBlocked(4 * LIMIT)).as("it still does").isTrue();
        });
        assertThat(said)
                .singleElement()
                .satisfies(line -> assertThat(line.getFormattedMessage())
                        .contains("a subscriber", "watched-", "CountDownLatch.await"));
        release.countDown();
        assertThat(released.await(60, TimeUnit.SECONDS)).isTrue();
        assertThat(watchdog.isBlocked(4 * LIMIT + 1)).isFalse();
        scheduler.disposeGracefully().block(Duration.ofSeconds(60));
    }

    @Test
    void aTaskThatHasComeLongAfterTheLatestTickHasNotHungSinceThatTick() {
        SerialQueue queue = new SerialQueue(Schedulers.immediate());
        TaskWatchdog watchdog = new TaskWatchdog(queue, Duration.ofNanos(100), () -> "default/n1: a subscriber");
        List<Boolean> verdicts = new ArrayList<>(List.of(watchdog.isBlocked(0)));

        queue.post(() -> verdicts.addAll(List.of(watchdog.isBlocked(1_000), watchdog.isBlocked(1_101))));

        assertThat(verdicts).containsExactly(false, false, true);
    }

    @Test
    void aTaskThatIsManyDoesNotHangWhileItGoesOn() {
        SerialQueue queue = new SerialQueue(Schedulers.immediate());
        TaskWatchdog watchdog = new TaskWatchdog(queue, Duration.ofNanos(100), () -> "default/n1: the state machine");
        queue.post(() -> {
            assertThat(watchdog.isBlocked(0)).isFalse();
            assertThat(watchdog.isBlocked(90)).isFalse();
            queue.progressed();
            assertThat(watchdog.isBlocked(150)).isFalse();
            assertThat(watchdog.isBlocked(250)).isFalse();
            assertThat(watchdog.isBlocked(251)).isTrue();
        });
        assertThat(watchdog.isBlocked(400)).isFalse();
    }
}
