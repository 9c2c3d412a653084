package io.reactorraft.wal;

import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/**
 * Builds and parses the file names of segments.
 *
 * <p>Chronicle names each file after the hour in which it starts. The log uses a counter instead of the clock, so clock changes cannot
 * affect it. Segment {@code n} gets the name of hour {@code n} since 1970.
 */
final class SegmentName {

    /** The suffix of Chronicle's queue files. */
    static final String SUFFIX = ".cq4";

    /** The suffix of a preallocated file, which Chronicle renames when it first needs the segment. */
    static final String PREPARED = ".precreated";

    /** The suffix of a segment that is no longer needed, and is about to be deleted. */
    static final String OLD = ".old";

    static final long CYCLE_MILLIS = 3_600_000;

    private static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern("uuuuMMdd-HH'F'");

    /** The highest segment number. Segment {@code n} is named after hour {@code n} since 1970, and the year must have four digits. */
    private static final int LARGEST_CYCLE = 8_000 * 365 * 24;

    private SegmentName() {}

    static String of(int cycle) {
        if (cycle < 0 || cycle > LARGEST_CYCLE) {
            throw new IllegalArgumentException("there is no segment " + cycle);
        }
        return NAME.format(LocalDateTime.ofEpochSecond(cycle * CYCLE_MILLIS / 1_000, 0, ZoneOffset.UTC)) + SUFFIX;
    }

    /** Returns the segment's path with a different suffix. */
    static Path with(String suffix, Path segment) {
        return segment.resolveSibling(String.valueOf(segment.getFileName()).replace(SUFFIX, suffix));
    }

    static Path prepared(Path segment) {
        return with(PREPARED, segment);
    }

    /** Parses the segment number from a file name. Returns -1 for any other name. */
    static int cycle(String fileName) {
        return cycle(fileName, SUFFIX);
    }

    static int cycle(String fileName, String suffix) {
        if (!fileName.endsWith(suffix)) {
            return -1;
        }
        try {
            String hour = fileName.substring(0, fileName.length() - suffix.length());
            long seconds = LocalDateTime.parse(hour, NAME).toEpochSecond(ZoneOffset.UTC);
            long cycle = seconds * 1_000 / CYCLE_MILLIS;
            return cycle > LARGEST_CYCLE ? -1 : Math.toIntExact(cycle);
        } catch (DateTimeException notOurs) {
            return -1;
        }
    }
}
