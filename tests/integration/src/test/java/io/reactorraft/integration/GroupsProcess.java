package io.reactorraft.integration;

import io.reactorraft.harness.Java;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** A process that runs {@link GroupsMember}. */
final class GroupsProcess implements AutoCloseable {

    private final Process process;
    private final PrintWriter input;
    private final Thread reader;

    /**
     * Starts it.
     *
     * @param arguments as {@link GroupsMember} takes them
     * @param told gets each line that the process writes
     */
    GroupsProcess(Path errors, List<String> arguments, Consumer<String> told) {
        List<String> command = Java.quick()
                .openedToLog()
                .with(
                        "-Xmx512m",
                        "-Dchronicle.analytics.disable=true",
                        "-Dchronicle.announcer.disable=true",
                        "-Dchronicle.disk.monitor.disable=true")
                .running(GroupsMember.class);
        command.addAll(arguments);
        try {
            process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()))
                    .start();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        input = new PrintWriter(process.getOutputStream(), true, StandardCharsets.UTF_8);
        reader = new Thread(() -> read(told), "reader of " + arguments.get(0));
        reader.setDaemon(true);
        reader.start();
    }

    private void read(Consumer<String> told) {
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            lines.lines().forEach(told);
        } catch (IOException | UncheckedIOException killed) {
            // nothing more comes
        }
    }

    void order(String... words) {
        input.println(String.join(" ", words));
    }

    /** SIGKILL: nothing is flushed, nobody is told. All that it said has been read then. */
    @Override
    public void close() {
        process.destroyForcibly();
        try {
            process.waitFor();
            reader.join();
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        }
    }
}
