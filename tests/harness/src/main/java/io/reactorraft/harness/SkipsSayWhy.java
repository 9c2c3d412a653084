package io.reactorraft.harness;

import java.util.function.Consumer;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Surefire only counts the tests that were skipped. This listener names each of them on Maven's console, with the reason. */
public final class SkipsSayWhy implements TestExecutionListener {
    private final Consumer<String> console;

    /** For JUnit, which finds this listener as a service. */
    public SkipsSayWhy() {
        this(MavenConsole::print);
    }

    SkipsSayWhy(Consumer<String> console) {
        this.console = console;
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        console.accept("Skipped " + MavenConsole.nameOf(test) + ": " + reason.replaceFirst("^Assumption failed: ", ""));
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
            executionSkipped(
                    test, result.getThrowable().map(Throwable::getMessage).orElse("no reason was given"));
        }
    }
}
