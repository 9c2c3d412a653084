package io.reactorraft.spring.boot.processes;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.reactorraft.spring.boot.Soon;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * What a job writes to: it takes a write only if no higher fence was here before. {@code POST /n1/7} is a write of n1 with fence 7. With
 * fence 0, an instance says that it is up.
 */
final class JobRecorder implements AutoCloseable {
    private static final int ACCEPTED = 200;
    private static final int REFUSED = 409;

    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Write> writes = new ArrayList<>();
    private final List<String> up = new ArrayList<>();
    private long highest;

    /** One try to write. */
    record Write(String id, long fence, long nanos, boolean accepted) {}

    JobRecorder() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/", this::answer);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private void answer(HttpExchange exchange) throws IOException {
        String[] path = exchange.getRequestURI().getPath().split("/", -1);
        exchange.sendResponseHeaders(take(path[1], Long.parseLong(path[2])) ? ACCEPTED : REFUSED, -1);
        exchange.close();
    }

    private synchronized boolean take(String id, long fence) {
        notifyAll();
        if (fence == 0) {
            return up.add(id);
        }
        boolean accepted = fence >= highest;
        highest = Math.max(highest, fence);
        writes.add(new Write(id, fence, System.nanoTime(), accepted));
        return accepted;
    }

    synchronized List<Write> writes() {
        return List.copyOf(writes);
    }

    /** How often instances have said that they are up. */
    synchronized int ups() {
        return up.size();
    }

    /** Who wrote last; empty: nobody. */
    synchronized String owner() {
        String owner = "";
        for (Write write : writes) {
            owner = write.accepted() ? write.id() : owner;
        }
        return owner;
    }

    synchronized void await(String what, BooleanSupplier reached) throws InterruptedException {
        long end = System.nanoTime() + Soon.LIMIT.toNanos();
        while (!reached.getAsBoolean()) {
            long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
            if (left <= 0) {
                throw new AssertionError("not within " + Soon.LIMIT + ": " + what);
            }
            wait(left);
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
