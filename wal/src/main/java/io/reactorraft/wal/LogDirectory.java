package io.reactorraft.wal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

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
            for (Path file : list(queue, Files::isRegularFile)) {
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
            sync(root.resolve(SEGMENTS));
        }
    }

    private static void tidy(Path queue) throws IOException {
        OwnFiles.restrict(parent(queue)); // an earlier version let others read them
        OwnFiles.restrict(queue);
        for (Path file : list(queue, LogDirectory::isLeftover)) {
            Files.delete(file);
        }
        if (list(queue, any -> true).isEmpty()) {
            Files.delete(queue);
        }
    }

    /** The directories of all openings. People may keep others beside them. */
    private List<Path> queues() throws IOException {
        return list(root.resolve(SEGMENTS), path -> firstCycle(path) >= 0 && Files.isDirectory(path));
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
        sync(queue);
        sync(root.resolve(SEGMENTS));
        sync(root);
    }

    /** The directory that a file of the log lies in. */
    static Path parent(Path file) {
        return Objects.requireNonNull(file.getParent(), "a file of the log lies in a directory");
    }

    /** Makes the names in a directory durable. */
    static void sync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** What a directory holds, by name; nothing where there is none. */
    static List<Path> list(Path directory, Predicate<Path> filter) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(filter).sorted().toList();
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
    }
}
