package io.reactorraft.wal;

import io.reactorraft.spi.RaftSchedulers;
import io.reactorraft.wal.internal.files.Directories;
import io.reactorraft.wal.internal.files.Disk;
import io.reactorraft.wal.internal.files.SpareHandles;
import io.reactorraft.wal.internal.files.SystemErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import net.openhft.chronicle.core.io.BackgroundResourceReleaser;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Files for the segments to come, made ahead in the background. Old ones are deleted there, too.
 *
 * <p>If none can be made, for lack of room or of file handles, the disk counts as full. That is tried again every {@value
 * #RETRY_MILLIS} ms, and after a deletion. What fails here is no harm to what was written, so it ends nothing.
 *
 * <p><b>Threads.</b> All but {@link #diskFullReason} on the log's thread; files are made on the background's.
 */
final class SegmentSupply {
    static final long RETRY_MILLIS = 1_000;

    private static final Logger log = LoggerFactory.getLogger(SegmentSupply.class);

    private final IntFunction<Path> segments;
    private final SegmentSpace room;
    private final Disk disk;
    private final Executor background;
    private final SpareHandles handles;
    private volatile @Nullable String diskFullReason;
    private @Nullable CompletableFuture<Boolean> attempt;
    private @Nullable Object retry; // stands for the failure that is to be tried again
    private int lastPrepared;
    private boolean closed;

    /**
     * Without any file yet.
     *
     * @param segments where a segment is to lie
     * @param current the segment after which files are wanted
     * @param handles those that going on to a prepared segment will need
     */
    SegmentSupply(
            IntFunction<Path> segments,
            int current,
            SegmentSpace room,
            Disk disk,
            SpareHandles handles,
            Executor background) {
        this.segments = segments;
        this.lastPrepared = current;
        this.room = room;
        this.disk = disk;
        this.background = background;
        this.handles = handles;
    }

    /** Why no file could be made when it was last tried; null: none was wanted, or it could. */
    @Nullable
    String diskFullReason() {
        return diskFullReason;
    }

    /** The last segment whose file is there. */
    synchronized int lastPrepared() {
        return lastPrepared;
    }

    /** How many files take room, or are about to, after that segment. */
    synchronized int filesAfter(int cycle) {
        return lastPrepared - cycle + (attempt == null || diskFullReason != null ? 0 : 1);
    }

    /**
     * Has the file after that segment made, unless it is there, or on its way, or could not be made and will be tried again.
     *
     * @param last the last {@link #lastPrepared} segment as the caller knows it; one more may have become ready since
     */
    synchronized void prepareAfter(int last) {
        if (attempt == null && lastPrepared == last) {
            begin();
        }
    }

    /** Has the file after that segment made, and waits for it; false where that cannot be done now. */
    boolean await(int last) {
        CompletableFuture<Boolean> current;
        synchronized (this) {
            prepareAfter(last);
            if (lastPrepared > last || attempt == null) {
                return true;
            }
            current = attempt;
        }
        return current.join();
    }

    /** Deletes a file in the background, as that takes longer than many syncs. The next file is made after it. */
    void delete(Path old) {
        background.execute(() -> {
            try {
                Files.deleteIfExists(old);
                retryNow();
            } catch (IOException failed) {
                log.warn("{} cannot be deleted, and the next start tries again: {}", old, SystemErrors.explain(failed));
            }
        });
    }

    /** Ends what is under way, and removes the files after {@code last} that became no segment. */
    void close(int last) throws IOException {
        CompletableFuture<Boolean> current;
        synchronized (this) {
            closed = true;
            current = attempt;
        }
        if (current != null) {
            current.join();
        }
        for (int cycle = last + 1; cycle <= lastPrepared(); cycle++) {
            Files.deleteIfExists(SegmentName.prepared(segments.apply(cycle)));
        }
    }

    private synchronized void begin() {
        Path segment = segments.apply(lastPrepared + 1);
        attempt = CompletableFuture.completedFuture(false);
        try {
            if (!closed) {
                attempt = CompletableFuture.supplyAsync(() -> make(segment), background)
                        .exceptionally(thrown -> false); // whatever was thrown: somebody may wait
            }
        } catch (RejectedExecutionException ending) {
            return; // nobody waits for long
        }
    }

    private boolean make(Path segment) {
        try {
            handles.fill();
            handles.release(); // making the file takes some too
            if (room.leftFreeBytes() > 0) {
                checkRoom(segment);
            }
            disk.prepare(SegmentName.prepared(segment), room.bytes());
            handles.fill();
            made();
            return true;
        } catch (IOException | RuntimeException | Error failed) { // a class may need a file handle, too
            String why = why(segment, failed);
            if (diskFullReason == null) {
                log.error(
                        "{}, of {} bytes, cannot be prepared: {}. No more entries are taken once the segment before it is"
                                + " used, until it can",
                        segment,
                        room.bytes(),
                        why,
                        failed instanceof Error ? failed : null); // whose trace says more than its text
            }
            diskFullReason = why;
            retryLater();
            return false;
        }
    }

    private void checkRoom(Path segment) throws IOException {
        long needed = (long) room.bytes() + room.leftFreeBytes();
        Path folder = Directories.parent(segment);
        if (disk.usableBytes(folder) >= needed) {
            return;
        }
        BackgroundResourceReleaser.releasePendingResources(); // a deleted segment takes room until it is unmapped
        if (disk.usableBytes(folder) < needed) {
            throw new IOException(
                    "No space left on device: " + needed + " bytes are needed for a segment and a snapshot");
        }
    }

    private synchronized void retryLater() {
        Object failure = new Object();
        retry = failure;
        RaftSchedulers.timers().schedule(() -> retryAfter(failure), RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }

    private synchronized void retryAfter(Object failure) {
        if (failure.equals(retry)) {
            retryNow();
        }
    }

    private synchronized void retryNow() {
        if (retry != null) {
            retry = null;
            begin();
        }
    }

    private static String why(Path segment, Throwable failed) {
        Path folder = segment.getParent();
        return folder == null || Files.isDirectory(folder)
                ? SystemErrors.explain(failed)
                : folder
                        + " was deleted or unmounted below the running node. See what does that, and replace this member:"
                        + " its log may be gone once it stops";
    }

    private synchronized void made() {
        if (diskFullReason != null) {
            log.info("segments can be prepared again: entries are taken");
        }
        diskFullReason = null;
        lastPrepared++;
        attempt = null;
    }
}
