package io.reactorraft.rsocket;

import io.reactorraft.rsocket.internal.network.HostPort;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Stands in front of a port. Where it finds nobody behind it, or is told to, it closes what it has accepted. */
final class TcpProxy implements AutoCloseable {

    private final ServerSocket listening;
    private final HostPort target;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final Consumer<byte[]> changeOfAnswers;
    private volatile boolean shut;
    private boolean isCut; // guarded by this

    TcpProxy(String target) {
        this(target, bytes -> {});
    }

    /** Changes what comes from behind it. */
    TcpProxy(String target, Consumer<byte[]> changeOfAnswers) {
        this.changeOfAnswers = changeOfAnswers;
        this.target = HostPort.parse(target);
        try {
            listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        run(this::accept);
    }

    String target() {
        return target.toString();
    }

    String address() {
        return "127.0.0.1:" + listening.getLocalPort();
    }

    /** Closes everything that passes through, and whatever comes later as soon as it was accepted. */
    void shut() {
        shut = true;
        open.forEach(TcpProxy::close);
    }

    /** Breaks everything that passes through. Later connections are accepted, and nothing passes them until {@link #mend}. */
    synchronized void cut() {
        if (!isCut) {
            isCut = true;
            open.forEach(TcpProxy::close);
        }
    }

    synchronized void mend() {
        isCut = false;
        notifyAll();
    }

    private synchronized void awaitMended() throws InterruptedException {
        while (isCut) {
            wait();
        }
    }

    private static void run(Runnable task) {
        Thread thread = new Thread(task, "tcp-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listening.accept();
                open.add(client);
                run(() -> serve(client));
            }
        } catch (IOException closed) {
            // the end of it
        }
    }

    private void serve(Socket client) {
        try {
            awaitMended();
            if (shut) {
                throw new IOException("shut");
            }
            Socket server = new Socket(target.host(), target.port());
            open.add(server);
            run(() -> pump(client, server, bytes -> {}));
            pump(server, client, changeOfAnswers);
        } catch (IOException | InterruptedException nobodyBehindIt) {
            close(client);
        }
    }

    private void pump(Socket from, Socket to, Consumer<byte[]> change) {
        try (InputStream in = from.getInputStream();
                OutputStream out = to.getOutputStream()) {
            byte[] buffer = new byte[8 << 10];
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                byte[] bytes = Arrays.copyOf(buffer, length);
                change.accept(bytes);
                out.write(bytes);
            }
        } catch (IOException broken) {
            // closed below
        } finally {
            close(from);
            close(to);
        }
    }

    private static void close(AutoCloseable socket) {
        try {
            socket.close();
        } catch (Exception ignored) {
            // it is closed
        }
    }

    @Override
    public void close() {
        close(listening);
        mend();
        open.forEach(TcpProxy::close);
    }
}
