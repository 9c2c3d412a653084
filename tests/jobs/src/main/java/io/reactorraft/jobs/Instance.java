package io.reactorraft.jobs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** A process with its log. For one thread. */
record Instance(Process process, Path log) implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration LOOK = Duration.ofMillis(40);

    static Instance start(List<String> command, Path log) {
        try {
            return new Instance(
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(log.toFile())
                            .start(),
                    log);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    static void await(String what, BooleanSupplier reached) {
        long end = System.nanoTime() + LIMIT.toNanos();
        while (!reached.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                throw new IllegalStateException("waited in vain for " + what);
            }
            LockSupport.parkNanos(LOOK.toNanos());
        }
    }

    static void passUntil(long millis) {
        while (System.currentTimeMillis() < millis) {
            LockSupport.parkUntil(millis);
        }
    }

    /** The complete lines of a file that another process writes. */
    static Stream<String> lines(Path file) {
        try {
            String text = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
            return text.substring(0, text.lastIndexOf('\n') + 1).lines();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Waits for the answer to one of the {@link Questions}. */
    String ask(String question) {
        int before = answers().size();
        try {
            process.outputWriter().append(question).append('\n').flush();
        } catch (IOException failed) {
            throw new UncheckedIOException("the process has ended: see " + log, failed);
        }
        await("an answer in " + log, () -> !process.isAlive() || answers().size() > before);
        return answers().stream()
                .skip(before)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the process has ended: see " + log));
    }

    void awaitYes(String question) {
        await("'" + question + "' in " + log, () -> Boolean.parseBoolean(ask(question)));
    }

    private List<String> answers() {
        return said(Questions.ANSWER);
    }

    /** The rest of each line that begins so. */
    List<String> said(String prefix) {
        return lines(log)
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }

    List<String> warnings() {
        return lines(log)
                .filter(line -> line.contains(" WARN ") || line.contains(" ERROR "))
                .toList();
    }

    /** The warnings that come with the alarms {@code STATE_DIFFERS} and {@code OUTCOME_DIFFERS}. */
    List<String> differences() {
        return warnings().stream()
                .filter(line -> line.contains("the hash of") || line.contains("the command at index"))
                .toList();
    }

    /** Sends SIGTERM, and leaves the standard input open. */
    void stop() {
        process.toHandle().destroy();
        await("the end of " + log, () -> !process.isAlive());
    }

    void signal(String name) {
        try {
            Process kill = new ProcessBuilder("kill", "-" + name, Long.toString(process.pid())).start();
            if (kill.onExit().join().exitValue() != 0) {
                throw new IllegalStateException("the process got no SIG" + name + ": see " + log);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
