package io.reactorraft.harness;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** The command that starts another JVM, from the JDK that runs this one. Immutable. The caller may add to each list that it gets. */
public final class Java {
    private final List<String> command;

    private Java(List<String> command) {
        this.command = command;
    }

    /** A JVM without any flag, for a measurement or a test of the defaults. */
    public static Java plain() {
        return new Java(List.of(program()));
    }

    /**
     * A JVM that lives for seconds. The optimizing compiler and a concurrent collector would cost it more than they gain. It also skips the
     * full collections that loading classes would trigger, and does not verify bytecode.
     */
    public static Java quick() {
        return plain().with("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:MetaspaceSize=256m")
                .with("-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote");
    }

    /** Adds flags of the JVM. */
    public Java with(String... flags) {
        return new Java(command(flags));
    }

    /** Adds the flags that open the JDK to the log. */
    public Java openedToLog() {
        return with(
                "--add-opens=java.base/java.lang.reflect=ALL-UNNAMED",
                "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow");
    }

    /** The command that runs a class of our own class path. */
    public List<String> running(Class<?> main, String... arguments) {
        return with("-cp", classPath(), main.getName()).command(arguments);
    }

    /** The command that runs an executable jar. */
    public List<String> running(Path jar, String... arguments) {
        return with("-jar", jar.toAbsolutePath().toString()).command(arguments);
    }

    /** The program, its flags, and these arguments. */
    public List<String> command(String... arguments) {
        List<String> all = new ArrayList<>(command);
        all.addAll(List.of(arguments));
        return all;
    }

    /** The folder of the JDK. */
    public static Path home() {
        return Path.of(System.getProperty("java.home"));
    }

    /** The path of {@code java}. */
    public static String program() {
        return tool("java");
    }

    /** The path of a tool of the JDK, such as {@code jcmd}. */
    public static String tool(String name) {
        return home().resolve("bin").resolve(name).toString();
    }

    /** Our own class path, valid in any working directory. */
    public static String classPath() {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(each -> !each.isEmpty())
                .map(each -> Path.of(each).toAbsolutePath().toString())
                .collect(Collectors.joining(File.pathSeparator));
    }
}
