package io.reactorraft.wal;

import io.reactorraft.wal.internal.files.Directories;
import io.reactorraft.wal.internal.files.FileRights;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The layout of a log's directory. Unrelated files, such as notes, copies and {@code lost+found}, are ignored.
 *
 * <pre>
 *   wal.lock            locked while the log is open
 *   wal.mark            the number of the last record that is known to be durable
 *   wal/CYCLE/*.cq4     one Chronicle queue for each time the log was opened; CYCLE is the number of its first segment
 * </pre>
 */
record LogDirectory(Path root) {
    private static final String SEGMENTS = "wal";

    /** Matches the name of a queue directory. Segment numbers have at most eight digits. */
    private static final Pattern QUEUE = Pattern.compile("[0-9]{8}");

    /** A file that Chronicle creates in each queue directory. The log never reads it. */
    static final String CHRONICLES_OWN = "metadata.cq4t";

    /** Returns the directory of the queue whose first segment has the given number. */
    Path queue(int cycle) {
        return root.resolve(SEGMENTS).resolve(String.format(Locale.ROOT, "%08d", cycle));
    }

    /** All segments, oldest first. */
    List<Segment> segments() throws IOException {
        List<Segment> found = new ArrayList<>();
        for (Path queue : queues()) {
            for (Path file : Directories.list(queue, Files::isRegularFile)) {
                int cycle = SegmentName.cycle(name(file));
                if (cycle >= firstCycle(queue)) {
                    found.add(new Segment(cycle, file));
                }
            }
        }
        found.sort(Comparator.comparingInt(Segment::cycle));
        return found;
    }

    /** Deletes leftover files in the queue directories before {@code cycle}, and then the empty directories. Unrelated files are kept. */
    void tidy(int cycle) throws IOException {
        // A directory with a higher number is not the log's. A user may have named it after a date.
        List<Path> earlier =
                queues().stream().filter(queue -> firstCycle(queue) < cycle).toList();
        for (Path queue : earlier) {
            tidy(queue);
        }
        if (!earlier.isEmpty()) {
            Directories.sync(root.resolve(SEGMENTS));
        }
    }

    private static void tidy(Path queue) throws IOException {
        FileRights.restrict(Directories.parent(queue)); // earlier releases let other users read them
        FileRights.restrict(queue);
        for (Path file : Directories.list(queue, LogDirectory::isLeftover)) {
            Files.delete(file);
        }
        if (Directories.list(queue, any -> true).isEmpty()) {
            Files.delete(queue);
        }
    }

    /** Returns all queue directories, and ignores other directories. */
    private List<Path> queues() throws IOException {
        return Directories.list(root.resolve(SEGMENTS), path -> firstCycle(path) >= 0 && Files.isDirectory(path));
    }

    /** Parses the number of the first segment from a queue directory's name. Returns -1 for any other name. */
    private static int firstCycle(Path queue) {
        String name = name(queue);
        return QUEUE.matcher(name).matches() ? Integer.parseInt(name) : -1;
    }

    private static boolean isLeftover(Path file) {
        return Files.isRegularFile(file)
                && (SegmentName.cycle(name(file), SegmentName.PREPARED) >= 0
                        || SegmentName.cycle(name(file), SegmentName.OLD) >= 0
                        || name(file).equals(CHRONICLES_OWN));
    }

    private static String name(Path file) {
        return Objects.toString(file.getFileName());
    }

    /** Fsyncs the queue directory and its parents, up to the data directory. */
    void syncPathTo(Path queue) throws IOException {
        Directories.sync(queue);
        Directories.sync(root.resolve(SEGMENTS));
        Directories.sync(root);
    }
}
