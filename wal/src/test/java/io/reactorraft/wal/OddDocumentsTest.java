package io.reactorraft.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumingThat;

import com.sun.management.ThreadMXBean;
import io.reactorraft.proto.Entry;
import io.reactorraft.wal.fixtures.Warnings;
import io.reactorraft.wal.internal.files.Disk;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a start has read back can be read through Chronicle, though the header of its document says something else. */
class OddDocumentsTest {
    private static final WalConfig UNCACHED =
            WalConfig.defaults().withSegmentBytes(8 << 20).withCacheBytes(0);

    @TempDir
    Path directory;

    /** The power fails when the first pages of a batch have reached the disk. The start then gives back the room after them. */
    @ParameterizedTest
    @Tag("slow")
    @ValueSource(ints = {1, 2, 40, 500})
    void theWholeEntriesOfATornDocumentAreRead(int whole) throws IOException {
        ChronicleLogStore store = Logs.open(directory, UNCACHED);
        Logs.append(store, Logs.entries(1, 900, 1_000));
        Logs.close(store);
        Path segment = Logs.segments(directory).get(0);
        long[] records = Logs.recordOffsets(segment);
        long tear = records[records.length - 1 - 900 + whole] + 100;
        Logs.overwrite(segment, tear, new byte[(int) (Files.size(segment) - tear)]);
        Files.delete(directory.resolve(WalMark.FILE));

        for (int start = 0; start < 2; start++) {
            store = Logs.open(directory, UNCACHED);
            assertThat(store.view(Logs.GROUP).lastIndex()).isEqualTo(whole + start);
            Logs.append(store, Logs.entries(whole + start + 1, whole + start + 1, 1_000));
            assertThat(Logs.read(store, 1, whole + start + 2)).isEqualTo(Logs.entries(1, whole + start + 1, 1_000));
            Logs.close(store);
        }
    }

    /** No checksum covers a header. The start does not mind, as the last record of a document says that it is the last. */
    @ParameterizedTest
    @ValueSource(ints = {4, 1 << 10, 1 << 16, 1 << 24, 1 << 29})
    void aHeaderThatSaysTooMuchHidesNothingAfterIt(int more) throws IOException {
        ChronicleLogStore store = Logs.open(directory, UNCACHED);
        for (long index = 1; index <= 5; index++) {
            Logs.append(store, Logs.entries(index, index, 100));
        }
        Logs.close(store);
        Path segment = Logs.segments(directory).get(0);
        long[] records = Logs.recordOffsets(segment);
        long header = records[records.length - 4] - SegmentWriter.HEADER;
        ByteBuffer length = ByteBuffer.wrap(Logs.bytes(segment, header, 4)).order(ByteOrder.LITTLE_ENDIAN);
        Logs.overwrite(
                segment, header, length.putInt(0, length.getInt(0) + more).array());

        store = Logs.open(directory, UNCACHED);

        assertThat(Logs.read(store, 1, 6)).isEqualTo(Logs.entries(1, 5, 100));
        Logs.close(store);
    }

    @Test
    void aHeaderThatSaysFarTooMuchCostsNoMoreMemory() throws IOException {
        WalConfig large = UNCACHED.withSegmentBytes(32 << 20);
        ChronicleLogStore store = Logs.open(directory, large);
        for (long index = 1; index <= 20; index++) {
            Logs.append(store, Logs.entries(index, index, 1 << 20));
        }
        Logs.close(store);
        Path segment = Logs.segments(directory).get(0);
        long[] records = Logs.recordOffsets(segment);
        Logs.overwrite(segment, records[records.length - 20] - 1, (byte) 0x20);
        store = Logs.open(directory, large);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long[] all = threads.getAllThreadIds();
        long before = Arrays.stream(threads.getThreadAllocatedBytes(all)).sum();

        List<Entry> read = Logs.read(store, 2, 4);

        assertThat(Arrays.stream(threads.getThreadAllocatedBytes(all)).sum() - before)
                .isLessThan(16 << 20);
        assertThat(read).isEqualTo(Logs.entries(2, 3, 1 << 20));
        Logs.close(store);
    }

    /** Chronicle's head of a file is its first document. The start passes over it. */
    @Test
    @Tag("slow")
    void noFlippedByteOfChroniclesHeadHidesAnEntry() throws IOException {
        ChronicleLogStore store = Logs.open(directory, Logs.SMALL.withCacheBytes(0));
        for (long index = 1; index <= 8; index++) {
            Logs.append(store, Logs.entries(index, index, 40_000));
        }
        Path segment = Logs.segments(directory).get(0);
        assertThat(Logs.segments(directory)).as("the case").hasSize(2);
        int length = Logs.bytes(segment, 0, 1)[0] & 0xFF;
        for (int at = SegmentWriter.HEADER; at < SegmentWriter.HEADER + length; at++) {
            byte was = Logs.bytes(segment, at, 1)[0];
            for (int flipped : new int[] {0x01, 0x40, 0xFF}) {
                Logs.overwrite(segment, at, (byte) (was ^ flipped));
                Logs.read(store, 8, 9); // of the next segment, so that the first one is opened anew

                assertThat(Logs.read(store, 1, 3))
                        .as("byte %d ^ %d", at, flipped)
                        .isEqualTo(Logs.entries(1, 2, 40_000));
            }
            Logs.overwrite(segment, at, was);
        }
        Logs.close(store);
    }

    @Test
    void aSegmentThatIsReadWithoutChronicleIsNamedOnce() throws IOException {
        ChronicleLogStore store = Logs.open(directory, Logs.SMALL.withCacheBytes(0));
        for (long index = 1; index <= 8; index++) {
            Logs.append(store, Logs.entries(index, index, 40_000));
        }
        Path segment = Logs.segments(directory).get(0);
        Logs.overwrite(segment, SegmentWriter.HEADER, new byte[] {-1, -1, -1, -1, -1, -1, -1, -1});

        List<String> said = Warnings.of(EntryReader.class, () -> {
            assertThat(Logs.read(store, 1, 9)).hasSize(8);
            assertThat(Logs.read(store, 1, 9)).hasSize(8);
        });

        assertThat(said)
                .filteredOn(line -> line.startsWith(segment + " is read without Chronicle"))
                .hasSize(1);
        Logs.close(store);
    }

    @Test
    void aDocumentThatEndsWithItsFileIsRead() throws IOException {
        ChronicleLogStore store = Logs.open(directory, UNCACHED);
        Logs.append(store, Logs.entries(1, 1, 1_000));
        Path segment = Logs.segments(directory).get(0);
        long first = endOf(segment);
        Logs.append(store, Logs.entries(2, 2, 1_000));
        long overhead = endOf(segment) - first - 1_000;
        int filling = (int) (4 * Disk.PAGE - endOf(segment) - overhead);
        Logs.append(store, Logs.entries(3, 3, filling));
        Logs.close(store);

        store = Logs.open(directory, UNCACHED);

        assertThat(Files.size(segment)).as("the case").isEqualTo(endOf(segment));
        assertThat(Logs.read(store, 3, 4)).isEqualTo(Logs.entries(3, 3, filling));
        assertThat(Logs.read(store, 1, 3)).isEqualTo(Logs.entries(1, 2, 1_000));
        Path maps = Path.of("/proc/self/maps");
        assumingThat(
                Files.exists(maps),
                () -> assertThat(Files.readString(maps))
                        .as("it was read through Chronicle")
                        .contains(segment.toRealPath().toString()));
        Logs.close(store);
    }

    private static long endOf(Path segment) throws IOException {
        long[] records = Logs.recordOffsets(segment);
        return records[records.length - 1];
    }
}
