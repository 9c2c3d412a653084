package io.reactorraft.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.reactorraft.spi.DiskFullException;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.wal.fixtures.FickleDisk;
import io.reactorraft.wal.internal.files.Disk;
import io.reactorraft.wal.internal.groups.GroupLogs;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;

/** What the deletion of a group and its rejoin do to segments, numbers and the format. */
class DeletedGroupsOnDiskTest {
    private static final String RETIRED = "tenant-7";
    private static final int ENTRY = 20_000;

    @TempDir
    Path directory;

    private ChronicleLogStore store = new ChronicleLogStore();

    @AfterEach
    void close() {
        Logs.close(store);
    }

    @Test
    void theSegmentsThatStayedForTheGroupGoAndItsIdOutlivesThem() throws IOException {
        store = Logs.open(directory);
        Logs.append(store, RETIRED, Logs.entries(1, 1, 10));
        writeAndCompact(1, 60);
        assertThat(Logs.segments(directory)).hasSizeGreaterThan(4);

        store.delete(RETIRED).block(Logs.SOON);
        assertThat(Logs.segments(directory)).hasSize(1);

        writeAndCompact(61, 90); // the record of the deletion goes, too
        reopen();
        assertThat(store.groups()).containsExactly(Logs.GROUP);
        assertThat(store.view(Logs.GROUP).lastIndex()).isEqualTo(90);
        assertThatThrownBy(() -> store.view(RETIRED)).isInstanceOf(StartRefusedException.class);
    }

    @Test
    void aNewGroupTakesThePlaceAndTheNumberAndNothingElse() {
        store = Logs.open(directory, Logs.SMALL.withCacheBytes(0));
        Flux.range(1, GroupLogs.MAX_GROUPS)
                .flatMap(group -> store.append("g" + group, Logs.hardState(4, "n2", 0), Logs.entries(1, 3, 1)))
                .blockLast(Logs.SOON);
        assertThatThrownBy(() -> store.view(Logs.GROUP)).hasMessageContaining("delete a group");

        store.delete("g7").block(Logs.SOON);
        Logs.append(store, Logs.entries(1, 2, 50));

        assertThat(Logs.read(store, 1, 3)).isEqualTo(Logs.entries(1, 2, 50));
        reopen();
        assertThat(Logs.read(store, 1, 3)).isEqualTo(Logs.entries(1, 2, 50));
        assertThat(store.view(Logs.GROUP).lastIndex()).isEqualTo(2);
        assertThat(store.hardState(Logs.GROUP)).isEqualTo(Logs.UNCHANGED);
        assertThat(store.read("g8", 1, 4, 0).block(Logs.SOON)).isEqualTo(Logs.entries(1, 3, 1));
    }

    @Test
    void aCrashAtAnyStepLeavesTheGroupWholeOrDeleted(@TempDir Path copies) throws IOException {
        List<Path> crashes = new ArrayList<>();
        AtomicBoolean isDeleting = new AtomicBoolean();
        store = Logs.open(directory, Logs.SMALL, new Disk() {
            @Override
            public void sync(Step flush) throws IOException {
                if (isDeleting.get()) {
                    crashes.add(Logs.copy(directory, copies.resolve("crash" + crashes.size())));
                }
                flush.run();
            }
        });
        Logs.append(store, RETIRED, Logs.entries(1, 3, 10));
        writeAndCompact(1, 14);
        crashes.add(Logs.copy(directory, copies.resolve("before")));
        isDeleting.set(true);
        store.delete(RETIRED).block(Logs.SOON);
        isDeleting.set(false);

        List<Boolean> deleted = new ArrayList<>();
        for (Path crash : crashes) {
            GroupLogs found = Logs.recover(crash);
            deleted.add(found.deleted().contains(RETIRED));
            assertThat(Logs.lastIndex(found)).isEqualTo(14);
            if (!found.deleted().contains(RETIRED)) {
                assertThat(found.get(RETIRED).view().firstIndex()).isEqualTo(1);
                assertThat(found.get(RETIRED).view().lastIndex()).isEqualTo(3);
            }
        }
        assertThat(deleted).startsWith(false).endsWith(true).isSorted();
    }

    @Test
    void aDeletionIsTheWayOutOfAFullDisk() throws IOException {
        FickleDisk disk = new FickleDisk();
        store = Logs.open(directory, Logs.SMALL, disk);
        Logs.append(store, RETIRED, Logs.entries(1, 5, 20_000)); // too large to move
        writeAndCompact(1, 40);
        disk.fill();
        assertThatThrownBy(() -> writeAndCompact(41, 100)).isInstanceOf(DiskFullException.class);
        int before = Logs.segments(directory).size();

        store.delete(RETIRED).block(Logs.SOON);

        assertThat(Logs.segments(directory)).hasSizeLessThan(before);
        reopen();
        assertThat(store.groups()).containsExactly(Logs.GROUP);
    }

    @Test
    void smallSegmentsRememberTheNewestIdsThatFitIntoASixteenth() {
        store = Logs.open(directory);
        List<String> ids = Flux.range(0, 70)
                .map(number -> number + "-".repeat(250))
                .delayUntil(id -> store.append(id, Logs.hardState(1, "n1", 0), List.of()))
                .delayUntil(store::delete)
                .collectList()
                .block(Logs.SOON);

        reopen();

        assertThat(store.view(Objects.requireNonNull(ids).get(0)).lastIndex()).isZero();
        assertThatThrownBy(() -> store.view(ids.get(20))).isInstanceOf(StartRefusedException.class);
    }

    @Test
    void aGroupWithDataCannotRejoin() throws IOException {
        store = Logs.open(directory);
        writeAndCompact(1, 2);

        assertThatThrownBy(() -> store.rejoin(Logs.GROUP).block(Logs.SOON)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void theDataIdOfARejoinOutlivesItsRecordAndHoldsNoSegment() throws IOException {
        store = Logs.open(directory);
        store.rejoin(RETIRED).block(Logs.SOON);
        ByteString own = store.rejoinedAs(RETIRED);
        Logs.close(store);
        assertThat(inspectedRejoins()).isEqualTo(1);

        store = Logs.open(directory);
        writeAndCompact(1, 60);
        Logs.close(store);

        assertThat(inspectedRejoins()).isZero();
        store = Logs.open(directory);
        assertThat(store.rejoinedAs(RETIRED)).isEqualTo(own);
    }

    @Test
    void aCrashAtAnyStepOfARejoinLeavesTheGroupDeletedOrWithItsNewDataId(@TempDir Path copies) throws IOException {
        List<Path> crashes = new ArrayList<>();
        AtomicBoolean isRejoining = new AtomicBoolean();
        store = Logs.open(directory, Logs.SMALL, new Disk() {
            @Override
            public void sync(Step flush) throws IOException {
                if (isRejoining.get()) {
                    crashes.add(Logs.copy(directory, copies.resolve("crash" + crashes.size())));
                }
                flush.run();
            }
        });
        Logs.append(store, RETIRED, Logs.entries(1, 3, 10));
        store.delete(RETIRED).block(Logs.SOON);
        writeAndCompact(1, 3);
        crashes.add(Logs.copy(directory, copies.resolve("before")));
        isRejoining.set(true);
        store.rejoin(RETIRED).block(Logs.SOON);
        isRejoining.set(false);
        ByteString own = store.rejoinedAs(RETIRED);

        List<Boolean> rejoined = new ArrayList<>();
        for (Path crash : crashes) {
            Logs.close(store);
            store = Logs.open(crash);
            rejoined.add(store.groups().contains(RETIRED));
            if (store.groups().contains(RETIRED)) {
                assertThat(store.rejoinedAs(RETIRED)).isEqualTo(own);
            } else {
                assertThatThrownBy(() -> store.view(RETIRED)).isInstanceOf(StartRefusedException.class);
            }
            store.rejoin(RETIRED).block(Logs.SOON);
            assertThat(store.rejoinedAs(RETIRED).size()).isEqualTo(16);
            assertThat(store.view(RETIRED).lastIndex()).isZero();
            assertThat(store.view(Logs.GROUP).lastIndex()).isEqualTo(3);
        }
        assertThat(rejoined).startsWith(false).endsWith(true).isSorted();
    }

    @Test
    void aFullDiskRefusesARejoin() throws IOException {
        FickleDisk disk = new FickleDisk();
        store = Logs.open(directory, Logs.SMALL, disk);
        disk.fill();
        assertThatThrownBy(() -> writeAndCompact(1, 100)).isInstanceOf(DiskFullException.class);

        List<String> rejoined = new ArrayList<>(List.of(Logs.GROUP));
        assertThatThrownBy(() -> {
                    for (int shard = 0; shard < 1_000; shard++) {
                        store.rejoin("shard-" + shard).block(Logs.SOON);
                        rejoined.add("shard-" + shard);
                    }
                })
                .isInstanceOf(DiskFullException.class);

        assertThat(store.groups()).containsExactlyInAnyOrderElementsOf(rejoined);
        assertThat(formats()).containsOnly(RecordLayout.FORMAT_VERSION);
    }

    @Test
    void aRejoinNeedsAPlaceAmongTheGroups() {
        store = Logs.open(directory);
        Flux.range(1, GroupLogs.MAX_GROUPS)
                .map(group -> store.view("g" + group))
                .blockLast(Logs.SOON);

        assertThatThrownBy(() -> store.rejoin(RETIRED).block(Logs.SOON)).hasMessageContaining("one too many");

        store.delete("g7").then(store.rejoin(RETIRED)).block(Logs.SOON);
        assertThat(store.groups()).containsExactly(RETIRED);
    }

    private long inspectedRejoins() throws IOException {
        LogInspection found = LogInspection.of(directory);
        assertThat(found.damage()).isNull();
        assertThat(found.groups()).extracting(LogInspection.GroupReport::id).contains(RETIRED);
        return found.segments().stream()
                .mapToLong(segment -> segment.records().getOrDefault("group_rejoined", 0L))
                .sum();
    }

    private void writeAndCompact(long first, long last) {
        for (long index = first; index <= last; index++) {
            Logs.append(store, Logs.entries(index, index, ENTRY));
        }
        store.mark(Logs.GROUP, Logs.snapshot(Logs.GROUP, last))
                .then(store.compact(Logs.GROUP, last))
                .block(Logs.SOON);
    }

    private void reopen() {
        Logs.close(store);
        store = Logs.open(directory);
    }

    private List<Integer> formats() throws IOException {
        List<Integer> formats = new ArrayList<>();
        for (Path file : Logs.segments(directory)) {
            try (FileChannel channel = FileChannel.open(file)) {
                RecordReader reader = new RecordReader();
                reader.start(channel);
                SegmentHead head = Objects.requireNonNull(SegmentHead.read(new Segment(1, file), reader));
                formats.add(head.start().getFormatVersion());
            }
        }
        return formats;
    }
}
