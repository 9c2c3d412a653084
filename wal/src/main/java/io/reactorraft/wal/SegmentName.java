package io.reactorraft.wal;

import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/**
 * Builds and parses the file names of segments.
 *
 * <p>Chronicle names files by the hour they begin in. Our segments follow a counter, not a clock: segment {@code n} is the
 * hour {@code n} since 1970, so that a clock that steps back never touches the log.
 */
final class SegmentName {

    /** What Chronicle calls an hourly file. */
    static final String SUFFIX = ".cq4";

    /** A file with this suffix becomes the segment when Chronicle first needs it. */
    static final String PREPARED = ".precreated";

    /** A segment that holds nothing any more, and is about to be deleted. */
    static final String OLD = ".old";

    static final long CYCLE_MILLIS = 3_600_000;

    private static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern("uuuuMMdd-HH'F'");

    /** What can be named with a year of four digits. */
    private static final int LARGEST_CYCLE = 8_000 * 365 * 24;

    private SegmentName() {}

    static String of(int cycle) {
        if (cycle < 0 || cycle > LARGEST_CYCLE) {
            throw new IllegalArgumentException("there is no segment " + cycle);
        }
        return NAME.format(LocalDateTime.ofEpochSecond(cycle * CYCLE_MILLIS / 1_000, 0, ZoneOffset.UTC)) + SUFFIX;
    }

    /** The file beside a segment that has its name, but another suffix. */
    static Path with(String suffix, Path segment) {
        return segment.resolveSibling(String.valueOf(segment.getFileName()).replace(SUFFIX, suffix));
    }

    /** The file that is to become {@code segment}. */
    static Path prepared(Path segment) {
        return with(PREPARED, segment);
    }

    /** The cycle of a file name; -1 where it is not a segment's. */
    static int cycle(String fileName) {
        return cycle(fileName, SUFFIX);
    }

    /** The cycle of a segment whose file has another suffix; -1 where the name is not like that. */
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
