package io.reactorraft.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.proto.Entry;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.DiskFullException;
import io.reactorraft.spi.LogStore.Holder;
import io.reactorraft.wal.fixtures.FickleDisk;
import io.reactorraft.wal.internal.files.Disk;
import io.reactorraft.wal.internal.groups.HolderWatch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** One budget of disk and memory for all groups of a log. The tests do for the groups what their nodes would do. */
class LogBudgetTest {
    private static final WalConfig CONFIG = Logs.SMALL.withSyncEntries(false);
    private static final int SEGMENT = CONFIG.segmentBytes();
    private static final int ENTRY = 20_000;
    private static final int ENTRIES_A_SEGMENT = SEGMENT / ENTRY;
    private static final int TOO_MANY_TO_MOVE = ENTRIES_A_SEGMENT / 2;

    @TempDir
    Path directory;

    private final AtomicLong nanos = new AtomicLong();
    private ChronicleLogStore store = new ChronicleLogStore();
    private int snapshots;

    @AfterEach
    void close() {
        Logs.close(store);
    }

    @Test
    void quietGroupsAreToldWhatTheyHoldAlsoIfTheyAreTheMajority() {
        open(CONFIG);
        write(List.of("settings", "users"), 1, 10);
        write(List.of(Logs.GROUP), 5 * ENTRIES_A_SEGMENT, ENTRY);

        snapshot(Logs.GROUP, 0).block(Logs.SOON);

        assertThat(store.heldBytes("settings")).isGreaterThanOrEqualTo(4L * SEGMENT);
        assertThat(store.heldBytes("users")).isGreaterThanOrEqualTo(4L * SEGMENT);
        assertThat(store.heldBytes(Logs.GROUP)).isZero();
    }

    @Test
    @Tag("slow")
    void equallySlowGroupsKeepTheLogWithinItsBudgetWithFewSnapshots() throws IOException {
        open(CONFIG);
        List<String> groups = groups(50);

        for (int round = 0; round < 40; round++) { // a segment each
            write(groups, 1, SEGMENT / 52);
            obey(groups);
            assertThat(Logs.segments(directory)).hasSizeLessThan(LogBudget.DEFAULT_SEGMENTS);
        }

        assertThat(snapshots).isBetween(3 * 50, 5 * 50);
    }

    @Test
    void manySmallAppendsCountForTheirIndexInMemory() {
        open(CONFIG);
        List<String> groups = groups(100);

        write(groups, 80, 10); // two segments, and a waypoint for each entry

        assertThat(store.indexToCompact(groups.get(0))).isPositive();
    }

    @Test
    void oneGroupAloneIsNeverAsked() {
        open(CONFIG);

        write(List.of(Logs.GROUP), 18 * ENTRIES_A_SEGMENT, ENTRY);

        assertThat(store.indexToCompact(Logs.GROUP)).isZero();
        assertThat(store.heldBytes(Logs.GROUP)).isZero();
    }

    @Test
    void largeStatesAreNotSavedMoreOftenThanTheLogIsWorth() {
        open(CONFIG);
        List<String> groups = groups(2);
        write(groups, 1, 10);
        groups.forEach(group -> snapshot(group, 6L * SEGMENT).block(Logs.SOON));

        write(groups, 7 * ENTRIES_A_SEGMENT, ENTRY);
        assertThat(store.indexToCompact(groups.get(0))).isZero();

        write(groups, 3 * ENTRIES_A_SEGMENT, ENTRY);
        assertThat(store.indexToCompact(groups.get(0))).isPositive();
    }

    @Test
    void aGroupThatCannotLetGoCostsTheOthersNoFurtherSnapshots() {
        open(CONFIG);
        write(List.of("retired"), TOO_MANY_TO_MOVE, ENTRY);
        for (int round = 0; round < 30; round++) {
            write(List.of(Logs.GROUP), ENTRIES_A_SEGMENT, ENTRY);
            obey(List.of(Logs.GROUP));
        }

        assertThat(snapshots).isBetween(2, 4);
    }

    @Test
    void neitherReplacedEntriesNorARestartMakeAGroupHoldTheLog() throws IOException {
        open(CONFIG);
        write(List.of("quiet"), 9, 10);
        write(List.of(Logs.GROUP), 2 * ENTRIES_A_SEGMENT, ENTRY);
        Logs.append(store, "quiet", Logs.entries(3, 3, 20));
        write(List.of(Logs.GROUP), 2 * ENTRIES_A_SEGMENT, ENTRY);
        snapshot("quiet", 0).then(snapshot(Logs.GROUP, 0)).block(Logs.SOON);
        assertThat(Logs.segments(directory)).hasSize(1);

        open(CONFIG);
        write(List.of(Logs.GROUP), 2 * ENTRIES_A_SEGMENT, ENTRY);
        snapshot(Logs.GROUP, 0).block(Logs.SOON);

        assertThat(Logs.segments(directory)).hasSize(1);
        assertThat(store.view("quiet").lastIndex()).isEqualTo(3);
    }

    /** Whether the last entries of a segment are in one batch with its end differs from run to run. */
    @RepeatedTest(10)
    @Tag("slow")
    void aDiskThatIsSmallerThanTheBudgetAsksForSnapshotsWhenItIsFull() throws IOException {
        FickleDisk disk = new FickleDisk();
        open(CONFIG, LogBudget.of(CONFIG), disk);
        List<String> groups = groups(3);
        disk.fillAfter(4);
        assertThatThrownBy(() -> write(groups, 100, ENTRY)).isInstanceOf(DiskFullException.class);

        obey(groups);

        assertThat(Logs.segments(directory)).hasSize(1);
    }

    @Test
    void aBudgetOfFewSegmentsIsRefused() {
        assertThatThrownBy(
                        () -> new ChronicleLogStore(CONFIG, LogBudget.of(CONFIG).withDiskBytes(7L * SEGMENT)))
                .hasMessageContaining("diskBytes must hold 8 segments");
    }

    @Test
    void allCachesShareOneBudgetAndTheOldestEntriesGo() {
        WalConfig config = CONFIG.withCacheBytes(200_000);
        open(config, LogBudget.of(config).withCacheBytes(400_000), Disk.REAL);
        List<String> groups = groups(12);

        for (String group : groups) { // nothing is evicted, as with a member that is down
            for (int entry = 0; entry < 15; entry++) {
                write(List.of(group), 1, 10_000);
                assertThat(groups.stream().mapToLong(this::cached).sum() * 10_000)
                        .isLessThanOrEqualTo(400_000);
            }
            assertThat(cached(group)).isEqualTo(15);
        }

        assertThat(cached(groups.get(0))).isZero();
        assertThat(store.read(groups.get(0), 1, 16, 0).block(Logs.SOON)).isEqualTo(Logs.entries(1, 15, 10_000));
    }

    @Test
    void entriesBetweenThoseOfOtherGroupsAreReadBack() {
        open(CONFIG.withCacheBytes(0));
        Random random = new Random(7);
        List<List<Entry>> logs = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        List<Mono<Void>> appends = new ArrayList<>();
        for (int step = 0; step < 600; step++) {
            int group = step < 20 ? 0 : random.nextInt(3); // the log has one group at first
            List<Entry> log = logs.get(group);
            log.subList(Math.max(0, log.size() - (random.nextInt(5) == 0 ? 4 : 0)), log.size())
                    .clear();
            List<Entry> next = Logs.entries(log.size() + 1, log.size() + 1 + random.nextInt(9), random.nextInt(500));
            log.addAll(next);
            appends.add(store.append("g" + group, Logs.UNCHANGED, next));
        }
        Flux.merge(Flux.fromIterable(appends), 50).blockLast(Logs.SOON);

        for (int restarts = 0; restarts < 2; restarts++) {
            for (int read = 0; read < 90; read++) {
                List<Entry> log = logs.get(read % 3);
                int from = read < 3 ? 0 : random.nextInt(log.size());
                assertThat(store.read("g" + read % 3, from + 1, log.size() + 1, 0)
                                .block(Logs.SOON))
                        .isEqualTo(log.subList(from, log.size()));
            }
            open(CONFIG);
        }
    }

    @Test
    void aGroupWithoutANodeIsNamedSoonIfTheLogGrows() {
        open(CONFIG);
        store.attach(Logs.GROUP);
        Disposable node = store.attach("retired");
        write(List.of("retired"), 1, 10);
        assertThat(holdersAfter(Duration.ofHours(1))).isEmpty();

        node.dispose();
        assertThat(holdersAfter(Duration.ofSeconds(1))).isEmpty();
        write(List.of(Logs.GROUP), 5 * ENTRIES_A_SEGMENT, ENTRY);
        assertThat(holdersAfter(Duration.ofSeconds(9))).isEmpty();
        assertThat(holdersAfter(Duration.ofSeconds(1))).containsExactly("retired without a node");

        store.delete("retired").block(Logs.SOON);
        assertThat(holdersAfter(Duration.ofSeconds(1))).isEmpty();
    }

    @Test
    void groupsThatStartALittleLaterAreNotNamed() {
        open(CONFIG);
        write(List.of("late", "retired"), 3 * ENTRIES_A_SEGMENT, ENTRY);
        open(CONFIG);

        assertThat(holdersAfter(Duration.ofSeconds(1))).isEmpty();
        assertThat(holdersAfter(Duration.ofSeconds(59))).isEmpty();
        store.attach("late");
        assertThat(holdersAfter(Duration.ofSeconds(1))).containsExactly("retired without a node");
    }

    @Test
    void aNodeThatTakesNoSnapshotIsNamedOnceTheBudgetIsExceeded() {
        open(CONFIG);
        store.attach(Logs.GROUP);
        store.attach("halted");
        write(List.of("halted"), TOO_MANY_TO_MOVE, ENTRY);
        write(List.of(Logs.GROUP), 18 * ENTRIES_A_SEGMENT, ENTRY);
        obey(List.of(Logs.GROUP));

        assertThat(holdersAfter(Duration.ofSeconds(1))).isEmpty();
        assertThat(holdersAfter(HolderWatch.TIMEOUT)).containsExactly("halted with a node");
    }

    @Test
    void aGroupThatKeepsEntriesForAMemberLearnsTheirCostAndIsNotNamed() {
        open(CONFIG);
        store.attach(Logs.GROUP);
        store.attach("quiet");
        Disposable kept = store.keepForMember("quiet");
        write(List.of("quiet"), TOO_MANY_TO_MOVE, ENTRY);
        write(List.of(Logs.GROUP), 18 * ENTRIES_A_SEGMENT, ENTRY);
        obey(List.of(Logs.GROUP));

        assertThat(store.kept("quiet").bytes())
                .isGreaterThan(store.kept("quiet").budgetBytes());
        assertThat(holdersAfter(Duration.ofSeconds(1))).isEmpty();
        assertThat(holdersAfter(HolderWatch.TIMEOUT)).isEmpty();

        kept.dispose();
        assertThat(holdersAfter(Duration.ofSeconds(1))).isEmpty();
        assertThat(holdersAfter(HolderWatch.TIMEOUT)).containsExactly("quiet with a node");
    }

    @Test
    void theIndexOfAHeldLogMayTakeAQuarterOfTheHeapOrWhatTheBudgetAllows() {
        long gib = 1L << 30;
        long ofBudget = gib / Retention.WAYPOINT_BYTES;

        assertThat(Retention.fillsMemory(8 * ofBudget, gib, gib)).isFalse();
        assertThat(Retention.fillsMemory(8 * ofBudget + 1, gib, gib)).isTrue();
        assertThat(Retention.fillsMemory(ofBudget, gib, 1)).isFalse();
    }

    private void open(WalConfig config) {
        open(config, LogBudget.of(config), Disk.REAL);
    }

    private void open(WalConfig config, LogBudget budget, Disk disk) {
        Logs.close(store);
        store = new ChronicleLogStore(config, budget, disk, false, nanos::get);
        store.open(directory, "c1", "n1").block(Logs.SOON);
    }

    private static List<String> groups(int count) {
        return IntStream.range(0, count).mapToObj(number -> "g" + number).toList();
    }

    /** In each round, each group appends one entry. */
    private void write(List<String> groups, int rounds, int bytes) {
        for (int round = 0; round < rounds; round++) {
            Flux.fromIterable(groups)
                    .flatMapDelayError(
                            group -> store.append(group, Logs.UNCHANGED, List.of(Logs.entry(last(group) + 1, bytes))),
                            groups.size(),
                            1)
                    .onErrorMap(error -> Exceptions.unwrapMultiple(error).get(0))
                    .blockLast(Logs.SOON);
        }
    }

    /** The groups that the log asks take a snapshot. */
    private void obey(List<String> groups) {
        List<String> asked =
                groups.stream().filter(group -> store.indexToCompact(group) > 0).toList();
        snapshots += asked.size();
        Flux.fromIterable(asked)
                .flatMap(group -> store.mark(group, Logs.snapshot(group, last(group)))
                        .then(store.compact(group, store.indexToCompact(group))))
                .blockLast(Logs.SOON);
    }

    private Mono<Void> snapshot(String group, long bytes) {
        SnapshotMetadata snapshot = Logs.snapshot(group, last(group)).toBuilder()
                .setSizeBytes(bytes)
                .build();
        return store.mark(group, snapshot).then(store.compact(group, last(group)));
    }

    private long last(String group) {
        return store.view(group).lastIndex();
    }

    private long cached(String group) {
        return IntStream.rangeClosed(1, (int) last(group))
                .filter(index -> store.view(group).entries(index, index + 1, 0) != null)
                .count();
    }

    private List<String> holdersAfter(Duration time) {
        nanos.addAndGet(time.toNanos());
        return store.holders().stream().map(LogBudgetTest::describe).toList();
    }

    private static String describe(Holder holder) {
        return holder.groupId() + (holder.hasNode() ? " with a node" : " without a node");
    }
}
