package io.reactorraft.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.util.function.Consumer;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Surefire only counts the tests that were skipped. This listener names each of them on Maven's console, with the reason. */
public final class SkipsSayWhy implements TestExecutionListener {
    private final Consumer<String> console;

    /** Surefire redirects {@code System.err} to a file, but passes the standard error of the process on. */
    public SkipsSayWhy() {
        this(new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8)::println);
    }

    SkipsSayWhy(Consumer<String> console) {
        this.console = console;
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        console.accept("Skipped " + nameOf(test) + ": " + reason.replaceFirst("^Assumption failed: ", ""));
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
            executionSkipped(
                    test, result.getThrowable().map(Throwable::getMessage).orElse("no reason was given"));
        }
    }

    private static String nameOf(TestIdentifier test) {
        Object source = test.getSource().orElse(null);
        if (source instanceof ClassSource whole) {
            return withoutPackage(whole.getClassName());
        }
        if (!(source instanceof MethodSource method)) {
            return test.getDisplayName();
        }
        String name = withoutPackage(method.getClassName()) + "." + method.getMethodName();
        return test.getDisplayName().startsWith(method.getMethodName()) ? name : name + " " + test.getDisplayName();
    }

    private static String withoutPackage(String className) {
        return className.substring(className.lastIndexOf('.') + 1);
    }
}
