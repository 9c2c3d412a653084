package io.reactorraft.rsocket.internal.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelOption;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import reactor.netty.tcp.TcpClient;

class SendBufferTest {
    @Test
    void aSendBufferIsSetOnlyIfTheSystemGrantsALargeOne() {
        assertThat(sizeWith(212_992)).as("it grows by itself").isNull();
        assertThat(sizeWith(SendBuffer.LEAST_BYTES)).isEqualTo(SendBuffer.LEAST_BYTES);
    }

    private static @Nullable Object sizeWith(int grantedBytes) {
        TcpClient client = SendBuffer.enlarged(TcpClient.newConnection(), grantedBytes);
        return client.configuration().options().get(ChannelOption.SO_SNDBUF);
    }
}
