package io.reactorraft.server.cli.console;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A file or folder that a command has begun to write. Unless {@link #finish} was called, the output is removed by
 * {@link #close}, or before a signal ends the process. Files that existed before stay.
 */
public final class Unfinished implements AutoCloseable {

    /** How long a signal waits for the command to stop writing into a folder. */
    private static final long TIMEOUT_SECONDS = 10;

    private final Path path;
    private final boolean existed;
    private final Set<Path> before;
    private final Thread hook = new Thread(this::interrupted, "raft-unfinished");
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile boolean stopping;
    private boolean finished;

    /** The step that makes the result whole. */
    @FunctionalInterface
    public interface LastStep {
        void run() throws IOException;
    }

    private Unfinished(Path path, boolean existed) throws IOException {
        this.path = path;
        this.existed = existed;
        this.before = new HashSet<>(content());
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** A file that the command has just made. */
    public static Unfinished made(Path file) throws IOException {
        return new Unfinished(file, false);
    }

    /** A folder that the command is about to fill, and makes if it is not there. */
    public static Unfinished filled(Path folder) throws IOException {
        return new Unfinished(folder, Files.exists(folder));
    }

    /** Takes the last step, after which all of it stays. A signal comes before that, or after it. */
    public synchronized void finish(LastStep last) throws IOException {
        requireGoingOn();
        last.run();
        finished = true;
    }

    /** Fails once a signal has asked the process to end. */
    public void requireGoingOn() {
        if (stopping) {
            throw new RequestFailedException(ExitCode.NOT_APPLIED, "interrupted; " + path + " was not written");
        }
    }

    private void interrupted() {
        stopping = true;
        try {
            if (Files.isDirectory(path) && !closed.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                return; // it still writes: half of a folder cannot be removed under its hands
            }
            remove();
        } catch (IOException | InterruptedException failed) {
            return; // the process ends, and nobody could be told
        }
    }

    private synchronized void remove() throws IOException {
        if (finished) {
            return;
        }
        for (Path each : content()) {
            if (!before.contains(each)) {
                removeAll(each);
            }
        }
        if (!existed) {
            Files.deleteIfExists(path);
        }
    }

    private List<Path> content() throws IOException {
        if (!Files.isDirectory(path)) {
            return List.of();
        }
        try (Stream<Path> content = Files.list(path)) {
            return content.toList();
        }
    }

    /** Removes a file, or a folder with all that is in it. */
    public static void removeAll(Path path) throws IOException {
        try (Stream<Path> all = Files.walk(path)) {
            for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(each);
            }
        }
    }

    @Override
    public void close() throws IOException {
        try {
            remove();
        } finally {
            closed.countDown();
            forget();
        }
    }

    private void forget() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException ending) {
            stopping = true; // the hook finds nothing to do
        }
    }
}
