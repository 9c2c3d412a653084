package io.reactorraft.sql;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Passes connections on to a port of the loopback address, and can break them. Thread-safe. */
final class Relay {

    private final InetAddress loopback = InetAddress.getLoopbackAddress();
    private final ServerSocket listener = new ServerSocket(0, 50, loopback);
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Set<Socket> silent = ConcurrentHashMap.newKeySet();
    private final Sinks.Empty<Void> swallowed = Sinks.empty();
    private volatile int target;

    Relay(int port) throws IOException {
        target = port;
        start(() -> {
            while (true) {
                Socket client = listener.accept();
                Socket server = new Socket(loopback, target);
                sockets.addAll(List.of(client, server));
                start(() -> copy(client, server));
                start(() -> copy(server, client));
            }
        });
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Where new connections go. */
    void leadTo(int port) {
        target = port;
    }

    /** The present connections lose all bytes from now on. The result completes at the first loss. */
    Mono<Void> silence() {
        silent.addAll(sockets);
        return swallowed.asMono();
    }

    void cut() {
        sockets.forEach(socket -> untilClosed(socket::close));
    }

    void close() {
        untilClosed(listener::close);
        cut();
    }

    private void copy(Socket from, Socket to) throws IOException {
        try {
            to.setTcpNoDelay(true);
            byte[] bytes = new byte[8192];
            InputStream in = from.getInputStream();
            for (int length = in.read(bytes); length >= 0; length = in.read(bytes)) {
                if (silent.contains(from)) {
                    swallowed.tryEmitEmpty();
                } else {
                    to.getOutputStream().write(bytes, 0, length);
                }
            }
        } finally {
            if (!silent.contains(from)) {
                to.close();
            }
        }
    }

    private static void start(Step step) {
        Thread thread = new Thread(() -> untilClosed(step), "relay");
        thread.setDaemon(true);
        thread.start();
    }

    private static void untilClosed(Step step) {
        try {
            step.run();
        } catch (IOException closed) {
            // Each thread of the relay ends this way.
        }
    }

    private interface Step {
        void run() throws IOException;
    }
}
