package io.reactorraft.harness;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;

/** Surefire writes the output of each test class to a file. This extension adds the path of that file to each failure. */
public final class FailuresNameTheirLog implements AfterEachCallback, AfterAllCallback, InvocationInterceptor {
    /** The configuration parameter that names Surefire's folder. An IDE does not set it, and shows the output itself. */
    static final String FOLDER = "reactorraft.test.logs";

    @Override
    public void afterEach(ExtensionContext context) {
        context.getExecutionException().ifPresent(failure -> nameLog(context, failure));
    }

    @Override
    public void afterAll(ExtensionContext context) {
        afterEach(context);
    }

    @Override
    public void interceptDynamicTest(
            Invocation<@Nullable Void> test, DynamicTestInvocationContext invocation, ExtensionContext context)
            throws Throwable {
        try {
            test.proceed();
        } catch (Throwable failure) {
            nameLog(context, failure);
            throw failure;
        }
    }

    private static void nameLog(ExtensionContext context, Throwable failure) {
        context.getConfigurationParameter(FOLDER).ifPresent(folder -> {
            Path log = Path.of(folder, classOf(context).getName() + "-output.txt");
            failure.addSuppressed(new Log(log.toAbsolutePath()));
            // Surefire makes the file only for a class that prints.
            System.out.println(context.getDisplayName() + " ended with "
                    + failure.getClass().getName());
        });
    }

    private static Class<?> classOf(ExtensionContext context) {
        return context.getTestClass()
                .orElseGet(() -> classOf(context.getParent().orElseThrow()));
    }

    private static final class Log extends Exception {
        private static final long serialVersionUID = 1;

        Log(Path file) {
            super("the log of this test is " + file, null, false, false);
        }
    }
}
