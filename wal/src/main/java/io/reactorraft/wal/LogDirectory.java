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
 * The files of a log. Others may lie beside them, such as notes, copies and {@code lost+found}; they are left alone.
 *
 * <pre>
 *   wal.lock            held while the log is open
 *   wal.mark            up to which record the log was durable
 *   wal/CYCLE/*.cq4     the segments of one opening, a Chronicle queue; CYCLE is that of the first
 * </pre>
 */
record LogDirectory(Path root) {
    private static final String SEGMENTS = "wal";

    /** The name of an opening's directory. The largest segment has a number of eight digits. */
    private static final Pattern QUEUE = Pattern.compile("[0-9]{8}");

    /** A file that Chronicle makes in each directory. The log never reads it. */
    static final String CHRONICLES_OWN = "metadata.cq4t";

    /** Where an opening whose first segment is {@code cycle} writes. */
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

    /**
     * Removes files that became no segment from the directories of openings before {@code cycle}, and then the directories that hold
     * nothing any more. What somebody else put there stays, with its directory.
     */
    void tidy(int cycle) throws IOException {
        // A higher number is somebody's, such as a date.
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
        FileRights.restrict(Directories.parent(queue)); // an earlier version let others read them
        FileRights.restrict(queue);
        for (Path file : Directories.list(queue, LogDirectory::isLeftover)) {
            Files.delete(file);
        }
        if (Directories.list(queue, any -> true).isEmpty()) {
            Files.delete(queue);
        }
    }

    /** The directories of all openings. People may keep others beside them. */
    private List<Path> queues() throws IOException {
        return Directories.list(root.resolve(SEGMENTS), path -> firstCycle(path) >= 0 && Files.isDirectory(path));
    }

    /** The first segment of an opening, which is the name of its directory; -1 where a name is not like that. */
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

    /** Makes every directory on the way to a queue durable. */
    void syncPathTo(Path queue) throws IOException {
        Directories.sync(queue);
        Directories.sync(root.resolve(SEGMENTS));
        Directories.sync(root);
    }
}
