package io.reactorraft.wal;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.SegmentStart;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.StartRefusedException.Kind;
import io.reactorraft.wal.internal.files.Directories;
import io.reactorraft.wal.internal.files.DirectoryLock;
import io.reactorraft.wal.internal.files.Disk;
import io.reactorraft.wal.internal.files.FileRights;
import io.reactorraft.wal.internal.files.SystemErrors;
import io.reactorraft.wal.internal.groups.GroupLogs;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a directory as a writable log. It locks the directory, recovers the log, starts a segment, and only then deletes obsolete files.
 *
 * <p>Runs on the log's thread. Only the lock file is changed until the whole log has been read and validated.
 */
final class LogOpening {
    private static final Logger log = LoggerFactory.getLogger(LogOpening.class);
    private static final int DATA_ID_BYTES = 16;

    private final Path root;
    private final LogStore.Owner owner;

    LogOpening(Path root, LogStore.Owner owner) {
        this.root = root;
        this.owner = owner;
    }

    /** Creates the directory if necessary, and locks it. */
    DirectoryLock lock() {
        try {
            makeDirectory();
            return DirectoryLock.acquire(root);
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    /** Creates the directory and any missing parents, and makes their directory entries durable. */
    private void makeDirectory() throws IOException {
        Path directory = root.toAbsolutePath();
        Path there = directory;
        while (!Files.exists(there)) {
            there = Directories.parent(there);
        }
        FileRights.createDirectories(root);
        for (Path made = directory; !made.equals(there); made = Directories.parent(made)) {
            syncIfReadable(Directories.parent(made));
        }
    }

    private static void syncIfReadable(Path directory) throws IOException {
        try {
            Directories.sync(directory);
        } catch (AccessDeniedException notOurs) {
            return; // an fsync needs read permission, which a writable directory may not grant
        }
    }

    /**
     * Recovers the groups from the log, and starts a new segment. In between, {@code check} receives the data directory's id, and may
     * throw.
     */
    WalWriter open(Wiring wiring, DirectoryLock held, Consumer<ByteString> check) {
        try {
            LogDirectory directory = new LogDirectory(root);
            long began = System.nanoTime();
            Recovery.Result found = new Recovery(directory, owner, wiring.groups()).run();
            wiring.timer().readBack(System.nanoTime() - began);
            SegmentStart start = start(found.owner());
            check.accept(start.getDataId());
            return begin(directory, found, start, wiring, held);
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    /** The collaborators from which the writer is built. The {@code reader} is notified of the current segments, and prepares new files. */
    record Wiring(
            Sizes sizes,
            GroupLogs groups,
            SyncTimer timer,
            Disk disk,
            LogReader reader,
            Predicate<String> keepsForMember) {

        WalConfig config() {
            return sizes.config();
        }

        SegmentSpace space() {
            return sizes.space();
        }
    }

    /** A log's limits for disk space and memory. */
    record Sizes(WalConfig config, LogBudget budget, SegmentSpace space) {}

    private WalWriter begin(
            LogDirectory directory, Recovery.Result found, SegmentStart start, Wiring wiring, DirectoryLock held)
            throws IOException {
        if (found.tear() != null) {
            log.warn(
                    "{}; it was never acknowledged, so the log goes on after record {}",
                    found.tear(),
                    found.lastRecord());
        }
        Recovery.Repair repair = found.repair();
        if (repair != null) {
            write(repair);
        }
        forceTail(found.live());
        if (found.tear() == null) {
            giveBack(found.segments()); // before allocating a new segment, which may need this space
        }
        int cycle = 1 + found.segments().stream().mapToInt(Segment::cycle).max().orElse(0);
        directory.tidy(cycle + 1); // includes leftovers of a failed start with the same segment number
        Path queue = directory.queue(cycle);
        WalMark mark = WalMark.open(root, start.getDataId());
        RepairNote note = new RepairNote(start.getChecksumSeed());
        SegmentWriter segments = new SegmentWriter(queue, cycle, note, wiring);
        WalWriter writer = new WalWriter(wiring, segments, mark, start, found);
        try {
            writer.begin();
            directory.syncPathTo(queue);
            giveBack(found.segments());
            for (Segment obsolete : found.obsolete()) {
                Files.delete(obsolete.path());
            }
            directory.tidy(cycle);
            held.sign();
            return writer;
        } catch (IOException | RuntimeException | Error failed) {
            writer.abandon(failed);
            throw failed;
        }
    }

    private SegmentStart start(@Nullable SegmentHead known) {
        SegmentStart.Builder start = SegmentStart.newBuilder()
                .setFormatVersion(RecordLayout.FORMAT_VERSION)
                .setClusterId(owner.clusterId())
                .setNodeId(owner.nodeId());
        if (known != null) {
            return start.setDataId(known.dataId()).setChecksumSeed(known.seed()).build();
        }
        return start.setDataId(newDataId())
                .setChecksumSeed(new SecureRandom().nextLong())
                .build();
    }

    static ByteString newDataId() {
        byte[] dataId = new byte[DATA_ID_BYTES];
        new SecureRandom().nextBytes(dataId);
        return ByteString.copyFrom(dataId);
    }

    private static void write(Recovery.Repair repair) throws IOException {
        RepairNote.Mended mended = repair.mended();
        log.warn(
                "{}:{}: {} bytes were damaged, and are mended from the note after them",
                repair.segment(),
                mended.offset(),
                mended.bytes().capacity());
        try (FileChannel channel = FileChannel.open(repair.segment(), StandardOpenOption.WRITE)) {
            FileWindow.write(mended.bytes().duplicate(), channel, mended.offset());
        }
    }

    /**
     * Makes the recovered part of the last segment durable, because a killed process may have left it only in the page cache. An fsync
     * alone is not enough: after a failed fsync, the kernel considers the pages clean and skips them. So the bytes are first rewritten in
     * place.
     */
    private static void forceTail(List<Segment> live) throws IOException {
        if (live.isEmpty()) {
            return;
        }
        Segment last = live.get(live.size() - 1);
        try (FileChannel channel = FileChannel.open(last.path(), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            rewrite(channel, last.bytes());
            channel.force(true);
        }
        Directories.sync(Directories.parent(last.path()));
    }

    private static void rewrite(FileChannel channel, long bytes) throws IOException {
        FileWindow window = new FileWindow();
        window.attach(channel);
        for (long at = 0; at < bytes; at += FileWindow.STEP) {
            int length = (int) Math.min(FileWindow.STEP, bytes - at);
            if (!window.has(at, length)) {
                throw new IOException("the last segment became shorter while it was read back");
            }
            FileWindow.write(window.slice(at, length), channel, at);
        }
    }

    /** Truncates the segments of earlier runs to their used size, which frees their preallocated space. */
    private static void giveBack(List<Segment> segments) throws IOException {
        for (Segment segment : segments) {
            long used = (segment.bytes() + Disk.PAGE - 1) & -Disk.PAGE;
            if (used > 0 && Files.size(segment.path()) > used) {
                try (FileChannel channel = FileChannel.open(segment.path(), StandardOpenOption.WRITE)) {
                    channel.truncate(used);
                }
            }
        }
    }

    private StartRefusedException unwritable(IOException e) {
        return new StartRefusedException(
                Kind.UNWRITABLE, "the log in " + root + " cannot be read or written: " + SystemErrors.explain(e), e);
    }
}
