package io.reactorraft.server.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Java;
import io.reactorraft.server.cli.console.ExitCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.scheduler.Schedulers;

class HeapGuardTest {

    /** A process in which the test makes time pass. */
    private static final class Given implements HeapGuard.Readings {
        private long millis;
        private long pauses;
        private double inUse = 0.97;

        @Override
        public long nanoTime() {
            return TimeUnit.MILLISECONDS.toNanos(millis);
        }

        @Override
        public long pausesMillis() {
            return pauses;
        }

        @Override
        public double heapInUse() {
            return inUse;
        }
    }

    private final Given process = new Given();
    private final HeapGuard guard = new HeapGuard(process);

    /** Whether it is said to be full after so many seconds, of which collections took a part. */
    private boolean isFullAfter(int seconds, double collecting) {
        boolean full = false;
        for (int second = 0; second < seconds; second++) {
            process.millis += 1000;
            process.pauses += (long) (1000 * collecting);
            full = guard.isHeapFull();
        }
        return full;
    }

    @Test
    void aProcessThatDoesNothingButCollectIsOver() {
        assertThat(isFullAfter(19, 0.98)).isFalse();
        assertThat(isFullAfter(1, 0.98)).isTrue();
    }

    @Test
    void aProcessThatMakesProgressOrHasFreeHeapGoesOn() {
        assertThat(isFullAfter(100, 0.8)).isFalse();
        for (int time = 0; time < 10; time++) {
            assertThat(isFullAfter(15, 0.98)).isFalse();
            assertThat(isFullAfter(1, 0.2)).isFalse();
        }
        process.inUse = 0.5; // long pauses of another cause, for instance a machine that swaps
        assertThat(isFullAfter(100, 0.98)).isFalse();
    }

    /** What {@link #aRealProcessEnds} runs. */
    static final class Fills {
        private Fills() {}

        public static void main(String[] arguments) throws InterruptedException {
            HeapGuard.start(() -> false);
            List<byte[]> kept = new ArrayList<>();
            while (true) {
                try {
                    kept.add(new byte[100]);
                } catch (OutOfMemoryError full) {
                    kept.remove(kept.size() - 1); // as servers do, it goes on
                }
            }
        }
    }

    /** Its heap is quiet after the error. */
    static final class RunsOutOnce {
        private RunsOutOnce() {}

        public static void main(String[] arguments) throws InterruptedException {
            HeapGuard.start(() -> arguments[0].equals("caught"));
            Runnable tooMuch = () -> System.out.println(new byte[1 << 30].length);
            switch (arguments[0]) {
                case "thread" -> new Thread(tooMuch).start();
                case "scheduler" -> Schedulers.single().createWorker().schedule(tooMuch);
                default -> {}
            }
            Thread.currentThread().join(60_000);
        }
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(strings = {"caught", "thread", "scheduler"})
    void aProcessEndsAfterOneErrorAlthoughItsHeapIsQuiet(String where) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(Java.quick().with("-Xmx32m").running(RunsOutOnce.class));
        command.add(where);
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();

        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(said).isEqualTo(ExitCode.REFUSED);
        assertThat(said).contains("the heap of", "is full");
    }

    @Tag("campaign")
    @Test
    void aRealProcessEnds() throws IOException, InterruptedException {
        Process filled = new ProcessBuilder(Java.quick().with("-Xmx32m").running(Fills.class))
                .redirectErrorStream(true)
                .start();
        boolean hasEnded = filled.waitFor(3, TimeUnit.MINUTES);
        filled.toHandle().destroyForcibly(); // a read of its output could not be interrupted
        assertThat(hasEnded).as("the process has ended").isTrue();
        String said = new String(filled.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(filled.waitFor()).as(said).isEqualTo(ExitCode.REFUSED);
        assertThat(said).contains("the heap of", "is full", "-Xmx");
    }
}
