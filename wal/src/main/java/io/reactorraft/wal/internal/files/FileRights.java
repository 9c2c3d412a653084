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

/** Gives files and directories rights for their owner alone, where the file system has such rights. */
public final class FileRights {
    private static final Logger log = LoggerFactory.getLogger(FileRights.class);
    private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-------");
    private static final Set<PosixFilePermission> DIRECTORY = PosixFilePermissions.fromString("rwx------");

    private FileRights() {}

    /** Opens a file. Where the options create it, it gets the rights {@code 0600}. */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        return FileChannel.open(file, Set.copyOf(List.of(options)), rights(file, FILE));
    }

    /** Makes a directory, and those above it that are missing, with the rights {@code 0700}. One that is there stays as it is. */
    public static void createDirectories(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory, rights(directory, DIRECTORY));
        }
    }

    /** Takes the rights of others from a file or a directory that is there. */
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
