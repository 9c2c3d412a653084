package io.reactorraft.simulation.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SleepingThreadsTest {
    private final SimulatedWorld world = new SimulatedWorld(1, null);
    private final SimulatedProcess process = world.newProcess("10.0.0.1:7001", 0, 0);
    private final SleepingThreads threads = new SleepingThreads(process);
    private final List<Thread> sleepers = new ArrayList<>();
    private final List<String> told = new ArrayList<>();

    @AfterEach
    void noThreadIsLeft() throws InterruptedException {
        threads.close();
        for (Thread sleeper : sleepers) {
            assertThat(sleeper.join(Duration.ofSeconds(30))).isTrue();
        }
    }

    @Test
    void aShortSleepOvertakesALongOne() {
        sleep(5);
        sleep(2);
        passUntil(9);

        assertThat(told).containsExactly("awake at 2", "awake at 5");
    }

    @Test
    void anInterruptEndsOneSleepAndNoLaterOne() {
        sleep(5, 7);
        passUntil(1);
        sleepers.getFirst().interrupt();
        passUntil(9);

        assertThat(told).containsExactly("interrupted at 1", "awake at 8");
    }

    @Test
    void aTaskOfAKilledProcessNeverWakes() {
        sleep(5);
        passUntil(1);
        process.kill();
        passUntil(9);

        assertThat(told).isEmpty();
    }

    private void sleep(int... seconds) {
        threads.scheduler().schedule(() -> {
            sleepers.add(Thread.currentThread());
            for (int each : seconds) {
                boolean hasSlept = threads.sleep(Duration.ofSeconds(each));
                told.add((hasSlept ? "awake at " : "interrupted at ")
                        + Duration.ofNanos(world.now()).toSeconds());
            }
        });
    }

    private void passUntil(int seconds) {
        while (world.step(Duration.ofSeconds(seconds).toNanos())) {
            assertThat(world.hasEnded()).isFalse();
        }
    }
}
