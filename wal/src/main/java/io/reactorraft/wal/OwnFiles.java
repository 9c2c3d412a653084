package io.reactorraft.wal;

import io.reactorraft.wal.internal.files.FileRights;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;

/**
 * Creates files and directories that only their owner can read, because logs, snapshots and backups contain all application data. On a file
 * system without POSIX permissions, the default permissions apply.
 */
public final class OwnFiles {

    private OwnFiles() {}

    /** Opens a file. If the options create the file, it gets the permissions {@code 0600}. */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        return FileRights.open(file, options);
    }

    /** Creates a directory and any missing parents with the permissions {@code 0700}. Existing directories are not changed. */
    public static void createDirectories(Path directory) throws IOException {
        FileRights.createDirectories(directory);
    }
}
