package io.reactorraft.ondisk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.reactorraft.internal.state.Note;
import io.reactorraft.internal.state.StoreFolder;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.StartRefusedException.Kind;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The stored format of a note, and the name of a store's directory. */
class NoteTest {
    private static final Path STORE = Path.of("store");
    private static final Note NOTE = Note.of(
            ByteString.copyFromUtf8("disk"),
            SnapshotMetadata.newBuilder()
                    .setGroupId("g")
                    .setIndex(7)
                    .setTerm(2)
                    .setThinFormat(1)
                    .build(),
            List.of(ByteBuffer.wrap(new byte[] {1, 2})),
            9);
    private static final String FORMAT_1 =
            "52524e54" + "00000001" + "0a046469736b" + "12090a0167100718024801" + "1a020102" + "2009";

    private static ByteBuffer withChecksum(String hex) {
        byte[] bytes = HexFormat.of().parseHex(hex);
        CRC32C sum = new CRC32C();
        sum.update(bytes);
        return ByteBuffer.allocate(bytes.length + Integer.BYTES)
                .put(bytes)
                .putInt((int) sum.getValue())
                .flip();
    }

    private static void assertRefused(ByteBuffer bytes, Kind kind) {
        assertThatThrownBy(() -> Note.decode(bytes, STORE))
                .isInstanceOfSatisfying(
                        StartRefusedException.class,
                        refused -> assertThat(refused.kind()).isEqualTo(kind));
    }

    @Test
    void formatOneIsWrittenAndRead() {
        assertThat(NOTE.encode()).isEqualTo(withChecksum(FORMAT_1));
        assertThat(Note.decode(withChecksum(FORMAT_1), STORE)).isEqualTo(NOTE);
    }

    @Test
    void everyFlippedBitAndEveryCutIsNoticed() {
        byte[] whole = NOTE.encode().array();
        for (int bit = 0; bit < whole.length * Byte.SIZE; bit++) {
            byte[] flipped = whole.clone();
            flipped[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            assertRefused(ByteBuffer.wrap(flipped), Kind.DAMAGED);
            assertRefused(ByteBuffer.wrap(whole, 0, bit / Byte.SIZE), Kind.DAMAGED);
        }
    }

    @Test
    void aLaterFormatIsRefusedAsSuch() {
        assertRefused(withChecksum(FORMAT_1.replace("00000001", "00000002")), Kind.NEWER);
    }

    @ParameterizedTest
    @ValueSource(strings = {"..", "../log", "/etc", "a/b", "Orders", "orders.unfinished", "größe", " "})
    void anyGroupIdMakesOnePlainName(String groupId) {
        Path path = new StoreFolder(STORE, groupId).path();
        assertThat(path).hasParentRaw(STORE.resolve("stores"));
        assertThat(path.getFileName().toString()).matches("sha256-[0-9a-f]{64}");
    }
}
