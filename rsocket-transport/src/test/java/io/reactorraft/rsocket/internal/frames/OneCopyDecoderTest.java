package io.reactorraft.rsocket.internal.frames;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.rsocket.Payload;
import io.rsocket.frame.PayloadFrameCodec;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OneCopyDecoderTest {

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void thePayloadOutlivesItsFrame(boolean hasMetadata) {
        ByteBuf metadata = hasMetadata ? Unpooled.copiedBuffer("route", UTF_8) : null;
        ByteBuf data = Unpooled.copiedBuffer("entries", UTF_8);
        ByteBuf frame =
                PayloadFrameCodec.encode(UnpooledByteBufAllocator.DEFAULT, 1, false, false, true, metadata, data);

        Payload payload = new OneCopyDecoder().apply(frame);
        frame.setZero(0, frame.writerIndex());

        assertThat(frame.release()).as("nothing else holds the frame").isTrue();
        assertThat(payload.getData().hasArray()).isTrue();
        assertThat(payload.getDataUtf8()).isEqualTo("entries");
        assertThat(payload.hasMetadata()).isEqualTo(hasMetadata);
        assertThat(payload.getMetadataUtf8()).isEqualTo(hasMetadata ? "route" : "");
    }
}
