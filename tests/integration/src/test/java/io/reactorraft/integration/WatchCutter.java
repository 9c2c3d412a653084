package io.reactorraft.integration;

import java.io.DataInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/** Stands in front of an RSocket port, and ends each connection right after the first change that a watch tells on it. Thread-safe. */
final class WatchCutter implements AutoCloseable {
    private static final Pattern CHANGE = Pattern.compile("\"event\":\"(put|delete)\"");
    private static final int LENGTH_BYTES = 3;

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger cuts = new AtomicInteger();

    WatchCutter(String target) throws IOException {
        int port = URI.create("tcp://" + target).getPort();
        begin(() -> {
            while (true) {
                Socket client = listener.accept();
                begin(() -> serve(client, port));
            }
        });
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    int cuts() {
        return cuts.get();
    }

    private void serve(Socket client, int port) throws IOException {
        try (client;
                Socket server = new Socket(InetAddress.getLoopbackAddress(), port)) {
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            begin(() -> passUntilAChange(new DataInputStream(server.getInputStream()), client));
            passRequests(new DataInputStream(client.getInputStream()), server);
        }
    }

    /** Asks for batches of one event, so that a cut follows each change. The frame keeps its length. */
    private static void passRequests(DataInputStream frames, Socket server) throws IOException {
        while (true) {
            byte[] length = new byte[LENGTH_BYTES];
            frames.readFully(length);
            String frame =
                    new String(frames.readNBytes(new BigInteger(1, length).intValue()), StandardCharsets.ISO_8859_1);
            server.getOutputStream().write(length);
            server.getOutputStream()
                    .write(frame.replace("\"batch\":1000", "\"batch\":   1").getBytes(StandardCharsets.ISO_8859_1));
        }
    }

    private void passUntilAChange(DataInputStream frames, Socket client) throws IOException {
        try {
            boolean isChange = false;
            while (!isChange) {
                byte[] length = new byte[LENGTH_BYTES];
                frames.readFully(length);
                byte[] frame = frames.readNBytes(new BigInteger(1, length).intValue());
                isChange = CHANGE.matcher(new String(frame, StandardCharsets.ISO_8859_1))
                        .find();
                if (isChange) {
                    cuts.incrementAndGet();
                }
                client.getOutputStream().write(length);
                client.getOutputStream().write(frame);
            }
        } finally {
            client.shutdownOutput(); // a close could reset the connection, and take the last frame along
        }
    }

    private void begin(Task task) {
        threads.execute(() -> {
            try {
                task.run();
            } catch (IOException closed) {
                // Each task ends with its socket.
            }
        });
    }

    private interface Task {
        void run() throws IOException;
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdown();
    }
}
