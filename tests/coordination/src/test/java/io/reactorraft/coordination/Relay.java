package io.reactorraft.coordination;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/** Passes TCP on to one server, until a test has it swallow the answers. */
final class Relay implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final int serverPort;
    private volatile boolean swallows;

    Relay(int serverPort) throws IOException {
        this.serverPort = serverPort;
        begin(this::accept);
    }

    String address() {
        return Servers.HOST + ":" + listener.getLocalPort();
    }

    /** Requests still reach the server, and the connection stays open. To the client, the server hangs. */
    void swallowAnswers() {
        swallows = true;
    }

    private interface Task {
        void run() throws IOException;
    }

    private void accept() throws IOException {
        while (!listener.isClosed()) {
            Socket client = listener.accept();
            Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
            sockets.addAll(List.of(client, server));
            begin(() -> pass(client, server, () -> true));
            begin(() -> pass(server, client, () -> !swallows));
        }
    }

    private static void pass(Socket from, Socket to, BooleanSupplier passes) throws IOException {
        byte[] buffer = new byte[16 << 10];
        to.setTcpNoDelay(true);
        try (to) {
            for (int count = from.getInputStream().read(buffer);
                    count >= 0;
                    count = from.getInputStream().read(buffer)) {
                if (passes.getAsBoolean()) {
                    to.getOutputStream().write(buffer, 0, count);
                }
            }
        }
    }

    private static void begin(Task task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException closed) {
                        // Each task ends with its socket.
                    }
                },
                "relay");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
