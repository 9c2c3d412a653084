package io.reactorraft.harness;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Names each case of the quick tier that took more than a second. It fails none, because the time depends on the machine. */
public final class SlowQuickCases implements TestExecutionListener {
    private static final Duration LIMIT = Duration.ofSeconds(1);
    private static final Set<String> SLOWER_TIERS = Set.of("slow", "campaign");

    private final Consumer<String> console;
    private final LongSupplier nanoTime;
    private final Map<TestIdentifier, Long> began = new ConcurrentHashMap<>();

    /** For JUnit, which finds this listener as a service. */
    public SlowQuickCases() {
        this(MavenConsole::print, System::nanoTime);
    }

    SlowQuickCases(Consumer<String> console, LongSupplier nanoTime) {
        this.console = console;
        this.nanoTime = nanoTime;
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (test.isTest() && test.getTags().stream().noneMatch(tag -> SLOWER_TIERS.contains(tag.getName()))) {
            began.put(test, nanoTime.getAsLong());
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Long start = began.remove(test);
        long nanos = start == null ? 0 : nanoTime.getAsLong() - start;
        if (nanos > LIMIT.toNanos()) {
            console.accept(
                    String.format(Locale.ROOT, "A quick case took %.1f s: %s", nanos / 1e9, MavenConsole.nameOf(test)));
        }
    }
}
