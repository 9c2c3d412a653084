package io.reactorraft.testkit.internal.world;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The real files of a simulated disk. Only the store of a {@code DiskStateMachine} has any, so the temporary directory is made when it is
 * first asked for. A directory that nobody deletes goes when the JVM ends.
 *
 * <p><b>Threads.</b> One at a time.
 */
public final class DataDirectory {
    private @Nullable Path path;

    /** A class of its own, so that a JVM without such a directory gets no shutdown hook. */
    private static final class Leftovers {
        static final Set<Path> ALL = ConcurrentHashMap.newKeySet();

        static {
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(() -> ALL.forEach(DataDirectory::deleteTree), "raft-testkit-cleanup"));
        }
    }

    /** Whether the directory was made, and not deleted since. */
    public boolean exists() {
        return path != null;
    }

    /** The directory, which is made if need be. */
    public Path path() {
        if (path == null) {
            try {
                path = Files.createTempDirectory("raft-testkit-");
            } catch (IOException failed) {
                throw new UncheckedIOException("a DiskStateMachine needs a temporary directory", failed);
            }
            Leftovers.ALL.add(path);
        }
        return path;
    }

    /** Another directory, with the files as they are now. */
    public DataDirectory copy() {
        DataDirectory copy = new DataDirectory();
        Path from = path;
        if (from != null) {
            Path to = copy.path();
            try (Stream<Path> files = Files.walk(from)) {
                for (Path file : files.skip(1).toList()) {
                    Files.copy(file, to.resolve(from.relativize(file)));
                }
            } catch (IOException failed) {
                throw new UncheckedIOException("could not copy " + from, failed);
            }
        }
        return copy;
    }

    /** Deletes the directory with all its files, if it exists. */
    public void delete() {
        Path made = path;
        if (made != null) {
            path = null;
            Leftovers.ALL.remove(made);
            deleteTree(made);
        }
    }

    private static void deleteTree(Path root) {
        try (Stream<Path> files = Files.exists(root) ? Files.walk(root) : Stream.empty()) {
            List<Path> innerFirst = files.sorted(Comparator.reverseOrder()).toList();
            for (Path file : innerFirst) {
                Files.deleteIfExists(file);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException("could not delete " + root, failed);
        }
    }
}
