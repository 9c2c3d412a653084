package io.reactorraft.rsocket.internal.network;

import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import reactor.netty.tcp.TcpClient;

/**
 * The send buffer of a socket that carries a snapshot. TCP has at most that buffer under way, and by default Linux lets it grow to 4 MiB.
 * That would limit a long link before the credits do.
 */
final class SendBuffer {
    /** A whole window of credits. The kernel takes memory only for what is under way. */
    static final int WANTED_BYTES = 8 << 20;

    /** A size that is set never grows, so a smaller one would be worse than the system's own choice. */
    static final int LEAST_BYTES = 4 << 20;

    private SendBuffer() {}

    /** The client with a large send buffer, if the system grants one. */
    static TcpClient enlarged(TcpClient client) {
        return enlarged(client, granted());
    }

    static TcpClient enlarged(TcpClient client, int grantedBytes) {
        return grantedBytes >= LEAST_BYTES ? client.option(ChannelOption.SO_SNDBUF, grantedBytes) : client;
    }

    /** Linux silently grants no more than {@code net.core.wmem_max}, and doubles what it grants. */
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
