package io.reactorraft.benchmarks.processes;

import io.reactorraft.harness.Java;
import java.util.List;

/** How the JVM of a measured process is started. */
public final class JavaCommand {

    /** Memory and collector are the same for all systems. */
    private static final List<String> COMMON_FLAGS =
            List.of("-Xms256m", "-Xmx1g", "-XX:+UseG1GC", "-XX:-UsePerfData", "-Djava.net.preferIPv4Stack=true");

    /** What the log's memory mapping asks for; see the wal module. */
    public static final List<String> MAPPING_FLAGS = List.of(
            "--add-opens=java.base/java.lang.reflect=ALL-UNNAMED",
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
            "-Dchronicle.analytics.disable=true",
            "-Dchronicle.announcer.disable=true",
            "-Dchronicle.disk.monitor.disable=true");

    private JavaCommand() {}

    /** The program, and the flags that every member gets. The caller may add to the list. */
    public static List<String> withFlags() {
        List<String> command = Java.plain().command();
        command.addAll(COMMON_FLAGS);
        command.addAll(MAPPING_FLAGS);
        command.add("--enable-native-access=ALL-UNNAMED");
        command.add("--sun-misc-unsafe-memory-access=allow");
        return command;
    }

    /** As {@link #withFlags}, with a heap of at most so many MiB. The process ends if that is too little. */
    public static List<String> withHeap(int mebibytes) {
        List<String> command = withFlags();
        command.removeIf(flag -> flag.startsWith("-Xms") || flag.startsWith("-Xmx"));
        command.addAll(
                List.of("-Xmx" + mebibytes + "m", "-XX:+ExitOnOutOfMemoryError", "-XX:+DisplayVMOutputToStderr"));
        return command;
    }
}
