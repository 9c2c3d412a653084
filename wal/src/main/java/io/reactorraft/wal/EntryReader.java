package io.reactorraft.wal;

import io.reactorraft.proto.Entry;
import io.reactorraft.wal.internal.files.Directories;
import io.reactorraft.wal.internal.groups.EntryBudget;
import io.reactorraft.wal.internal.groups.EntryIndex;
import io.reactorraft.wal.internal.groups.GroupLog;
import io.reactorraft.wal.internal.groups.GroupView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads entries that are no longer cached. A tailer (Chronicle's reader) scans the documents (batches of records) from the nearest file
 * position in the {@link EntryIndex}.
 *
 * <p>The tailer is positioned by file offset, because Chronicle's own index and file header have no checksums. Chronicle fails if that
 * header is damaged, or if someone has put a copy of a segment into the directory. The file is then read without Chronicle.
 *
 * <p>{@link ScatteredReader} reads the entries that were written while the log had several groups. Used only on the reading thread.
 */
final class EntryReader implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EntryReader.class);
    private static final int ATTEMPTS = 3;
    private static final int MAX_COPIED = 16 << 20; // a larger length means damage, unless segments are huge
    private final Map<Integer, Segment> segments;
    private final RecordReader reader = new RecordReader();
    private final ScatteredReader scattered;
    private final EntryHead head = new EntryHead();
    private ByteBuffer records = ByteBuffer.allocate(0);
    private @Nullable Segment segment;
    private long offset; // the file offset of the next batch of records
    private @Nullable SingleChronicleQueue queue;
    private @Nullable ExcerptTailer tailer;

    /** The segment's file, opened directly if Chronicle cannot read it. */
    private @Nullable FileChannel plain;

    private final Set<Integer> warnedCycles = new HashSet<>();

    /** Creates a reader of the given segments, which are keyed by segment number. */
    EntryReader(Map<Integer, Segment> segments) {
        this.segments = segments;
        this.scattered = new ScatteredReader(segments);
    }

    /** Sets the log's checksum seed. Must be called before the first read. */
    void seed(long seed) {
        reader.seed(seed);
        scattered.seed(seed);
    }

    /** Reads the entries from {@code from} up to, but excluding, {@code to}. Stops at {@code maxBytes}, but reads at least one entry. */
    List<Entry> read(GroupLog group, long from, long to, long maxBytes) throws IOException {
        EntryBudget budget = new EntryBudget(maxBytes);
        for (long next = from; next < to; next = from + budget.count()) {
            GroupView.Stretch stretch = group.view().collect(next, to, budget);
            if (stretch != null && EntryIndex.isOfRecord(stretch.position())) {
                scattered.walk(group, from, stretch, budget);
            } else if (stretch != null) {
                walkAnyhow(group, from, stretch, budget);
            }
            if (from + budget.count() == next) {
                break; // the next entry would exceed maxBytes
            }
        }
        return budget.entries();
    }

    /** Reads a range through Chronicle, or else with plain reads. The second try may fail to close Chronicle's file, hence a third. */
    private void walkAnyhow(GroupLog group, long first, GroupView.Stretch stretch, EntryBudget budget)
            throws IOException {
        Throwable firstFailure = null;
        for (int attempt = 1; ; attempt++) {
            try {
                try {
                    open(stretch.position(), attempt > 1);
                    walk(group, first, stretch, budget);
                } finally {
                    LateFault.raise();
                }
                if (firstFailure != null) {
                    warn(firstFailure);
                }
                return;
            } catch (NoSuchFileException gone) { // compaction may delete a segment at any time
                throw new IndexOutOfBoundsException("the log no longer has segment " + gone.getFile());
            } catch (Exception | InternalError failed) { // Chronicle also throws undeclared checked exceptions
                if (attempt == ATTEMPTS) {
                    throw failed;
                }
                firstFailure = Objects.requireNonNullElse(firstFailure, failed);
            }
        }
    }

    private void warn(Throwable why) {
        Segment read = Objects.requireNonNull(segment);
        warnedCycles.retainAll(segments.keySet());
        if (warnedCycles.add(read.cycle())) {
            log.warn(
                    "{} is read without Chronicle. The entries that were read are intact. The first attempt failed: {}",
                    read.path(),
                    why.toString());
        }
    }

    private void walk(GroupLog group, long first, GroupView.Stretch stretch, EntryBudget budget) throws IOException {
        while (first + budget.count() < stretch.end()) {
            for (Entry entry : nextDocument(group, first + budget.count(), stretch.end())) {
                if (!budget.add(entry)) {
                    return;
                }
            }
        }
    }

    /**
     * Returns the entries of the next document (a batch of records), starting at {@code from}. An entry may overwrite earlier entries of
     * the same document.
     */
    private List<Entry> nextDocument(GroupLog group, long from, long end) throws IOException {
        Segment open = Objects.requireNonNull(segment);
        long begin = tailer == null ? 0 : copyDocument(tailer, open);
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
            offset = begin + reader.end(); // the length in the document header has no checksum, so it is not used
        } while (!reader.endsDocument() && offset < open.bytes()); // a partly written document ends with its segment
        return found;
    }

    /**
     * Copies the next document (a batch of records) to the heap, so that only this step touches mapped pages. Returns the file offset of
     * the copy.
     */
    private long copyDocument(ExcerptTailer documents, Segment open) throws IOException {
        Bytes<?> bytes =
                Objects.requireNonNull(((ExcerptContext) documents).wire()).bytes();
        bytes.readPosition(offset);
        try (DocumentContext document = documents.readingDocument()) {
            long begin = bytes.readPosition();
            int length = document.isPresent() ? (int) Math.min(bytes.readRemaining(), open.bytes() - begin) : 0;
            if (length > MAX_COPIED) {
                throw new IOException("a document of " + length + " bytes is not to be copied");
            }
            if (records.capacity() < length) {
                records = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
            }
            bytes.read(records.array(), 0, length);
            reader.start(records, length);
            return begin;
        }
    }

    /** Returns the index of the current record if it is an entry of the group, and otherwise {@code Long.MAX_VALUE}. */
    private long indexOf(GroupLog group) {
        if (reader.type() != RecordType.ENTRY || reader.group() != group.number()) {
            return Long.MAX_VALUE;
        }
        reader.entry(head);
        return head.index();
    }

    @Nullable
    Path file() {
        return segment == null ? null : segment.path();
    }

    private void open(long position, boolean withoutChronicle) throws IOException {
        int cycle = EntryIndex.cycle(position);
        offset = EntryIndex.offset(position);
        if (withoutChronicle || segment == null || segment.cycle() != cycle) {
            close();
            segment = segments.get(cycle);
            if (segment == null) {
                throw new NoSuchFileException(SegmentName.of(cycle));
            }
            plain = withoutChronicle ? FileChannel.open(segment.path(), StandardOpenOption.READ) : null;
            tailer = withoutChronicle ? null : tailer(segment.path(), cycle);
        }
        if (plain != null) {
            reader.start(plain, offset);
        }
    }

    private ExcerptTailer tailer(Path path, int cycle) throws IOException {
        // Suppress Chronicle's warning about missing queue metadata, which the log does not need.
        Jvm.setThreadLocalExceptionHandlers(null, ExceptionHandler.ignoresEverything(), null);
        queue = SegmentWriter.build(
                SegmentWriter.queue(Directories.parent(path), Files.size(path)).readOnly(true));
        ExcerptTailer documents = queue.createTailer();
        if (!documents.moveToCycle(cycle)) {
            throw new IllegalStateException("it has no documents");
        }
        return documents;
    }

    /** Closes the current file. The reader can still be used afterwards. */
    @Override
    public void close() {
        Closeable.closeQuietly(scattered);
        if (segment != null) {
            Closeable.closeQuietly(queue, plain); // also closes the queue's tailer
            BackgroundResourceReleaser.releasePendingResources();
        }
        queue = null;
        tailer = null;
        plain = null;
        records = ByteBuffer.allocate(0);
        segment = null;
    }
}
