package io.reactorraft.wal.internal.snapshots;

import io.reactorraft.proto.SnapshotMetadata;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * Builds and recognises the file names of snapshots, {@code INDEX-ID.snapshot}. The index has twenty digits, so that
 * names sort in the order of the snapshots. Groups share a directory, and the header of a file names its group.
 */
public final class SnapshotName {

    /** The suffix of a file that is being written. */
    public static final String TEMPORARY_SUFFIX = ".temporary";

    /** Matches a snapshot's file name. The first two digits are restricted so that the index always fits into a {@code long}. */
    private static final String PATTERN = "0[0-8]\\d{18}-[0-9a-f]{16}\\.snapshot";

    private SnapshotName() {}

    public static String of(SnapshotMetadata snapshot) {
        return String.format(Locale.ROOT, "%020d-%s.snapshot", snapshot.getIndex(), snapshot.getSnapshotId());
    }

    static boolean isSnapshot(Path file) {
        return Files.isRegularFile(file) && String.valueOf(file.getFileName()).matches(PATTERN);
    }

    static boolean isTemporary(Path file) {
        return Files.isRegularFile(file) && String.valueOf(file.getFileName()).matches(PATTERN + "\\.temporary");
    }
}
