package io.reactorraft.wal.internal.snapshots;

import io.reactorraft.proto.SnapshotMetadata;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * How a snapshot's file is called: {@code INDEX-ID.snapshot}, the index in twenty digits so that names sort as snapshots do.
 * Groups share a directory; the head of the file says which one it is of.
 */
public final class SnapshotName {

    /** The suffix of a file that is being written. */
    public static final String TEMPORARY_SUFFIX = ".temporary";

    /** An index is a {@code long}, and far from the largest one. */
    private static final String PATTERN = "0[0-8]\\d{18}-[0-9a-f]{16}\\.snapshot";

    private SnapshotName() {}

    public static String of(SnapshotMetadata snapshot) {
        return String.format(Locale.ROOT, "%020d-%s.snapshot", snapshot.getIndex(), snapshot.getSnapshotId());
    }

    /** Whether there is a file that is called like a snapshot. */
    static boolean isSnapshot(Path file) {
        return Files.isRegularFile(file) && String.valueOf(file.getFileName()).matches(PATTERN);
    }

    /** Whether there is a file that is called like a snapshot that is being written. */
    static boolean isTemporary(Path file) {
        return Files.isRegularFile(file) && String.valueOf(file.getFileName()).matches(PATTERN + "\\.temporary");
    }
}
