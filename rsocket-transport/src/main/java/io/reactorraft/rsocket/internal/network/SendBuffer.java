package io.reactorraft.rsocket.internal.network;

import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import reactor.netty.tcp.TcpClient;

/**
 * Enlarges the send buffer of snapshot sockets. The buffer limits the data that TCP has in flight, and Linux grows it only to 4 MiB by
 * default. On a link with high latency, that would limit the throughput before the flow control does.
 */
final class SendBuffer {
    /** The requested send buffer size, enough for all chunks that a receiver requests ahead. Only data in flight uses kernel memory. */
    static final int WANTED_BYTES = 8 << 20;

    /** The smallest send buffer worth setting. Setting a size disables auto-tuning, so a smaller one would be worse than the default. */
    static final int LEAST_BYTES = 4 << 20;

    private SendBuffer() {}

    static TcpClient enlarged(TcpClient client) {
        return enlarged(client, granted());
    }

    static TcpClient enlarged(TcpClient client, int grantedBytes) {
        return grantedBytes >= LEAST_BYTES ? client.option(ChannelOption.SO_SNDBUF, grantedBytes) : client;
    }

    /** Returns the size that the system grants. Linux silently caps the request at {@code net.core.wmem_max}, and then doubles it. */
    private static int granted() {
        try (SocketChannel unconnected = SocketChannel.open()) {
            return unconnected
                    .setOption(StandardSocketOptions.SO_SNDBUF, WANTED_BYTES)
                    .getOption(StandardSocketOptions.SO_SNDBUF);
        } catch (IOException refused) {
            return 0;
        }
    }
}
