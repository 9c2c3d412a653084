package io.reactorraft.wal;

import io.reactorraft.spi.internal.RaftSchedulers;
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
 * Preallocates the next segment files, and deletes old ones, in the background.
 *
 * <p>If a file cannot be created, for lack of space or file descriptors, the disk counts as full. The attempt is repeated every
 * {@value #RETRY_MILLIS} ms and after each deletion. Such a failure does not affect written data, so the log stays open.
 *
 * <p><b>Threads.</b> The log's thread calls this class. Any thread may call {@link #diskFullReason} and {@link #lastPrepared}.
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
    private @Nullable Object retry; // identifies the failure whose retry is scheduled
    private int lastPrepared;
    private boolean closed;

    /**
     * Creates the supply, without preparing a file yet.
     *
     * @param segments maps a segment number to its path
     * @param current the number of the segment that is being written
     * @param handles the file descriptors that are reserved for switching to a prepared segment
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

    /** Returns why the last attempt to create a file failed, or null if it did not fail. */
    @Nullable
    String diskFullReason() {
        return diskFullReason;
    }

    synchronized int lastPrepared() {
        return lastPrepared;
    }

    /** Returns the number of files after the given segment that exist or are being created. */
    synchronized int filesAfter(int cycle) {
        return lastPrepared - cycle + (attempt == null || diskFullReason != null ? 0 : 1);
    }

    /**
     * Starts creating the next file, unless it exists, is being created, or is waiting for a retry.
     *
     * @param last the value of {@link #lastPrepared} that the caller saw, which may be outdated by now
     */
    synchronized void prepareAfter(int last) {
        if (attempt == null && lastPrepared == last) {
            begin();
        }
    }

    /** Requests the file after the given segment, and waits for it. Returns false if it cannot be created now. */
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

    /** Deletes a file in the background, because that takes longer than many fsyncs. A failed preallocation is then retried. */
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

    /** Waits for a running preallocation, and deletes the unused files after segment {@code last}. */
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
                        .exceptionally(thrown -> false); // a waiting writer must get a result
            }
        } catch (RejectedExecutionException ending) {
            return; // the log is closing, and the attempt counts as failed
        }
    }

    private boolean make(Path segment) {
        try {
            handles.fill();
            handles.release(); // creating the file needs descriptors too
            long leftFree = room.leftFreeBytes().getAsLong();
            if (leftFree > 0) {
                checkRoom(segment, room.bytes() + leftFree);
            }
            disk.prepare(SegmentName.prepared(segment), room.bytes());
            handles.fill();
            made();
            return true;
        } catch (IOException | RuntimeException | Error failed) { // class loading can also run out of descriptors
            String why = why(segment, failed);
            if (diskFullReason == null) {
                log.error(
                        "{}, of {} bytes, cannot be prepared: {}. No more entries are taken once the segment before it is"
                                + " used, until it can",
                        segment,
                        room.bytes(),
                        why,
                        failed instanceof Error ? failed : null); // an Error needs its stack trace
            }
            diskFullReason = why;
            retryLater();
            return false;
        }
    }

    private void checkRoom(Path segment, long needed) throws IOException {
        Path folder = Directories.parent(segment);
        if (disk.usableBytes(folder) >= needed) {
            return;
        }
        BackgroundResourceReleaser.releasePendingResources(); // a deleted segment uses space until it is unmapped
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
