package io.reactorraft.server.api;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the number of open client connections, over all ports together. Each takes a file handle, and the log and the
 * peers need some too: a leader whose log cannot open its next file loses its disk. Safe on any thread.
 */
public final class ConnectionLimit {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);

    /** Never more than this, however many files may be open; 10,000 streams leave room for requests. */
    public static final int MAX_CONNECTIONS = 12_000;

    /** So many connections beyond the limit are taken for a moment, to be told why they are refused. */
    public static final int SPARE_CONNECTIONS = 16;

    /** One address may have all places but one of so many: the others stay free for everybody else. */
    private static final int KEPT_FOR_OTHERS = 8;

    /** A quarter of the files that may be open is kept for the log, the peers and the JVM, but no more than this. */
    private static final int MAX_OWN_FILES = 256;

    /** And no less than this, which is twice what a quiet member has open. */
    private static final int MIN_OWN_FILES = 64;

    /** The heap that an open connection with a watch takes. */
    private static final long CONNECTION_BYTES = 9 << 10;

    /** Connections may take a quarter of the heap. */
    private static final int HEAP_TO_CONNECTIONS = 4;

    private static final Duration BETWEEN_WARNINGS = Duration.ofMinutes(1);

    private final int limit;
    private final int share;
    private final String refusal;
    private final Map<InetAddress, Integer> byAddress = new ConcurrentHashMap<>();
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicLong lastWarning = new AtomicLong(System.nanoTime() - BETWEEN_WARNINGS.toNanos());

    /** The kind of slot that a new connection gets. */
    public enum Place {
        /** All that it asks for. */
        REGULAR,
        /** An answer that says why it gets nothing else. */
        SPARE,
        /** The same, since its address has as many as one address may have. */
        SPARE_OF_ADDRESS,
        /** Nothing: it is closed at once. */
        NONE
    }

    /** So many connections; {@code refusal} says why there can be no more. */
    public ConnectionLimit(int limit, String refusal) {
        this.limit = limit;
        this.share = Math.max(1, limit - limit / KEPT_FOR_OTHERS);
        this.refusal = refusal;
    }

    /** As many as this process has file handles and heap for. */
    public static ConnectionLimit ofProcess() {
        long files = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getMaxFileDescriptorCount()
                : Long.MAX_VALUE;
        return of(files, Runtime.getRuntime().maxMemory());
    }

    static ConnectionLimit of(long maxFiles, long heapBytes) {
        ConnectionLimit ofFiles = ofFiles(maxFiles);
        long fitting = heapBytes / HEAP_TO_CONNECTIONS / CONNECTION_BYTES;
        return fitting >= ofFiles.limit
                ? ofFiles
                : new ConnectionLimit(
                        (int) fitting,
                        fitting + " connections of clients are open, as many as the heap of " + (heapBytes >> 20)
                                + "MiB allows: start Java with a larger -Xmx, or ask another member");
    }

    /** As many as leave enough of {@code maxFiles} open files for the member itself. */
    static ConnectionLimit ofFiles(long maxFiles) {
        long files = maxFiles < 0 ? Long.MAX_VALUE : maxFiles; // so does the JVM say that there is no limit
        long own = Math.min(MAX_OWN_FILES, Math.max(MIN_OWN_FILES, files / 4));
        int limit = (int) Math.min(MAX_CONNECTIONS, Math.max(1, files - own - SPARE_CONNECTIONS));
        String why = limit == MAX_CONNECTIONS
                ? "a member takes: ask another member"
                : "the limit of " + maxFiles
                        + " open files allows: raise it (ulimit -n, LimitNOFILE), or ask another member";
        return new ConnectionLimit(limit, limit + " connections of clients are open, as many as " + why);
    }

    /** A connection was opened. Whatever its place is, {@link #leave} must follow when it is closed. */
    public Place enter(@Nullable SocketAddress from) {
        int now = open.incrementAndGet();
        int ofAddress =
                from instanceof InetSocketAddress client ? byAddress.merge(client.getAddress(), 1, Integer::sum) : 0;
        if (now <= limit && ofAddress <= share) {
            return Place.REGULAR;
        }
        warn(now <= limit ? from + ": " + refusal(Place.SPARE_OF_ADDRESS) : refusal);
        if (now > limit + SPARE_CONNECTIONS || ofAddress > share + SPARE_CONNECTIONS) {
            return Place.NONE;
        }
        return now <= limit ? Place.SPARE_OF_ADDRESS : Place.SPARE;
    }

    public void leave(@Nullable SocketAddress from) {
        open.decrementAndGet();
        if (from instanceof InetSocketAddress client) {
            byAddress.computeIfPresent(client.getAddress(), (address, count) -> count == 1 ? null : count - 1);
        }
    }

    /** By what clients are told apart: their address without the port. */
    public static Object client(@Nullable SocketAddress from) {
        return from instanceof InetSocketAddress client && client.getAddress() != null ? client.getAddress() : "local";
    }

    public int open() {
        return open.get();
    }

    public int limit() {
        return limit;
    }

    /** Why there can be no more, for clients. */
    public String refusal(Place place) {
        return place == Place.SPARE_OF_ADDRESS
                ? share
                        + " connections of this address are open, as many as a member takes from one: ask another member"
                : refusal;
    }

    private void warn(String why) {
        long now = System.nanoTime();
        long last = lastWarning.get();
        if (now - last >= BETWEEN_WARNINGS.toNanos() && lastWarning.compareAndSet(last, now)) {
            LOG.warn("Connections of clients are refused: {}", why);
        }
    }
}
