package io.reactorraft.server.cli;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** What became of a command line: its exit code, and what it printed. */
public record Ran(int code, String out, String err) {

    public static Ran run(Map<String, String> environment, List<String> arguments) {
        return run(environment, arguments.toArray(String[]::new));
    }

    public static Ran run(Map<String, String> environment, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = CommandLineInterface.run(
                arguments, environment, out, new PrintStream(err, true, StandardCharsets.UTF_8));
        return new Ran(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    /** Runs a command that asks these members. */
    public static Ran at(String endpoints, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--endpoints", endpoints));
        return run(Map.of(), all);
    }
}
