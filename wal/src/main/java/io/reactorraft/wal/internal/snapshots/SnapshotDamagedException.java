package io.reactorraft.wal.internal.snapshots;

import java.io.IOException;
import java.nio.file.Path;

/** Signals a corrupt snapshot file. The one-line message names the file and the offset. */
public final class SnapshotDamagedException extends IOException {
    private static final long serialVersionUID = 1;

    SnapshotDamagedException(Path file, long offset, String why) {
        super(file + ":" + offset + " is damaged: " + why);
    }
}
