package io.reactorraft.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestIdentifier;

/** How a listener speaks of a test to the person who runs Maven. */
final class MavenConsole {
    /** Surefire redirects {@code System.err} to a file, but passes the standard error of the process on. */
    private static final PrintStream ERROR = new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8);

    private MavenConsole() {}

    static void print(String line) {
        ERROR.println(line);
    }

    static String nameOf(TestIdentifier test) {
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
