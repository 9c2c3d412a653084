package io.reactorraft.internal.groupstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecordEnvelopeTest {

    private static final ByteString BODY = ByteString.copyFromUtf8("a body");

    @Test
    void anEnvelopeNoticesEachFlippedBitAndEachCut() {
        byte[] sealed = RecordEnvelope.seal("group", BODY).array();
        assertThat(RecordEnvelope.open("group", ByteBuffer.wrap(sealed))).isEqualTo(BODY);
        for (int bit = 0; bit < 8 * sealed.length; bit++) {
            byte[] flipped = sealed.clone();
            flipped[bit / 8] ^= (byte) (1 << (bit % 8));
            for (ByteBuffer damaged : List.of(ByteBuffer.wrap(flipped), ByteBuffer.wrap(sealed, 0, bit / 8))) {
                assertThatThrownBy(() -> RecordEnvelope.open("group", damaged)).hasMessageContaining("is damaged");
            }
        }
    }

    @Test
    void anEnvelopeNoticesTheBytesOfAnotherRecord() {
        assertThatThrownBy(() -> RecordEnvelope.open("state-1-2-a.1-0", RecordEnvelope.seal("state-1-2-a.1-1", BODY)))
                .hasMessageContaining("is damaged");
    }

    @Test
    void anEnvelopeNamesALaterFormat() {
        ByteBuffer later =
                RecordEnvelope.seal("group", BODY).putInt(0, 3).putInt(4, RecordEnvelope.checksum(3, "group", BODY));

        assertThatThrownBy(() -> RecordEnvelope.open("group", later))
                .hasMessageContaining("has format 3, and this release knows format 2");
    }
}
