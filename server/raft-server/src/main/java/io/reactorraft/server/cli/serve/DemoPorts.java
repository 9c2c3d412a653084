package io.reactorraft.server.cli.serve;

import io.netty.util.NetUtil;
import io.reactorraft.spi.internal.HostPort;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/** Finds ports on loopback for a demo. It holds them until it is closed, so that no two are the same. */
final class DemoPorts implements AutoCloseable {

    static final String LOOPBACK = "127.0.0.1";

    private final List<ServerSocket> held = new ArrayList<>();

    HostPort any() throws IOException {
        return hold(0);
    }

    /** That port if it is free, else any. */
    HostPort preferably(int port) throws IOException {
        try {
            return hold(port <= HostPort.MAX_PORT ? port : 0);
        } catch (IOException taken) {
            return any();
        }
    }

    private HostPort hold(int port) throws IOException {
        ServerSocket socket = new ServerSocket(port, 1, NetUtil.LOCALHOST4);
        held.add(socket);
        return new HostPort(LOOPBACK, socket.getLocalPort());
    }

    @Override
    public void close() throws IOException {
        for (ServerSocket socket : held) {
            socket.close();
        }
    }
}
