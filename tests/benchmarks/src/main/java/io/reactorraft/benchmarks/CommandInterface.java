package io.reactorraft.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.reactorraft.benchmarks.load.BenchmarkException;
import io.reactorraft.harness.Java;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The features through the command line, with a process for each call. The JVM has the flags of the start script, but
 * not its class archive, which the script would create in the background of the measurement.
 */
record CommandInterface(Path jar, List<String> options) {
    private static final Java JAVA =
            Java.plain().with("-XX:TieredStopAtLevel=1", "-XX:CompileThresholdScaling=5", "-XX:-UsePerfData");

    void measure(Features features) {
        for (int bytes : List.of(Features.SMALL_BYTES, Features.LARGE_BYTES)) {
            features.putAndGet(bytes, (key, value) -> run(value, "put", key, "--file=-"), key -> run("", "get", key));
        }
        features.lists(prefix -> run("", "range", prefix, "--output=json")
                .lines()
                .map(Servers::parse)
                .collect(Collectors.toMap(entry -> entry.path("key").asString(), HttpInterface::valueOf)));
        features.locks(
                () -> Long.parseLong(run("", "lock", "command", "--wait=10s", "--", "printenv", "RAFT_FENCING_TOKEN")
                        .strip()));
    }

    /** Returns the standard output. The command's own timeout limits the wait. */
    String run(String input, String name, String... arguments) {
        List<String> command = JAVA.running(jar, name);
        command.addAll(options);
        command.addAll(List.of(arguments));
        try {
            Process process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            try (OutputStream in = process.getOutputStream()) {
                in.write(input.getBytes(UTF_8));
            }
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            int code = process.onExit().join().exitValue();
            Features.check(code == 0, "raft-server " + name + " exited with " + code);
            return output;
        } catch (IOException failed) {
            throw new BenchmarkException("cannot run " + command, failed);
        }
    }
}
