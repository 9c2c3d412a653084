package io.reactorraft.wal.internal.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Restricts files and directories to their owner, if the file system supports POSIX permissions. */
public final class FileRights {
    private static final Logger log = LoggerFactory.getLogger(FileRights.class);
    private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-------");
    private static final Set<PosixFilePermission> DIRECTORY = PosixFilePermissions.fromString("rwx------");

    private FileRights() {}

    /** Opens a file. If the options create the file, it gets the permissions {@code 0600}. */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        return FileChannel.open(file, Set.copyOf(List.of(options)), rights(file, FILE));
    }

    /** Creates a directory and any missing parents with the permissions {@code 0700}. Existing directories are not changed. */
    public static void createDirectories(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory, rights(directory, DIRECTORY));
        }
    }

    /** Restricts an existing file or directory to its owner. A failure is only logged. */
    public static void restrict(Path path) {
        Set<PosixFilePermission> rights = Files.isDirectory(path) ? DIRECTORY : FILE;
        try {
            if (isPosix(path) && !Files.getPosixFilePermissions(path).equals(rights)) {
                Files.setPosixFilePermissions(path, rights);
            }
        } catch (IOException notOurs) {
            log.warn("others may be able to read {}: its rights cannot be changed ({})", path, notOurs.toString());
        }
    }

    private static FileAttribute<?>[] rights(Path path, Set<PosixFilePermission> rights) {
        return isPosix(path)
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(rights)}
                : new FileAttribute<?>[0];
    }

    private static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }
}
