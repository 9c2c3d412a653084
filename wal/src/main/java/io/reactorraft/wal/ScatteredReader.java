package io.reactorraft.wal;

import io.reactorraft.proto.Entry;
import io.reactorraft.wal.internal.groups.EntryBudget;
import io.reactorraft.wal.internal.groups.EntryIndex;
import io.reactorraft.wal.internal.groups.GroupLog;
import io.reactorraft.wal.internal.groups.GroupView;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads entries that are interleaved with other groups' records, by seeking directly to an indexed record. Chronicle's reader returns whole
 * batches of records. With that reader, each of a hundred groups would read the whole log to find its entries. Used only on the reading
 * thread.
 */
final class ScatteredReader implements AutoCloseable {
    private final Map<Integer, Segment> segments;
    private final RecordReader reader = new RecordReader();
    private final EntryHead head = new EntryHead();
    private @Nullable Segment segment;
    private @Nullable FileChannel file;

    /** Creates a reader of the given segments, which are keyed by segment number. */
    ScatteredReader(Map<Integer, Segment> segments) {
        this.segments = segments;
    }

    void seed(long seed) {
        reader.seed(seed);
    }

    /** Adds the entries of the range to the result until it is full. {@code first} is the first index of the whole read. */
    void walk(GroupLog group, long first, GroupView.Stretch stretch, EntryBudget budget) throws IOException {
        reader.startAtRecord(open(EntryIndex.cycle(stretch.position())), EntryIndex.offset(stretch.position()));
        for (long next = first + budget.count(); next < stretch.end(); next = first + budget.count()) {
            if (!reader.next()) {
                throw new IOException(Objects.requireNonNull(segment).path() + " is damaged: entry " + next
                        + " of group " + group.groupId() + " cannot be read: " + reader.stop());
            }
            if (reader.type() == RecordType.ENTRY && reader.group() == group.number()) {
                reader.entry(head);
                if (head.index() == next && !budget.add(Entry.parseFrom(reader.payload()))) {
                    return;
                }
            }
        }
    }

    private FileChannel open(int cycle) throws IOException {
        if (file != null && segment != null && segment.cycle() == cycle) {
            return file;
        }
        close();
        segment = segments.get(cycle);
        try {
            if (segment == null) {
                throw new NoSuchFileException(SegmentName.of(cycle));
            }
            file = FileChannel.open(segment.path(), StandardOpenOption.READ);
            return file;
        } catch (NoSuchFileException gone) { // compaction may delete a segment at any time
            throw new IndexOutOfBoundsException("the log no longer has segment " + gone.getFile());
        }
    }

    /** Closes the current file. The reader can still be used afterwards. */
    @Override
    public void close() throws IOException {
        FileChannel open = file;
        file = null;
        if (open != null) {
            open.close();
        }
    }
}
