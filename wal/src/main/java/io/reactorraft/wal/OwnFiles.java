package io.reactorraft.wal;

import io.reactorraft.wal.internal.files.FileRights;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;

/**
 * Makes files and directories that only their owner may read: logs, snapshots and backups hold every value of the state machine.
 *
 * <p>A file system without such rights gets plain files.
 */
public final class OwnFiles {

    private OwnFiles() {}

    /** Opens a file. Where the options create it, it gets the rights {@code 0600}. */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        return FileRights.open(file, options);
    }

    /** Makes a directory, and those above it that are missing, with the rights {@code 0700}. One that is there stays as it is. */
    public static void createDirectories(Path directory) throws IOException {
        FileRights.createDirectories(directory);
    }
}
