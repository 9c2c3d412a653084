package io.reactorraft.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.proto.Entry;
import io.reactorraft.spi.DiskFullException;
import io.reactorraft.wal.fixtures.FickleDisk;
import io.reactorraft.wal.internal.files.Disk;
import io.reactorraft.wal.internal.groups.GroupLog;
import io.reactorraft.wal.internal.groups.GroupLogs;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group waits for its leader's snapshot, with entries that it can neither apply nor discard, while another group writes. */
@Tag("slow")
class HeldEntriesTest {
    private static final String BUSY = "busy";
    private static final int ENTRY = 20_000;
    private static final int ENTRIES_A_SEGMENT = Logs.SMALL.segmentBytes() / ENTRY;
    private static final List<Entry> HELD = Logs.entries(4, 9, 9_000);

    @TempDir
    Path directory;

    private ChronicleLogStore store = new ChronicleLogStore();

    @AfterEach
    void close() {
        Logs.close(store);
    }

    private Path log() {
        return directory.resolve("log");
    }

    private void openWithAWaitingGroup(Disk disk) {
        store = Logs.open(log(), Logs.SMALL, disk);
        Logs.append(store, Logs.entries(1, 3, 10));
        store.append(Logs.GROUP, Logs.hardState(1, "n2", 3), HELD).block(Logs.SOON);
        compact(Logs.GROUP, 3);
    }

    private void compact(String group, long index) {
        store.mark(group, Logs.snapshot(group, index))
                .then(store.compact(group, index))
                .block(Logs.SOON);
    }

    /** The busy group writes almost a segment, and takes a snapshot. */
    private void writeASegment() {
        long last = store.view(BUSY).lastIndex();
        Logs.append(store, BUSY, Logs.entries(last + 1, last + ENTRIES_A_SEGMENT - 2, ENTRY));
        compact(BUSY, store.view(BUSY).lastIndex());
    }

    private static void assertHasItsEntries(ChronicleLogStore log) {
        assertThat(log.view(Logs.GROUP).lastIndex()).isEqualTo(9);
        assertThat(log.hardState(Logs.GROUP)).isEqualTo(Logs.hardState(1, "n2", 3));
        assertThat(Logs.read(log, 4, 10)).isEqualTo(HELD);
    }

    private void reopen() {
        Logs.close(store);
        store = Logs.open(log());
    }

    @Test
    void theLogStaysWithinItsBudget() throws IOException {
        openWithAWaitingGroup(Disk.REAL);
        for (int round = 0; round < 3 * LogBudget.DEFAULT_SEGMENTS; round++) {
            writeASegment();
            assertThat(Logs.segments(log())).hasSizeLessThanOrEqualTo(LogBudget.DEFAULT_SEGMENTS + 3);
            assertHasItsEntries(store);
        }
        reopen();
        assertHasItsEntries(store);

        Logs.append(store, Logs.entries(8, 10, 5));
        reopen();
        assertThat(Logs.read(store, 4, 8)).isEqualTo(HELD.subList(0, 4));
        assertThat(Logs.read(store, 8, 11)).isEqualTo(Logs.entries(8, 10, 5));
    }

    @Test
    void aDiskThatIsSmallerThanTheBudgetGetsItsRoomBack() throws IOException {
        FickleDisk disk = new FickleDisk();
        openWithAWaitingGroup(disk);
        writeASegment();
        writeASegment();
        Path oldest = Logs.segments(log()).getFirst();
        disk.fill();

        assertThatThrownBy(() -> IntStream.range(0, 5).forEach(_ -> writeASegment()))
                .isInstanceOf(DiskFullException.class);
        compact(BUSY, store.view(BUSY).lastIndex());
        Logs.close(store);

        assertThat(oldest).doesNotExist();
        reopen();
        assertHasItsEntries(store);
    }

    @Test
    void entriesAboveTheLimitAreNotMoved() {
        GroupLogs groups = new GroupLogs(2 * HeldEntries.MAX_BYTES);
        GroupLog group = groups.get(Logs.GROUP);
        groups.number(group);
        LogReader reader = new LogReader("reader", 1, () -> {});
        for (Entry entry : Logs.entries(1, HeldEntries.MAX_BYTES >> 20, 1 << 20)) {
            assertThat(new HeldEntries(groups, reader, _ -> false).in(0, 1, Long.MAX_VALUE))
                    .hasSize(group.last() > 0 ? 1 : 0);
            assertThat(new HeldEntries(groups, reader, _ -> true).in(0, 1, Long.MAX_VALUE))
                    .as("kept for a member")
                    .isEmpty();
            group.append(entry);
            group.view().append(List.of(entry), 0, 0);
        }
        assertThat(new HeldEntries(groups, reader, _ -> false).in(0, 1, Long.MAX_VALUE))
                .isEmpty();
        reader.end().block(Logs.SOON);
    }

    /** The power fails before the move is durable. Any record of it may be the first that is missing. */
    @Test
    void aTornMoveLosesNoEntry() throws IOException {
        Path image = directory.resolve("image");
        openWithAWaitingGroup(new Disk() {
            @Override
            public void sync(Step flush) throws IOException {
                if (!Files.exists(image)
                        && firstRecordOfMove(Logs.segments(log()).getLast()) >= 0) {
                    Logs.copy(log(), image);
                }
                flush.run();
            }
        });
        for (int round = 0; round < 2 * LogBudget.DEFAULT_SEGMENTS && !Files.exists(image); round++) {
            writeASegment();
        }
        Logs.close(store);
        Path segment = image.relativize(Logs.segments(image).getLast());
        long[] records = Logs.recordOffsets(image.resolve(segment));
        int first = firstRecordOfMove(image.resolve(segment));
        assertThat(records).hasSize(first + HELD.size() + 2);

        for (long end : Arrays.copyOfRange(records, first, records.length)) {
            Path torn = Logs.copy(image, directory.resolve("torn-" + end));
            Logs.overwrite(torn.resolve(segment), end, new byte[(int) (Files.size(torn.resolve(segment)) - end)]);
            for (int start = 0; start < 2; start++) {
                store = Logs.open(torn);
                assertHasItsEntries(store);
                compact(BUSY, store.view(BUSY).lastIndex());
                Logs.close(store);
            }
        }
    }

    /** Returns how many records of the segment precede its first move, or -1 if it has none. */
    private static int firstRecordOfMove(Path segment) throws IOException {
        try (FileChannel channel = FileChannel.open(segment)) {
            RecordReader reader = NewerSegment.reader(channel);
            for (int before = 0; reader.next(); before++) {
                if (reader.isUnfinished()) {
                    return before;
                }
            }
            return -1;
        }
    }
}
