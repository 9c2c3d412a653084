package io.reactorraft.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.GroupState;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.testkit.SnapshotStoreContract;
import io.reactorraft.wal.internal.snapshots.SnapshotName;
import io.reactorraft.wal.internal.snapshots.SnapshotShelf;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FileSnapshotStoreTest extends SnapshotStoreContract {

    @Override
    protected SnapshotStore store() {
        return new FileSnapshotStore(SnapshotConfig.defaults().withChunkBytes(4 << 10));
    }

    @Override
    protected void damage(SnapshotStore store, SnapshotMetadata snapshot) {
        try {
            Path file = file(directory(), snapshot);
            long at = Files.size(file) - 10;
            Logs.overwrite(file, at, (byte) ~Logs.bytes(file, at, 1)[0]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    @Tag("slow")
    void theLargestBufferIsReadAfterARestart() {
        List<ByteString> content = List.of(ByteString.copyFrom(new byte[SnapshotStore.MAX_BUFFER_BYTES]));
        SnapshotStore store = open();

        SnapshotMetadata saved = save(store, snapshot(5), content);
        log().mark(GROUP, saved).block(SOON);

        assertThat(load(reopen(), saved).equals(content)).isTrue();
    }

    @Test
    void metadataThatCouldNotBeReadIsNotWritten() {
        SnapshotMetadata large = snapshot(5).toBuilder()
                .setGroup(GroupState.newBuilder().addDataIds(ByteString.copyFrom(new byte[64 << 20])))
                .build();

        assertThatThrownBy(() -> save(open(), large, List.of())).hasMessageContainingAll("metadata", "limit");
    }

    static Path file(Path directory, SnapshotMetadata snapshot) {
        return directory.resolve(SnapshotShelf.DIRECTORY).resolve(SnapshotName.of(snapshot));
    }
}
