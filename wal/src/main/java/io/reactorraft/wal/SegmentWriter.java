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
import net.openhft.chronicle.bytes.MappedBytesStore;
import net.openhft.chronicle.bytes.SyncMode;
import net.openhft.chronicle.core.io.BackgroundResourceReleaser;
import net.openhft.chronicle.core.io.IOTools;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.RollCycles;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.queue.impl.table.SingleTableStore;
import net.openhft.chronicle.wire.DocumentContext;
import org.jspecify.annotations.Nullable;

/**
 * Writes the log's segment files through a memory-mapped Chronicle queue. The log starts a new queue each time it is opened.
 *
 * <p>Chronicle's appender opens each document, which is a batch of records. Closing the document sets its header and advances the end of
 * the queue. The body goes into the same page-cache pages through {@code write}, because a store into a mapped page causes a page fault
 * after every fsync. This class fsyncs the written pages itself, because Chronicle's sync ignores errors and directories.
 *
 * <p>Used only on the log's thread, unless stated otherwise. Every method may block.
 */
final class SegmentWriter implements AutoCloseable {

    /** The number of bytes that stay free after the last batch of records of a segment. */
    private static final int RESERVE = 16 << 10;

    /**
     * The documents (batches of records) per slot, and the number of slots, of Chronicle's index at the start of a segment. Together they
     * cover every document of a segment. Otherwise Chronicle would append another index, and overwrite the last {@link RepairNote}.
     */
    private static final int INDEX_SPACING = 128 << 10;

    private static final int INDEX_COUNT = 512;

    private static final long TIMEOUT_MILLIS = 500;

    /** The size of Chronicle's header before each batch of records, which is also its alignment. */
    static final int HEADER = 4;

    private final Path directory;
    private final SegmentSpace size;
    private final Disk disk;
    private final SegmentSupply supply;
    private final SpareHandles handles;
    private final LongSupplier freeSpace;

    /** The free space that a rejected batch needed on a copy-on-write file system, where preallocation reserves nothing. Otherwise 0. */
    private volatile long requiredFreeBytes;

    private final SingleChronicleQueue queue;
    private final ExcerptAppender appender;
    private final RepairNote repairNote;
    private final byte[] pagePrefix = new byte[Disk.PAGE];
    private final ByteBuffer header = ByteBuffer.allocateDirect(HEADER).order(ByteOrder.LITTLE_ENDIAN);
    private final ByteBuffer zeros = ByteBuffer.allocateDirect(2 * Disk.PAGE);
    private ByteBuffer pages = ByteBuffer.allocateDirect(0);
    private volatile int cycle;

    /** The current segment's file, which Chronicle owns, and a mapping for fsyncing page ranges. Null until the first write. */
    private @Nullable FileChannel file;

    private @Nullable MappedByteBuffer mapped;
    private @Nullable MappedBytes queueBytes;
    private boolean wasSynced;
    private long end;
    private long unsyncedFrom = Long.MAX_VALUE;
    private long unsyncedTo;

    /** Creates a queue in its own directory. Chronicle calls a segment's number its cycle, and {@code firstCycle} is the first one. */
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
        this.queue = Mappings.of(directory.resolve(LogDirectory.CHRONICLES_OWN), () -> build(builder));
        this.appender = Mappings.of(path(firstCycle), queue::createAppender);
        FileRights.restrict(directory.resolve(LogDirectory.CHRONICLES_OWN));
    }

    /** Returns the queue settings that the writer and the readers share. */
    static SingleChronicleQueueBuilder queue(Path directory, long segmentBytes) {
        return SingleChronicleQueueBuilder.single(directory.toFile())
                .blockSize(segmentBytes)
                .rollCycle(RollCycles.FAST_HOURLY)
                .syncMode(SyncMode.NONE)
                .timeoutMS(TIMEOUT_MILLIS);
    }

    /** Chronicle would sync its own metadata at the close, through its native library. Nothing depends on that metadata. */
    static SingleChronicleQueue build(SingleChronicleQueueBuilder builder) {
        SingleChronicleQueue queue = builder.build();
        if (queue.metaStore() instanceof SingleTableStore<?> metadata) {
            try (MappedBytes bytes = metadata.bytes()) { // a new view, which keeps the file open
                bytes.mappedFile().syncMode(SyncMode.NONE);
                if (bytes.bytesStore() instanceof MappedBytesStore mapping) {
                    mapping.syncMode(SyncMode.NONE);
                }
            }
        }
        return queue;
    }

    int cycle() {
        return cycle;
    }

    Path path(int segmentCycle) {
        return directory.resolve(SegmentName.of(segmentCycle));
    }

    /** Whether a document (a batch of records) of this size fits into the current segment. */
    boolean fits(int bytes) {
        return end + bytes + RESERVE <= size.bytes();
    }

    /** Returns how much can still be written without another segment. */
    long freeBytes() {
        return Math.min(size.bytes() - RESERVE - end, freeSpace.getAsLong() - size.spareBytes());
    }

    /** Returns the disk space of the current segment and of the preallocated ones. */
    long allocatedBytes() {
        return (1L + supply.filesAfter(cycle)) * size.bytes();
    }

    /** Returns why entries are, or soon will be, rejected, or null if there is space. Any thread may call it. */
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

    /** Whether small appends still fit. Segments preallocated for a rejected large append can fill the disk, but are still empty. */
    boolean acceptsSmallerAppends() {
        return requiredFreeBytes == 0 && supply.lastPrepared() > cycle;
    }

    /** Starts preallocating the next segment once a quarter of the current one is used. */
    void prepareNext() {
        if (end > size.bytes() / 4) {
            supply.prepareAfter(cycle);
        }
    }

    /**
     * Preallocates segments until records of the given total size fit, and returns false if the disk has no space for them. Call it before
     * writing, because a write cannot be undone.
     *
     * @param usable the minimum number of these bytes that a new segment can hold
     */
    boolean ensureSpace(long bytes, int usable) {
        long needed = bytes + size.spareBytes(); // allows for the file system's own overhead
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
     * Writes one document (a batch of records), which must {@linkplain #fits fit}. It is not durable until {@link #sync} has returned.
     *
     * @param document the records, as encoded by {@link BatchEncoder#bytes}
     * @param lastRecord the number of the document's last record
     * @param isAtomic whether a crash must leave all of its records or none, which costs a further fsync
     * @return the file offset of the document
     */
    long write(ByteBuffer document, long lastRecord, boolean isAtomic) throws IOException {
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
            if (isAtomic) {
                writeBodyDurably(buffer, current, offset, offset + length);
            } else {
                write(buffer, current, offset, (offset + length) & -Disk.PAGE);
            }
            bytes.writePosition(offset + length);
            isComplete = true;
        } finally {
            if (!isComplete) {
                context.rollbackOnClose(); // otherwise close() would publish the incomplete batch
            }
            context.close();
        }
        verifyHeader(offset - HEADER, length);
        end = offset + length;
        return offset - HEADER;
    }

    /**
     * Makes the records durable while the header is still not set, so that recovery stops before them. The {@link RepairNote} is written
     * only afterwards, because recovery can restore the header from it.
     */
    private void writeBodyDurably(ByteBuffer bytes, FileChannel current, long offset, long bodyEnd) throws IOException {
        int withNote = bytes.limit();
        long first = offset - bytes.position();
        write(bytes.limit((int) (RepairNote.offsetAfter(bodyEnd) - first)), current, offset, bodyEnd & -Disk.PAGE);
        disk.sync(this::force);
        FileWindow.write(bytes.limit(withNote), current, first);
    }

    /**
     * Writes the bytes, with a separate call for the page at {@code next}. Chronicle later stores the next header in that page through the
     * mapping. With a single call, the kernel could cache all pages as one unit. That header would then make the whole unit dirty, and the
     * next fsync would write it all again.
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

    /** Throws unless Chronicle's header of the batch is in the file. The JVM may report a failed write to a mapped page only much later. */
    private void verifyHeader(long offset, int length) throws IOException {
        boolean follows = end == 0 || offset == end;
        header.clear();
        if (!follows || Objects.requireNonNull(file).read(header, offset) != HEADER || header.getInt(0) != length) {
            throw new IOException(path(cycle) + ":" + offset + " does not hold what was written there");
        }
    }

    /**
     * Touches the page on which the next document (a batch of records) starts. Each fsync write-protects that page, and the resulting page
     * fault takes longer than all of Chronicle's other work. Triggering the fault between batches keeps it out of the next write's latency.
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
     * Assembles the batch of records, zero padding up to a page boundary, and the {@link RepairNote}. The note also covers the earlier
     * bytes of the first page, and the header that Chronicle is about to write. The returned buffer is positioned after those.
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

    /** Makes all writes durable. Never retry it after an error, because the kernel may have dropped the unwritten pages. */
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

    /** Fsyncs the whole file the first time. Later it fsyncs only the written pages, skipping Chronicle's bookkeeping in the first page. */
    private void force() throws IOException {
        MappedByteBuffer part = Objects.requireNonNull(mapped);
        try {
            boolean isMappingEnough = disk.syncsMappingsDurably();
            if (wasSynced || !isMappingEnough) {
                part.force((int) unsyncedFrom, (int) (Math.min(unsyncedTo, part.capacity()) - unsyncedFrom));
            }
            if (!wasSynced || !isMappingEnough) {
                Objects.requireNonNull(file).force(!wasSynced);
            }
        } catch (UncheckedIOException failed) {
            throw new IOException(path(cycle) + " cannot be synced: " + failed.getMessage(), failed);
        }
    }

    /** Waits until the next segment is preallocated. Returns false if it cannot be created now. */
    boolean mayRoll() {
        return supply.await(cycle);
    }

    /** Switches to the next segment. All previous writes must be fsynced. */
    void roll() throws IOException {
        if (unsyncedTo > 0) {
            throw new IllegalStateException("segment " + cycle + " is left before it is durable");
        }
        if (!supply.await(cycle)) {
            throw new IOException("the segment after " + path(cycle) + " cannot be made: " + supply.diskFullReason());
        }
        handles.releaseForWriter(); // the next write opens files, and its fsync reserves the descriptors again
        unmap();
        int next = cycle + 1; // no race, because only this thread writes the field
        cycle = next;
        end = 0;
        wasSynced = false;
    }

    /** Durably removes a segment from the log by renaming it. The file is then deleted in the background. */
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
