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
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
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
    private final LogReader reader = new LogReader("reader", 1, () -> {});

    @AfterEach
    void close() {
        reader.end().block(Logs.SOON);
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
    void manyWaitingGroupsAreMovedOneByOne() throws IOException {
        openWithAWaitingGroup(Disk.REAL);
        List<String> waiting = IntStream.range(0, 8).mapToObj(i -> "g" + i).toList();
        List<Entry> ofEach = Logs.entries(1, 2, ENTRY);
        waiting.forEach(group -> Logs.append(store, group, ofEach));
        for (int round = 0; round < 3 * LogBudget.DEFAULT_SEGMENTS; round++) {
            writeASegment();
        }

        assertThat(Logs.segments(log())).hasSizeLessThanOrEqualTo(LogBudget.DEFAULT_SEGMENTS + 4);
        reopen();
        assertHasItsEntries(store);
        assertThat(waiting)
                .allSatisfy(group ->
                        assertThat(store.read(group, 1, 3, 0).block(Logs.SOON)).isEqualTo(ofEach));
    }

    @Test
    void anEntryThatIsTooLargeForSmallerSegmentsStaysWhereItIs() throws IOException {
        List<Entry> large = Logs.entries(1, 1, Logs.SMALL.maxPayloadBytes() + 1);
        store = Logs.open(log(), Logs.SMALL.withSegmentBytes(2 * Logs.SMALL.segmentBytes()));
        Logs.append(store, large);
        reopen();
        for (int round = 0; round < 2 * LogBudget.DEFAULT_SEGMENTS; round++) {
            writeASegment();
        }

        assertThat(Logs.segments(log())).hasSizeGreaterThan(LogBudget.DEFAULT_SEGMENTS + 4);
        assertThat(Logs.read(store, 1, 2)).isEqualTo(large);
    }

    /** Returns groups that each hold one entry in segment 0, which has no file. */
    private static GroupLogs holders(int count, long cacheBytes) {
        GroupLogs groups = new GroupLogs(cacheBytes);
        for (int i = 0; i < count; i++) {
            GroupLog group = groups.get("g" + i);
            groups.number(group);
            List<Entry> entries = Logs.entries(1, 1, ENTRY);
            group.append(entries.getFirst());
            group.view().append(entries, 0, 0);
        }
        return groups;
    }

    @Test
    void movesTakeAQuarterOfTheBudgetAndThenNoMoreThanNewEntries() {
        GroupLogs groups = holders(2, 10 * ENTRY);
        HeldEntries held = new HeldEntries(groups, reader, _ -> false, Logs.SMALL, 4L * (2 * ENTRY + 1_000));
        assertThat(held.next(0, 1, 2 * ENTRY)).as("room for only one").isNull();

        held.moved(Objects.requireNonNull(held.next(0, 1, Long.MAX_VALUE)));
        assertThat(held.next(0, 1, Long.MAX_VALUE)).isNull();

        held.wrote(ENTRY);
        assertThat(held.next(0, 1, Long.MAX_VALUE)).isNotNull();
    }

    @Test
    void entriesThatALeaderKeepsForAMemberAreNotMoved() {
        HeldEntries held = new HeldEntries(holders(1, 10 * ENTRY), reader, _ -> true, Logs.SMALL, Long.MAX_VALUE);
        assertThat(held.next(0, 1, Long.MAX_VALUE)).isNull();
    }

    @Test
    void entriesInAMissingSegmentAreNotMoved() {
        HeldEntries held = new HeldEntries(holders(1, 0), reader, _ -> false, Logs.SMALL, Long.MAX_VALUE);
        assertThat(held.next(0, 1, Long.MAX_VALUE)).isNull();
    }

    /** Recovery knows nothing of moves, like that of release 0.8. So only the order of the writes protects the entries. */
    @Test
    void aTornMoveLosesNoEntry() throws IOException {
        Path body = directory.resolve("body");
        Path whole = directory.resolve("whole");
        openWithAWaitingGroup(new Disk() {
            @Override
            public void sync(Step flush) throws IOException {
                if (Files.exists(body) && !Files.exists(whole)) {
                    Logs.copy(log(), whole);
                } else if (!Files.exists(body)
                        && hasAnUnsetHeader(Logs.segments(log()).getLast())) {
                    Logs.copy(log(), body);
                }
                flush.run();
            }
        });
        for (int round = 0; round < 2 * LogBudget.DEFAULT_SEGMENTS && !Files.exists(whole); round++) {
            writeASegment();
        }
        Logs.close(store);
        Path segment = body.relativize(Logs.segments(body).getLast());
        long[] before = Logs.recordOffsets(body.resolve(segment));
        long[] records = Logs.recordOffsets(whole.resolve(segment));
        assertThat(records).hasSize(before.length + 1 + HELD.size());
        long header = before[before.length - 1];
        long note = RepairNote.offsetAfter(records[records.length - 1]);
        long size = Files.size(body.resolve(segment));

        for (long end : Arrays.copyOfRange(records, before.length - 1, records.length)) {
            assertSurvivesLossOf(body, segment, end, size);
        }

        assertSurvivesLossOf(whole, segment, header, header + SegmentWriter.HEADER);
        assertSurvivesLossOf(whole, segment, note, size);
    }

    private void assertSurvivesLossOf(Path image, Path segment, long from, long to) throws IOException {
        Path torn = Logs.copy(image, directory.resolve(image.getFileName() + "-" + from));
        Logs.overwrite(torn.resolve(segment), from, new byte[(int) (to - from)]);
        for (int start = 0; start < 2; start++) {
            store = Logs.open(torn);
            assertHasItsEntries(store);
            compact(BUSY, store.view(BUSY).lastIndex());
            Logs.close(store);
        }
    }

    /** Whether a further record follows the header at which recovery stops. */
    private static boolean hasAnUnsetHeader(Path segment) throws IOException {
        long[] records = Logs.recordOffsets(segment);
        long next = records[records.length - 1] + SegmentWriter.HEADER;
        try (FileChannel channel = FileChannel.open(segment)) {
            ByteBuffer length = FileWindow.read(channel, next + RecordLayout.LENGTH, Integer.BYTES);
            return length != null && length.getInt(0) != 0;
        }
    }
}
