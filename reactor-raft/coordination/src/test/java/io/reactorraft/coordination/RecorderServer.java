package io.reactorraft.coordination;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A {@link Recorder} that processes reach over loopback. They say {@code begin PROCESS NAME FENCE}, {@code write …} or {@code end …}, and
 * wait for the answer. A process whose connection ends is dead.
 */
final class RecorderServer implements Closeable {
    private final Recorder recorder = new Recorder();
    private final ServerSocket socket;
    private final Map<String, Long> freeSince = new ConcurrentHashMap<>();
    private final Map<String, Duration> longestFree = new ConcurrentHashMap<>();

    RecorderServer() {
        try {
            socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        start("recorder", this::accept);
    }

    int port() {
        return socket.getLocalPort();
    }

    Recorder recorder() {
        return recorder;
    }

    /** How long nobody wrote under this name. */
    Duration longestPause(String name) {
        return longestFree.getOrDefault(name, Duration.ZERO);
    }

    private static void start(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        while (!socket.isClosed()) {
            try {
                Socket process = socket.accept();
                start("recorder of " + process.getPort(), () -> serve(process));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void serve(Socket connection) {
        String process = "";
        try (connection;
                BufferedReader in =
                        new BufferedReader(new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8));
                PrintWriter out = new PrintWriter(connection.getOutputStream(), true, StandardCharsets.UTF_8)) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                String[] words = line.split(" ", -1);
                process = words[1];
                out.println(hear(words[0], process, new Grant(words[2], Long.parseLong(words[3]))));
            }
        } catch (IOException killed) {
            // as below
        }
        recorder.dies(process);
    }

    private boolean hear(String verb, String process, Grant grant) {
        if (verb.equals("end")) {
            recorder.end(process, grant);
            return true;
        }
        if (verb.equals("begin")) {
            recorder.begin(process, grant);
        }
        boolean accepted = recorder.write(process, grant);
        if (accepted) {
            long now = System.nanoTime();
            Long before = freeSince.put(grant.name(), now);
            Duration pause = Duration.ofNanos(before == null ? 0 : now - before);
            longestFree.merge(grant.name(), pause, (one, other) -> one.compareTo(other) > 0 ? one : other);
        }
        return accepted;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
