package io.reactorraft.wal.internal.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore.Owner;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.wal.fixtures.BeforeSync;
import io.reactorraft.wal.internal.files.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A snapshot shares the disk with the log. */
class SnapshotRestTest {
    private static final Duration BUSY = Duration.ofMillis(3);

    @TempDir
    private Path directory;

    @Test
    void whatASnapshotTookOfTheDiskIsLeftToOthersBeforeMoreIsWritten() throws IOException {
        Owner owner = new Owner("c1", "n1", ByteString.copyFromUtf8("disk"));
        SnapshotMetadata metadata = SnapshotMetadata.newBuilder()
                .setGroupId("orders")
                .setIndex(5)
                .setSnapshotId("0123456789abcdef")
                .build();
        ByteBuffer mebibyte = ByteBuffer.allocate(1 << 20);
        Disk slow = new BeforeSync(SnapshotRestTest::keepBusy);
        SnapshotRoom room = new SnapshotRoom(directory, 0, slow, new InMemoryLogStore(new InMemoryDisk()));
        SnapshotWriter writer = new SnapshotWriter(room, owner, metadata, 1 << 20);

        writer.write(mebibyte);
        assertThat(writer.rest()).as("nothing has gone to the disk").isZero();
        for (int i = 0; i < 4; i++) {
            writer.write(mebibyte);
        }

        assertThat(writer.rest()).isGreaterThanOrEqualTo(BUSY);
        assertThat(writer.rest()).as("once").isZero();
        writer.close();
    }

    private static void keepBusy() {
        long begun = System.nanoTime();
        while (System.nanoTime() - begun < BUSY.toNanos()) {
            Thread.onSpinWait();
        }
    }
}
