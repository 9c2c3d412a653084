package io.reactorraft.internal.groupstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class EnvelopeTest {

    private static final ByteString BODY = ByteString.copyFromUtf8("a body");

    @Test
    void anEnvelopeNoticesEachFlippedBitAndEachCut() {
        byte[] sealed = Envelope.seal("group", BODY).array();
        assertThat(Envelope.open("group", ByteBuffer.wrap(sealed))).isEqualTo(BODY);
        for (int bit = 0; bit < 8 * sealed.length; bit++) {
            byte[] flipped = sealed.clone();
            flipped[bit / 8] ^= (byte) (1 << (bit % 8));
            for (ByteBuffer damaged : List.of(ByteBuffer.wrap(flipped), ByteBuffer.wrap(sealed, 0, bit / 8))) {
                assertThatThrownBy(() -> Envelope.open("group", damaged)).hasMessageContaining("is damaged");
            }
        }
    }

    @Test
    void anEnvelopeNoticesTheBytesOfAnotherRecord() {
        assertThatThrownBy(() -> Envelope.open("state-1-2-a.1-0", Envelope.seal("state-1-2-a.1-1", BODY)))
                .hasMessageContaining("is damaged");
    }

    @Test
    void anEnvelopeNamesALaterFormat() {
        ByteBuffer later = Envelope.seal("group", BODY).putInt(0, 2).putInt(4, Envelope.checksum(2, "group", BODY));

        assertThatThrownBy(() -> Envelope.open("group", later))
                .hasMessageContaining("has format 2, and this release knows format 1");
    }
}
