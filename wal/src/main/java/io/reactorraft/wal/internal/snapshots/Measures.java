package io.reactorraft.wal.internal.snapshots;

import io.reactorraft.spi.SnapshotStore.Space;
import io.reactorraft.spi.internal.RaftSchedulers;
import io.reactorraft.wal.internal.files.Disk;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import reactor.core.publisher.Mono;

/** Measures disks and directories. The snapshot store's thread may be busy with a large fsync, so this runs on other threads. */
public final class Measures {
    private Measures() {}

    /** Emits the space on the directory's disk. Completes empty if the disk reports no size, as some network file systems do. */
    public static Mono<Space> space(Path folder, Disk disk, long reserveBytes) {
        return Mono.fromCallable(() -> {
                    long total = disk.totalBytes(folder);
                    long reserve = SnapshotRoom.reserve(reserveBytes, total);
                    return total > 0 ? new Space(device(folder), disk.usableBytes(folder), total, reserve) : null;
                })
                .subscribeOn(RaftSchedulers.blocking());
    }

    /** Identifies the device. Two mounts of one device, as in a container, are different file stores that share their free space. */
    private static Object device(Path folder) throws IOException {
        return folder.getFileSystem().supportedFileAttributeViews().contains("unix")
                ? Files.getAttribute(folder, "unix:dev")
                : Files.getFileStore(folder);
    }

    /** Emits the total size of the files in a directory. The directory itself may be a symbolic link to another disk. */
    public static Mono<Long> sizeOf(Path folder) {
        return Mono.fromCallable(() -> {
                    Sum sum = new Sum();
                    Files.walkFileTree(folder.toRealPath(), sum);
                    return sum.bytes;
                })
                .subscribeOn(RaftSchedulers.blocking());
    }

    /** Adds up file sizes. It ignores failures, because files may be deleted while they are being counted. */
    private static final class Sum extends SimpleFileVisitor<Path> {
        private long bytes;

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            bytes += attributes.size();
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException gone) {
            return FileVisitResult.CONTINUE;
        }
    }
}
