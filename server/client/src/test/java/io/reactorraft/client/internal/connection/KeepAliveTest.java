package io.reactorraft.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.rsocket.frame.FrameLengthCodec;
import io.rsocket.frame.SetupFrameCodec;
import io.rsocket.util.DefaultPayload;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class KeepAliveTest {
    private final EmbeddedChannel channel = new EmbeddedChannel(new KeepAlive(Duration.ofSeconds(3)));

    @Test
    void anyByteIsASignOfLifeAndSilenceFailsTheConnection() {
        channel.freezeTime();
        ByteBuf setup = SetupFrameCodec.encode(channel.alloc(), false, 1, 1, "a", "b", DefaultPayload.create(""));
        channel.writeOutbound(FrameLengthCodec.encode(channel.alloc(), setup.readableBytes(), setup));
        ByteBuf sent = FrameLengthCodec.frame(channel.readOutbound());
        assertThat(SetupFrameCodec.keepAliveInterval(sent)).isEqualTo(1_000);
        assertThat(SetupFrameCodec.keepAliveMaxLifetime(sent)).isEqualTo(15_000);
        sent.release();

        pass(3);
        channel.writeInbound(Unpooled.wrappedBuffer(new byte[1]));
        pass(3);
        assertThat(channel.outboundMessages()).hasSize(6);

        assertThatThrownBy(() -> pass(1)).hasMessage("the server was silent for 3000 ms");
        channel.finishAndReleaseAll();
    }

    private void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            channel.advanceTimeBy(1, TimeUnit.SECONDS);
            channel.runPendingTasks();
            channel.checkException();
        }
    }
}
