package io.reactorraft.launcher;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** How Java is started with what the log needs of it. */
public final class Java {
    private Java() {}

    /** The {@code java} of this JVM. */
    public static String program() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    /** Our own class path, seen from anywhere. */
    public static String classPath() {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(each -> Path.of(each).toAbsolutePath().toString())
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** The command that runs a class of our own class path. The caller adds the arguments. */
    public static List<String> running(Class<?> main, String... flags) {
        List<String> command = withLog();
        command.addAll(List.of(flags));
        command.addAll(List.of("-cp", classPath(), main.getName()));
        return command;
    }

    /** The program and the flags that open the JDK to the log. */
    public static List<String> withLog() {
        List<String> command = new ArrayList<>(List.of(
                program(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-XX:ErrorFile=crash.log",
                "-Xshare:auto",
                "--add-opens",
                "java.base/java.lang.reflect=ALL-UNNAMED",
                "--add-opens",
                "java.base/sun.nio.ch=ALL-UNNAMED",
                "--add-exports",
                "java.base/jdk.internal.ref=ALL-UNNAMED"));
        if (Runtime.version().feature() >= 22) {
            command.add("--enable-native-access=ALL-UNNAMED");
        }
        if (Runtime.version().feature() >= 23) {
            command.add("--sun-misc-unsafe-memory-access=allow");
        }
        return command;
    }
}
