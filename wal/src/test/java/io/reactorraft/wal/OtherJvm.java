package io.reactorraft.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Java;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs the {@code main} method of a test class in a process of its own, on the JDK that runs the tests. */
public final class OtherJvm {
    private final List<String> command = new ArrayList<>();

    /** {@code flags}: for the JVM. */
    public OtherJvm(String... flags) {
        command.addAll(Java.quick().command(flags));
    }

    /** Runs the JVM through another command, such as {@code unshare}. */
    public OtherJvm within(String... outer) {
        command.addAll(0, List.of(outer));
        return this;
    }

    /**
     * What the process said.
     *
     * @param last line of its standard output
     * @param errors all of its standard error
     */
    public record Output(String last, String errors) {}

    public Output run(Class<?> program, Object... arguments) throws IOException, InterruptedException {
        command.addAll(List.of("-cp", Java.classPath(), program.getName()));
        for (Object argument : arguments) {
            command.add(argument.toString());
        }
        Path errors = Files.createTempFile("other-jvm", ".txt");
        try {
            Process process =
                    new ProcessBuilder(command).redirectError(errors.toFile()).start();
            String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            assertThat(process.waitFor(Logs.SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
            return new Output(said.lines().reduce((first, last) -> last).orElse(""), Files.readString(errors));
        } finally {
            Files.delete(errors);
        }
    }
}
