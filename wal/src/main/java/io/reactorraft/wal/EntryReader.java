package io.reactorraft.wal;

import io.reactorraft.proto.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.core.Jvm;
import net.openhft.chronicle.core.io.BackgroundResourceReleaser;
import net.openhft.chronicle.core.io.Closeable;
import net.openhft.chronicle.core.onoes.ExceptionHandler;
import net.openhft.chronicle.queue.ExcerptTailer;
import net.openhft.chronicle.queue.impl.ExcerptContext;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.wire.DocumentContext;
import org.jspecify.annotations.Nullable;

/**
 * Reads entries that are no longer in memory: a tailer of Chronicle's goes through the documents from the nearest waypoint on.
 *
 * <p>The tailer goes to the place that the appender has told. Chronicle's own index has no checksum. Nor has its head of a file. If
 * that is damaged, or somebody keeps a copy of a segment beside it, Chronicle opens none of them, and the file is read without it.
 *
 * <p>Used on the reading thread alone.
 */
final class EntryReader implements AutoCloseable {
    private final Map<Integer, Segment> segments;
    private final RecordReader reader = new RecordReader();
    private final EntryHead head = new EntryHead();
    private ByteBuffer records = ByteBuffer.allocate(0);
    private @Nullable Segment segment;
    private long offset; // of the next document
    private @Nullable SingleChronicleQueue queue;
    private @Nullable ExcerptTailer tailer;

    /** The segment, if Chronicle cannot open it. */
    private @Nullable FileChannel plain;

    /** {@code segments}: by cycle. */
    EntryReader(Map<Integer, Segment> segments) {
        this.segments = segments;
    }

    /** What the checksums of this log begin with; before the first read. */
    void seed(long seed) {
        reader.seed(seed);
    }

    /** As {@link io.reactorraft.spi.LogStore#read} says. */
    List<Entry> read(GroupLog group, long from, long to, long maxBytes) throws IOException {
        EntryBudget budget = new EntryBudget(maxBytes);
        long next = from;
        while (next < to) {
            GroupView.Stretch stretch = group.view().collect(next, to, budget);
            if (stretch != null) {
                walk(group, next, stretch, budget);
            }
            if (from + budget.count() == next) {
                break; // the next one does not fit
            }
            next = from + budget.count();
        }
        return budget.entries();
    }

    private void walk(GroupLog group, long from, GroupView.Stretch stretch, EntryBudget budget) throws IOException {
        open(EntryIndex.cycle(stretch.position()), from);
        offset = EntryIndex.offset(stretch.position());
        long next = from;
        while (next < stretch.end()) {
            for (Entry entry : nextDocument(group, next, stretch.end())) {
                if (!budget.add(entry)) {
                    return;
                }
                next++;
            }
        }
    }

    /** The entries from {@code from} on that the next document has. Some may have replaced others of the same document. */
    private List<Entry> nextDocument(GroupLog group, long from, long end) throws IOException {
        Segment open = Objects.requireNonNull(segment);
        long begin = beginDocument(open.bytes());
        List<Entry> found = new ArrayList<>();
        do {
            if (!reader.next()) {
                throw new IOException(open.path() + " is damaged: entry " + from + " of group " + group.groupId()
                        + " cannot be read: " + reader.stop());
            }
            long index = indexOf(group);
            if (index < from + found.size()) {
                found.subList((int) Math.max(0, index - from), found.size()).clear();
            }
            if (index == from + found.size() && index < end) {
                found.add(Entry.parseFrom(reader.payload()));
            }
            offset = begin + reader.end(); // as at the start: no checksum covers the length in the header
        } while (!reader.endsDocument() && offset < open.bytes()); // a torn document ends with its segment
        return found;
    }

    /** Copies the next document, as a page that cannot be read is an error only there. Answers the offset of what the reader sees. */
    private long beginDocument(long endOfSegment) throws IOException {
        if (tailer == null) {
            reader.start(Objects.requireNonNull(plain), offset);
            return 0;
        }
        Bytes<?> bytes =
                Objects.requireNonNull(((ExcerptContext) tailer).wire()).bytes();
        bytes.readPosition(offset);
        try (DocumentContext document = tailer.readingDocument()) {
            long begin = bytes.readPosition();
            int length = document.isPresent() ? (int) Math.min(bytes.readRemaining(), endOfSegment - begin) : 0;
            if (records.capacity() < length) {
                records = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
            }
            bytes.read(records.array(), 0, length);
            reader.start(records, length);
            return begin;
        }
    }

    /** The index of the entry of that group which the record is; else one that no entry has. */
    private long indexOf(GroupLog group) {
        if (reader.type() != RecordType.ENTRY || reader.group() != group.number()) {
            return Long.MAX_VALUE;
        }
        reader.entry(head);
        return head.index();
    }

    /** What it read last. */
    @Nullable
    Path file() {
        return segment == null ? null : segment.path();
    }

    private void open(int wanted, long index) throws IOException {
        if (segment != null && segment.cycle() == wanted) {
            return;
        }
        close();
        IndexOutOfBoundsException compacted = new IndexOutOfBoundsException("entry " + index + " was compacted");
        segment = segments.get(wanted);
        if (segment == null) {
            throw compacted;
        }
        try {
            open(segment.path(), wanted);
        } catch (NoSuchFileException gone) { // since the reader was told of it
            compacted.initCause(gone);
            throw compacted;
        }
    }

    private void open(Path path, int cycle) throws IOException {
        try {
            tailer = tailer(path, cycle);
        } catch (RuntimeException unreadable) {
            plain = FileChannel.open(path, StandardOpenOption.READ);
        }
    }

    private ExcerptTailer tailer(Path path, int cycle) throws IOException {
        // Chronicle warns if a queue lacks the metadata that the log does not need.
        Jvm.setThreadLocalExceptionHandlers(null, ExceptionHandler.ignoresEverything(), null);
        SingleChronicleQueue opened = SegmentWriter.queue(LogDirectory.parent(path), Files.size(path))
                .readOnly(true)
                .build();
        queue = opened;
        ExcerptTailer documents = opened.createTailer();
        if (!documents.moveToCycle(cycle)) {
            throw new IllegalStateException("it has no documents");
        }
        return documents;
    }

    /** Closes the file it read last; it may read another. */
    @Override
    public void close() {
        if (segment != null) {
            Closeable.closeQuietly(queue, plain); // and the queue's tailer
            BackgroundResourceReleaser.releasePendingResources();
        }
        queue = null;
        tailer = null;
        plain = null;
        records = ByteBuffer.allocate(0);
        segment = null;
    }
}
