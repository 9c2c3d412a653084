package io.reactorraft.wal;

import io.reactorraft.wal.internal.files.Directories;
import io.reactorraft.wal.internal.files.Disk;
import io.reactorraft.wal.internal.files.FileRights;
import io.reactorraft.wal.internal.files.Mappings;
import io.reactorraft.wal.internal.files.SpareHandles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;
import java.util.function.LongSupplier;
import net.openhft.chronicle.bytes.MappedBytes;
import net.openhft.chronicle.bytes.SyncMode;
import net.openhft.chronicle.core.io.BackgroundResourceReleaser;
import net.openhft.chronicle.core.io.IOTools;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.RollCycles;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.wire.DocumentContext;
import org.jspecify.annotations.Nullable;

/**
 * The Chronicle queue that this opening of the log writes.
 *
 * <p>Chronicle's appender opens each document in its mapped file, and closes it: that sets the header and moves the end of the queue.
 * The bytes between go into the same pages of the kernel's cache by {@code write}, as a store into a page that was synced costs a
 * page fault. Then the pages that were written are synced. Chronicle's own sync passes over errors and directories.
 *
 * <p>Used on the log's thread alone; everything here may block.
 */
final class SegmentWriter implements AutoCloseable {

    /** What a segment keeps free after its last document. */
    private static final int RESERVE = 16 << 10;

    /**
     * Documents per slot, and slots, of the index that Chronicle keeps at the head of a segment. No segment has more documents: Chronicle
     * would write another index after them, over the repair note of the last one.
     */
    private static final int INDEX_SPACING = 128 << 10;

    private static final int INDEX_COUNT = 512;

    private static final long TIMEOUT_MILLIS = 500;

    /** What begins a document, at a multiple of its size. */
    static final int HEADER = 4;

    private final Path directory;
    private final SegmentSpace size;
    private final Disk disk;
    private final SegmentSupply supply;
    private final SpareHandles handles;
    private final LongSupplier freeSpace;

    /** What was missing when a batch found no room on a disk where segments promise none; 0: nothing. */
    private volatile long requiredFreeBytes;

    private final SingleChronicleQueue queue;
    private final ExcerptAppender appender;
    private final RepairNote repairNote;
    private final byte[] pagePrefix = new byte[Disk.PAGE];
    private final ByteBuffer header = ByteBuffer.allocateDirect(HEADER).order(ByteOrder.LITTLE_ENDIAN);
    private final ByteBuffer zeros = ByteBuffer.allocateDirect(2 * Disk.PAGE);
    private ByteBuffer pages = ByteBuffer.allocateDirect(0);
    private volatile int cycle;

    /** The segment's file, which Chronicle has open, and a mapping of it to be synced in part; null: it has no document yet. */
    private @Nullable FileChannel file;

    private @Nullable MappedByteBuffer mapped;
    private @Nullable MappedBytes queueBytes;
    private boolean wasSynced;
    private long end;
    private long unsyncedFrom = Long.MAX_VALUE;
    private long unsyncedTo;

    /** Opens a queue in a directory of its own; {@code firstCycle} is the segment it begins with. */
    SegmentWriter(Path directory, int firstCycle, RepairNote repairNote, LogOpening.Wiring wiring) throws IOException {
        this.directory = directory;
        this.repairNote = repairNote;
        FileRights.createDirectories(directory);
        this.handles = new SpareHandles(directory);
        this.disk = wiring.disk();
        this.freeSpace = disk.freeSpace(directory);
        this.size = wiring.space();
        this.cycle = firstCycle;
        disk.prepare(SegmentName.prepared(path(firstCycle)), size.bytes());
        this.supply = new SegmentSupply(this::path, firstCycle, size, disk, handles, wiring.reader());
        SingleChronicleQueueBuilder builder = queue(directory, wiring.config().segmentBytes())
                .indexSpacing(INDEX_SPACING)
                .indexCount(INDEX_COUNT)
                .timeProvider(() -> this.cycle * SegmentName.CYCLE_MILLIS);
        this.queue = Mappings.of(directory.resolve(LogDirectory.CHRONICLES_OWN), builder::build);
        this.appender = Mappings.of(path(firstCycle), queue::createAppender);
        FileRights.restrict(directory.resolve(LogDirectory.CHRONICLES_OWN));
    }

    /** The queue in a directory, with segments of at most that size. */
    static SingleChronicleQueueBuilder queue(Path directory, long segmentBytes) {
        return SingleChronicleQueueBuilder.single(directory.toFile())
                .blockSize(segmentBytes)
                .rollCycle(RollCycles.FAST_HOURLY)
                .syncMode(SyncMode.NONE)
                .timeoutMS(TIMEOUT_MILLIS);
    }

    int cycle() {
        return cycle;
    }

    Path path(int segmentCycle) {
        return directory.resolve(SegmentName.of(segmentCycle));
    }

    /** Whether a document of that size still goes into this segment. */
    boolean fits(int bytes) {
        return end + bytes + RESERVE <= size.bytes();
    }

    /** What segments take that are not full: this one and those prepared. */
    long allocatedBytes() {
        return (1L + supply.filesAfter(cycle)) * size.bytes();
    }

    /** Why entries are, or soon will be, refused; null: they are not. From any thread. */
    @Nullable
    String diskFullReason() {
        long needed = requiredFreeBytes;
        if (needed > 0 && freeSpace.getAsLong() >= needed) {
            requiredFreeBytes = 0;
            needed = 0;
        }
        return needed > 0
                ? "No space left on device: " + needed + " bytes are needed; make room on the disk"
                : supply.diskFullReason();
    }

    /** The files that were made for a refused append may fill the disk themselves. Smaller appends fit into them. */
    boolean acceptsSmallerAppends() {
        return requiredFreeBytes == 0 && supply.lastPrepared() > cycle;
    }

    /** Has the next segment prepared in the background, in time. */
    void prepareNext() {
        if (end > size.bytes() / 4) {
            supply.prepareAfter(cycle);
        }
    }

    /**
     * Whether records of so many bytes find room on the disk; prepares segments where they would not. To be asked before
     * they are written, as nothing can be taken back.
     *
     * @param usable what a new segment holds of them at least
     */
    boolean ensureSpace(long bytes, int usable) {
        long needed = bytes + size.spareBytes(); // the file system writes more than the log does
        if (freeSpace.getAsLong() < needed) {
            requiredFreeBytes = needed;
            return false;
        }
        long space = size.bytes() - RESERVE - end;
        int last = supply.lastPrepared();
        while (space + (long) (last - cycle) * usable < bytes) {
            if (!supply.await(last)) {
                return false;
            }
            last++;
        }
        return true;
    }

    /**
     * Writes one document, which must {@linkplain #fits fit}. It is not durable before {@link #sync}.
     *
     * @param document as {@link BatchEncoder#bytes} lays it out
     * @param lastRecord the number of its last record
     * @return where in the file the document stands
     */
    long write(ByteBuffer document, long lastRecord) throws IOException {
        int length = document.remaining();
        boolean isComplete = false;
        long offset;
        DocumentContext context =
                file == null ? Mappings.of(path(cycle), appender::writingDocument) : appender.writingDocument();
        try {
            MappedBytes bytes = (MappedBytes) context.wire().bytes();
            offset = bytes.writePosition();
            FileChannel current = file == null ? mapSegment(bytes) : file;
            ByteBuffer buffer = buildPages(document, bytes, offset, lastRecord);
            unsyncedFrom = Math.min(unsyncedFrom, (offset - HEADER) & -Disk.PAGE);
            unsyncedTo = offset + buffer.remaining();
            write(buffer, current, offset, (offset + length) & -Disk.PAGE);
            bytes.writePosition(offset + length);
            isComplete = true;
        } finally {
            if (!isComplete) {
                context.rollbackOnClose(); // closing commits, also what an error cut short
            }
            context.close();
        }
        verifyHeader(offset - HEADER, length);
        end = offset + length;
        return offset - HEADER;
    }

    /**
     * Writes the bytes, and those on another page {@code next} by themselves. The next document's header is going to be stored there
     * through the mapping. The kernel then takes all that it cached in one piece for changed, and the next sync would write it again.
     */
    private static void write(ByteBuffer bytes, FileChannel file, long offset, long next) throws IOException {
        int end = bytes.limit();
        long first = offset - bytes.position();
        if (next > offset) {
            FileWindow.write(bytes.limit((int) (next - first)), file, first);
            FileWindow.write(bytes.limit((int) (next + Disk.PAGE - first)), file, first);
        }
        FileWindow.write(bytes.limit(end), file, first);
    }

    /** Whether the header stands where it belongs: the JVM may tell much later that it could not read or write a mapped page. */
    private void verifyHeader(long offset, int length) throws IOException {
        boolean follows = end == 0 || offset == end;
        header.clear();
        if (!follows || Objects.requireNonNull(file).read(header, offset) != HEADER || header.getInt(0) != length) {
            throw new IOException(path(cycle) + ":" + offset + " does not hold what was written there");
        }
    }

    /**
     * Touches the page on which the next document begins. Each sync makes it read-only, and the page fault that makes it writable again
     * takes longer than all else that Chronicle does. So it is to come while nobody waits.
     */
    void touchNext() {
        if (queueBytes != null) {
            queueBytes.compareAndSwapInt(end, 0, 0);
        }
    }

    private FileChannel mapSegment(MappedBytes bytes) throws IOException {
        FileChannel opened = bytes.mappedFile().raf().getChannel();
        mapped = Mappings.of(path(cycle), () -> opened.map(FileChannel.MapMode.READ_WRITE, 0, size.bytes()));
        file = opened;
        queueBytes = bytes;
        return opened;
    }

    /**
     * The pages from the document's first byte on: the document, zeros after it up to the end of a page, and its {@link RepairNote}.
     * The note covers what stands on the first page before, and the header as Chronicle is about to set it.
     */
    private ByteBuffer buildPages(ByteBuffer document, MappedBytes bytes, long offset, long lastRecord) {
        int length = document.remaining();
        long first = (offset - HEADER) & -Disk.PAGE;
        int before = (int) (offset - first);
        int needed = before + length + 2 * Disk.PAGE + RepairNote.MAX_BYTES;
        if (pages.capacity() < needed) {
            pages = ByteBuffer.allocateDirect(needed + needed / 2).order(ByteOrder.LITTLE_ENDIAN);
        }
        bytes.read(first, pagePrefix, 0, before - HEADER);
        pages.clear().put(pagePrefix, 0, before - HEADER).putInt(length).put(document);
        int covered = before + length;
        pages.put(zeros.limit((int) RepairNote.offsetAfter(covered) - covered).rewind());
        int upTo = wasSynced ? repairNote.add(pages, covered, first, lastRecord) : pages.position();
        return pages.limit(upTo).position(before);
    }

    /** Makes what was written durable. Never to be tried again after an error. */
    void sync() throws IOException {
        if (unsyncedTo == 0) {
            return;
        }
        disk.sync(this::force);
        if (!wasSynced) {
            Directories.sync(directory);
            wasSynced = true;
            handles.reacquire();
        }
        unsyncedFrom = Long.MAX_VALUE;
        unsyncedTo = 0;
    }

    /** The pages that were written, as Chronicle notes the end of the queue in the first page, too. At first, the whole file. */
    private void force() throws IOException {
        MappedByteBuffer part = Objects.requireNonNull(mapped);
        try {
            if (wasSynced) {
                part.force((int) unsyncedFrom, (int) (Math.min(unsyncedTo, part.capacity()) - unsyncedFrom));
            } else {
                Objects.requireNonNull(file).force(true);
            }
        } catch (UncheckedIOException failed) {
            throw new IOException(path(cycle) + " cannot be synced: " + failed.getMessage(), failed);
        }
    }

    /** Whether the next segment is there, or can be made now. */
    boolean mayRoll() {
        return supply.await(cycle);
    }

    /** Goes on to the next segment. What was written so far must be synced. */
    void roll() throws IOException {
        if (unsyncedTo > 0) {
            throw new IllegalStateException("segment " + cycle + " is left before it is durable");
        }
        if (!supply.await(cycle)) {
            throw new IOException("the segment after " + path(cycle) + " cannot be made: " + supply.diskFullReason());
        }
        handles.releaseForWriter(); // the next document opens files, and its sync takes the handles again
        unmap();
        int next = cycle + 1; // only this thread writes it
        cycle = next;
        end = 0;
        wasSynced = false;
    }

    /** Takes a segment that nobody needs any more out of the log, for good. */
    void delete(Path segment) throws IOException {
        handles.releaseForWriter();
        Path old = Files.move(segment, SegmentName.with(SegmentName.OLD, segment), StandardCopyOption.ATOMIC_MOVE);
        Directories.sync(Directories.parent(segment));
        supply.delete(old);
        queue.refreshDirectoryListing();
        handles.reacquire();
    }

    private void unmap() {
        if (mapped != null) {
            IOTools.clean(mapped);
        }
        mapped = null;
        queueBytes = null;
        file = null; // Chronicle closes it
    }

    @Override
    public void close() throws IOException {
        try (handles) {
            unmap();
            appender.close();
            queue.close();
            BackgroundResourceReleaser.releasePendingResources(); // Chronicle unmaps in the background
            supply.close(cycle);
        }
    }
}
