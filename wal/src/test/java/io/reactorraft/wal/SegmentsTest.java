package io.reactorraft.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.proto.Entry;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many small segments: what rolls, what stays, and what goes. */
@Tag("slow")
class SegmentsTest {
    private static final int ENTRY = 10_000;

    @TempDir
    Path directory;

    private ChronicleLogStore store;

    @BeforeEach
    void open() {
        store = Logs.open(directory);
    }

    @AfterEach
    void close() {
        Logs.close(store);
    }

    @Test
    void aLogRollsOverManySegmentsAndIsReadAcrossThem() throws IOException {
        appendOneByOne(1, 200);

        assertThat(Logs.segments(directory)).hasSizeGreaterThan(8);
        assertThat(Logs.read(store, 1, 201)).isEqualTo(Logs.entries(1, 200, ENTRY));
        reopen();
        assertThat(Logs.read(store, 1, 201)).isEqualTo(Logs.entries(1, 200, ENTRY));
        assertThat(Logs.read(store, 77, 78)).isEqualTo(Logs.entries(77, 77, ENTRY));
    }

    @Test
    void oneAppendMayFillSeveralSegments() {
        Logs.append(store, Logs.entries(1, 150, ENTRY));

        reopen();
        assertThat(Logs.read(store, 1, 151)).isEqualTo(Logs.entries(1, 150, ENTRY));
    }

    @Test
    void theLargestEntryIsAQuarterOfASegmentAndALargerOneIsRefused() {
        int limit = Logs.SMALL.maxDocumentBytes();
        int room = limit - RecordLayout.PAYLOAD - 16;
        Entry largest = Logs.entry(2, room);
        Entry tooLarge = Logs.entry(3, limit);

        Logs.append(store, List.of(Logs.entry(1, 5), largest));
        assertThatThrownBy(() -> Logs.append(store, List.of(tooLarge)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("entry 3 of group orders has")
                .hasMessageContaining(limit + " at most");

        reopen();
        assertThat(Logs.read(store, 2, 3)).containsExactly(largest);
    }

    @Test
    void hardStateAndMarkOutliveTheSegmentsTheyWereWrittenIn() throws IOException {
        store.append(Logs.GROUP, Logs.hardState(7, "n2", 0), List.of()).block(Logs.SOON);
        appendOneByOne(1, 100);
        store.mark(Logs.GROUP, Logs.snapshot(Logs.GROUP, 90)).block(Logs.SOON);
        appendOneByOne(101, 200);
        Path first = Logs.segments(directory).get(0);

        store.compact(Logs.GROUP, 90).block(Logs.SOON);

        assertThat(first).doesNotExist();
        reopen();
        assertThat(store.hardState(Logs.GROUP)).isEqualTo(Logs.hardState(7, "n2", 0));
        assertThat(store.snapshotMark(Logs.GROUP)).isEqualTo(Logs.snapshot(Logs.GROUP, 90));
    }

    @Test
    void compactionRemovesWholeSegmentsAndKnowsTheTermBeforeTheFirst() throws IOException {
        appendOneByOne(1, 200);
        store.mark(Logs.GROUP, Logs.snapshot(Logs.GROUP, 150)).block(Logs.SOON);
        int before = Logs.segments(directory).size();

        store.compact(Logs.GROUP, 120).block(Logs.SOON);

        assertThat(Logs.segments(directory).size()).isLessThan(before - 3);
        long first = store.view(Logs.GROUP).firstIndex();
        assertThat(first).isBetween(90L, 121L);
        assertThatThrownBy(() -> Logs.read(store, first - 1, first + 1)).isInstanceOf(IndexOutOfBoundsException.class);
        reopen();
        assertThat(store.view(Logs.GROUP).firstIndex()).isEqualTo(first);
        assertThat(store.view(Logs.GROUP).term(first - 1)).isEqualTo(1);
        assertThat(Logs.read(store, first, 201)).isEqualTo(Logs.entries(first, 200, ENTRY));
    }

    @Test
    void writesGoOnWhileOldSegmentsWaitToBeDeleted() throws IOException {
        appendOneByOne(1, 100);
        store.mark(Logs.GROUP, Logs.snapshot(Logs.GROUP, 90)).block(Logs.SOON);
        Path old = SegmentName.with(SegmentName.OLD, Logs.segments(directory).get(0));
        CompletableFuture<Void> freed = new CompletableFuture<>();
        holdTheReadingThread(freed);

        try {
            store.compact(Logs.GROUP, 90).block(Logs.SOON);
            store.append(Logs.GROUP, Logs.hardState(7, "n2", 0), List.of()).block(Logs.SOON);
            assertThat(old).exists();
        } finally {
            freed.complete(null);
        }

        assertThat(Logs.read(store, 100, 101)).hasSize(1); // on the thread that deletes
        assertThat(old).doesNotExist();
    }

    /** The process was killed before it could delete the file. */
    @Test
    void anOldSegmentGoesAtTheNextStart() throws IOException {
        appendOneByOne(1, 10);
        Path segment = Logs.segments(directory).get(0);
        Path old = Files.copy(segment, segment.resolveSibling("19700101-00F.old"));

        reopen();

        assertThat(old).doesNotExist();
        assertThat(Logs.read(store, 1, 11)).isEqualTo(Logs.entries(1, 10, ENTRY));
    }

    @Test
    void aSegmentStaysWhileAnyGroupNeedsIt() throws IOException {
        Logs.append(store, "users", Logs.entries(1, 3, 10));
        appendOneByOne(1, 100);
        Logs.append(store, "users", Logs.entries(4, 4, 10));
        store.mark(Logs.GROUP, Logs.snapshot(Logs.GROUP, 100)).block(Logs.SOON);
        int before = Logs.segments(directory).size();

        store.compact(Logs.GROUP, 100).block(Logs.SOON);
        assertThat(Logs.segments(directory)).hasSize(before);

        store.mark("users", Logs.snapshot("users", 3)).block(Logs.SOON);
        store.compact("users", 3).block(Logs.SOON);
        assertThat(Logs.segments(directory).size()).isLessThan(before);
        reopen();
        assertThat(store.read("users", 4, 5, 0).block(Logs.SOON)).isEqualTo(Logs.entries(4, 4, 10));
        assertThat(store.view("users").term(3)).isEqualTo(1);
    }

    @Test
    void aGroupThatKeepsFilesForItselfAloneIsToldHowMuch() {
        Logs.append(store, "quiet", Logs.entries(1, 1, 10));
        appendOneByOne(1, 100);
        assertThat(store.heldBytes("quiet"))
                .as("the other group needs them, too")
                .isZero();

        store.mark(Logs.GROUP, Logs.snapshot(Logs.GROUP, 100)).block(Logs.SOON);
        store.compact(Logs.GROUP, 100).block(Logs.SOON);
        assertThat(store.heldBytes("quiet")).isGreaterThan(2L * Logs.SMALL.segmentBytes());
        assertThat(store.heldBytes(Logs.GROUP)).isZero();

        store.mark("quiet", Logs.snapshot("quiet", 1)).block(Logs.SOON);
        store.compact("quiet", 1).block(Logs.SOON);
        assertThat(store.heldBytes("quiet")).isZero();
    }

    @Test
    void anEntryThatReplacesACompactedSuffixIsFoundAgain() {
        appendOneByOne(1, 40);
        store.append(Logs.GROUP, Logs.UNCHANGED, Logs.entries(20, 120, ENTRY)).block(Logs.SOON);
        store.mark(Logs.GROUP, Logs.snapshot(Logs.GROUP, 60)).block(Logs.SOON);
        store.compact(Logs.GROUP, 60).block(Logs.SOON);
        long first = store.view(Logs.GROUP).firstIndex();

        reopen();

        assertThat(store.view(Logs.GROUP).firstIndex()).isEqualTo(first);
        assertThat(Logs.read(store, first, 121)).isEqualTo(Logs.entries(first, 120, ENTRY));
    }

    @Test
    void openingsThatWriteNothingLeaveNothingBehind() throws IOException {
        appendOneByOne(1, 5);
        reopen();
        List<Path> after = Logs.segments(directory);
        for (int i = 0; i < 5; i++) {
            reopen();
        }

        assertThat(Logs.segments(directory)).hasSameSizeAs(after);
        try (Stream<Path> queues = Files.list(directory.resolve("wal"))) {
            assertThat(queues).hasSize(2);
        }
        assertThat(Logs.read(store, 1, 6)).isEqualTo(Logs.entries(1, 5, ENTRY));
    }

    @Test
    void segmentsArePreparedBeforeTheyAreNeededAndNoneIsLeftBehind() throws IOException {
        assertThat(prepared()).as("the first one became a segment").isEmpty();

        appendOneByOne(1, 15);
        close();

        assertThat(prepared()).as("the second one was not needed").isEmpty();
        store = Logs.open(directory);
    }

    private List<Path> prepared() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(SegmentName.PREPARED))
                    .toList();
        }
    }

    @Test
    void aCopyOfFilesInUseIsALogThatWasKilled(@TempDir Path copy) throws IOException {
        appendOneByOne(1, 60);
        store.append(Logs.GROUP, Logs.hardState(3, "n1", 0), Logs.entries(50, 70, ENTRY))
                .block(Logs.SOON);

        Logs.copy(directory, copy);

        ChronicleLogStore restarted = Logs.open(copy);
        assertThat(Logs.read(restarted, 1, 71)).isEqualTo(Logs.entries(1, 70, ENTRY));
        assertThat(restarted.hardState(Logs.GROUP)).isEqualTo(Logs.hardState(3, "n1", 0));
        Logs.close(restarted);
    }

    /** Chronicle keeps numbers at the head of each file without a checksum, and reads the names of all files. */
    @Test
    void damagedNotesOfChronicleAndCopiesOfSegmentsKeepNobodyFromReading() throws IOException {
        appendOneByOne(1, 60);
        close();
        for (Path segment : Logs.segments(directory)) {
            Logs.overwrite(segment, 8, new byte[100]);
            Files.copy(segment, segment.resolveSibling("copy-of-" + segment.getFileName()));
        }

        store = Logs.open(directory);
        assertThat(Logs.read(store, 1, 61)).isEqualTo(Logs.entries(1, 60, ENTRY));
    }

    /** With its usual spacing, Chronicle would put another index of its own behind document 131,072. */
    @Test
    void aSegmentHoldsManySmallDocuments() throws IOException {
        close();
        WalConfig config = Logs.SMALL.withSegmentBytes(32 << 20).withSyncEntries(false);
        store = Logs.open(directory, config);
        long last = 131_200;
        for (long index = 1; index <= last; index++) {
            Logs.append(store, Logs.entries(index, index, 10));
        }
        assertThat(Logs.segments(directory)).hasSize(1);
        assertThat(Logs.read(store, last - 300, last + 1)).isEqualTo(Logs.entries(last - 300, last, 10));

        reopen();
        assertThat(Logs.read(store, last - 300, last + 1)).isEqualTo(Logs.entries(last - 300, last, 10));
    }

    @Test
    void segmentsOfAnotherSizeAreReadAllTheSame() {
        appendOneByOne(1, 60);
        close();

        store = Logs.open(directory, Logs.SMALL.withSegmentBytes(1 << 20));
        Logs.append(store, Logs.entries(61, 80, 100_000));

        reopen();
        assertThat(Logs.read(store, 61, 81)).isEqualTo(Logs.entries(61, 80, 100_000));
    }

    @Test
    void aMarkThatWouldFillTheHeadsOfSegmentsIsRefused() {
        SnapshotMetadata large = Logs.snapshot(Logs.GROUP, 5).toBuilder()
                .setSnapshotId("x".repeat(60_000))
                .build();
        for (String group : List.of("a", "b")) {
            store.mark(group, large).block(Logs.SOON);
        }

        assertThatThrownBy(() -> store.mark("c", large).block(Logs.SOON))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at the head of each segment");

        Logs.append(store, Logs.entries(1, 30, ENTRY));
        reopen();
        assertThat(store.snapshotMark("b")).isEqualTo(large);
        assertThat(Logs.read(store, 1, 31)).isEqualTo(Logs.entries(1, 30, ENTRY));
    }

    /** A million writes of 1 KiB, in small: as a node snapshots, keeps two, and lets go of what the older one covers. */
    @Test
    void theDiskThatALogTakesIsBoundedAndMeasured() throws IOException {
        close();
        WalConfig config = WalConfig.defaults().withSegmentBytes(1 << 20);
        AtomicLong size = new AtomicLong();
        store = new ChronicleLogStore(config);
        store.measure((metric, group, peer, value) -> {
            if (metric == Metric.LOG_BYTES) {
                size.set(value);
            }
        });
        store.open(directory.resolve("bounded"), "c1", "n1").block(Logs.SOON);
        int kept = 500;
        int apart = 1_500;
        int batch = 50;
        long needed = (2L * apart + kept + batch) * (1_024 + RecordLayout.OVERHEAD);
        long bound = config.maxDiskBytes(needed, 1_024);
        long highest = 0;
        for (long index = 1; index <= 12_000; index += batch) {
            Logs.append(store, Logs.entries(index, index + batch - 1, 1_024));
            long snapshot = index / apart * apart;
            if (snapshot > store.snapshotMark(Logs.GROUP).getIndex()) {
                store.mark(Logs.GROUP, Logs.snapshot(Logs.GROUP, snapshot)).block(Logs.SOON);
                store.compact(Logs.GROUP, snapshot - apart - kept).block(Logs.SOON);
            }
            highest = Math.max(highest, size.get());
            assertThat(highest).as("at entry %d", index).isLessThanOrEqualTo(bound);
        }
        Logs.read(store, 12_000, 12_001); // on the thread that deletes
        assertThat(Logs.diskUse(directory.resolve("bounded")))
                .as("what is measured is what is taken, but for the files beside segments")
                .isLessThanOrEqualTo(size.get() + (1 << 20));
        assertThat(highest).as("the bound is no fantasy").isGreaterThan(bound / 3);
        assertThat(store.view(Logs.GROUP).firstIndex()).isGreaterThan(7_500);
    }

    /** A read that is done before its subscriber comes tells it on the caller's thread, so this reads until one is not. */
    private void holdTheReadingThread(CompletableFuture<Void> until) {
        Thread test = Thread.currentThread();
        CompletableFuture<Boolean> held;
        do {
            CompletableFuture<Boolean> told = new CompletableFuture<>();
            store.read(Logs.GROUP, 1, 2, 0).subscribe(entries -> {
                boolean holds = !test.equals(Thread.currentThread());
                told.complete(holds);
                if (holds) {
                    until.join();
                }
            });
            held = told;
        } while (!held.join());
    }

    private void appendOneByOne(long first, long last) {
        for (long index = first; index <= last; index++) {
            Logs.append(store, Logs.entries(index, index, ENTRY));
        }
    }

    private void reopen() {
        close();
        store = Logs.open(directory);
    }
}
