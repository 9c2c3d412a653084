package io.reactorraft.kubernetes;

import io.reactorraft.harness.Java;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Runs programs, and waits. */
final class Shell {
    static final Duration POLL = Duration.ofMillis(250);

    private Shell() {}

    /** A lean JVM with the class path of this one. */
    static List<String> java() {
        return Java.quick().with("-Xmx256m").command("-cp", Java.classPath());
    }

    /** Runs a command to its end, and throws if it fails. No word of the command has a blank. */
    static void run(String command) {
        run(List.of(command.split(" ", -1)));
    }

    static void run(List<String> command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.onExit().join().exitValue() != 0) {
                throw new IllegalStateException(String.join(" ", command) + " failed: " + output);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Starts a program in the folder of its log, to which it appends. */
    static Process start(ProcessBuilder program, Path log) {
        try {
            return program.directory(log.resolveSibling(".").toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .start();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Returns whether the condition came true in time. */
    static boolean await(Duration limit, BooleanSupplier reached) {
        long deadline = System.nanoTime() + limit.toNanos();
        while (!reached.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            pause(POLL);
        }
        return true;
    }

    static void pause(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        for (long left = time.toNanos(); left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    static void inBackground(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.start();
    }

    /** Repeats the work for as long as the campaign runs. */
    static void repeat(String name, Duration pause, Runnable work) {
        inBackground(name, () -> {
            while (true) {
                work.run();
                pause(pause);
            }
        });
    }
}
