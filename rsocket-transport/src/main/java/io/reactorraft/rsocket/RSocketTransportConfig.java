package io.reactorraft.rsocket;

import io.reactorraft.rsocket.internal.frames.FrameConnection;
import io.reactorraft.rsocket.internal.frames.KeepAlive;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the transport. The class is immutable: each {@code with} method returns a changed copy, and rejects
 * an invalid value at once.
 *
 * <p>All members of a cluster should agree on {@link #maxMessageBytes}: it bounds what is sent as well as what is taken.
 */
public final class RSocketTransportConfig {

    private static final RSocketTransportConfig DEFAULTS = new RSocketTransportConfig(new Draft());

    private final Draft values;

    private RSocketTransportConfig(Draft values) {
        this.values = values;
        validate();
    }

    /** What suits a cluster in one data centre. */
    public static RSocketTransportConfig defaults() {
        return DEFAULTS;
    }

    /** Threads that read and write connections; one more accepts and dials. Two, or one on fewer than four cores. */
    public int ioThreads() {
        return values.ioThreads;
    }

    /**
     * Whether peers may be reached through io_uring, where Netty's transport for it is on the class path. Otherwise, and by default,
     * it is epoll, kqueue or NIO.
     */
    public boolean ioUring() {
        return values.ioUring;
    }

    /** Bytes of the largest message, request or response. 16 MiB: an append of 1 MiB, or of one entry of up to 8 MiB. */
    public int maxMessageBytes() {
        return values.maxMessageBytes;
    }

    /** Messages that may wait for one peer in each lane; the next one is dropped and the peer reported unreachable. 4,096. */
    public int maxQueuedMessages() {
        return values.maxQueuedMessages;
    }

    /** Bytes of messages that may wait for one peer in each lane, and likewise of requests other than proposals. 64 MiB. */
    public long maxQueuedBytes() {
        return values.maxQueuedBytes;
    }

    /**
     * Requests that may be outstanding on one connection, in each direction. Further requests wait at their sender. Give all members the
     * same value, since a member refuses what exceeds its own. 16,384.
     */
    public int maxConcurrentRequests() {
        return values.maxConcurrentRequests;
    }

    /** Connections that are accepted at a time; one more is closed at once. 1,024. */
    public int maxConnections() {
        return values.maxConnections;
    }

    /** A request that has no answer so long after it left fails, its fate unknown. 10 s. */
    public Duration requestTimeout() {
        return values.requestTimeout;
    }

    /** A connection that is not established by then is given up. 1 s. */
    public Duration connectTimeout() {
        return values.connectTimeout;
    }

    /** Who connects and has not introduced itself by then is cut off; so is who does not answer. 3 s. */
    public Duration handshakeTimeout() {
        return values.handshakeTimeout;
    }

    /** How often a connected peer is asked whether it lives, what time it is there and where its groups stand. 4 s. */
    public Duration keepAliveInterval() {
        return values.keepAliveInterval;
    }

    /**
     * A peer that has not answered for so long, when the next question is due, is given up and dialled anew: unless configured
     * otherwise 4 to 8 s after it fell silent. So is a connection that carries a request or a snapshot. Give it more where so much may
     * be on its way that an answer would arrive later. 4 s.
     */
    public Duration keepAliveTimeout() {
        return values.keepAliveTimeout;
    }

    /**
     * The interval of RSocket's keepalives on a connection without a {@link Prober}. RSocket checks for a timeout only
     * when it sends a keepalive, so it sends them twice as often.
     */
    Duration unprobedInterval() {
        return values.keepAliveInterval.dividedBy(2);
    }

    /**
     * The time for which RSocket waits for a keepalive. It ends between two checks, so that a small delay does not
     * change the result.
     */
    Duration unprobedTimeout() {
        return values.keepAliveTimeout.plus(values.keepAliveInterval.dividedBy(4));
    }

    /** The wait before a lost peer is dialled again; doubled, with jitter, up to {@link #maxRedialDelay}. 100 ms. */
    public Duration minRedialDelay() {
        return values.minRedialDelay;
    }

    /** The longest wait between two attempts to reach a peer; five times that for one that refuses us. 1 s. */
    public Duration maxRedialDelay() {
        return values.maxRedialDelay;
    }

    /** How long closing waits for queued messages to leave. 1 s. */
    public Duration closeGrace() {
        return values.closeGrace;
    }

    /** What secures connections; null: they are plain text, which belongs on a network that is trusted alone. */
    public @Nullable TlsFiles tls() {
        return values.tls;
    }

    /** What secures connections where that is in memory; null: {@link #tls} counts. */
    public @Nullable Supplier<TlsManagers> tlsManagers() {
        return values.tlsManagers;
    }

    @Nullable
    TlsSource tlsSource() {
        if (values.tlsManagers != null) {
            return TlsSource.of(values.tlsManagers);
        }
        return values.tls == null ? null : TlsSource.of(values.tls);
    }

    /** Whether peers may also speak plain text, though there are certificates. False. */
    public boolean plainTextPeers() {
        return values.plainTextPeers;
    }

    /** Whether a certificate names this host. */
    boolean accepts(CertificateNames shown, String host) {
        return values.strictHostNames ? shown.coverHost(host) : shown.coverHostByAnyName(host);
    }

    /** A snapshot of which nothing moves for this long, neither here nor there, has failed. 30 s. */
    public Duration snapshotStallTimeout() {
        return values.snapshotStallTimeout;
    }

    public RSocketTransportConfig withIoThreads(int ioThreads) {
        return with(draft -> draft.ioThreads = ioThreads);
    }

    public RSocketTransportConfig withIoUring(boolean ioUring) {
        return with(draft -> draft.ioUring = ioUring);
    }

    public RSocketTransportConfig withMaxMessageBytes(int maxMessageBytes) {
        return with(draft -> draft.maxMessageBytes = maxMessageBytes);
    }

    public RSocketTransportConfig withMaxQueuedMessages(int maxQueuedMessages) {
        return with(draft -> draft.maxQueuedMessages = maxQueuedMessages);
    }

    public RSocketTransportConfig withMaxQueuedBytes(long maxQueuedBytes) {
        return with(draft -> draft.maxQueuedBytes = maxQueuedBytes);
    }

    public RSocketTransportConfig withMaxConcurrentRequests(int maxConcurrentRequests) {
        return with(draft -> draft.maxConcurrentRequests = maxConcurrentRequests);
    }

    public RSocketTransportConfig withMaxConnections(int maxConnections) {
        return with(draft -> draft.maxConnections = maxConnections);
    }

    public RSocketTransportConfig withRequestTimeout(Duration requestTimeout) {
        return with(draft -> draft.requestTimeout = requestTimeout);
    }

    public RSocketTransportConfig withConnectTimeout(Duration connectTimeout) {
        return with(draft -> draft.connectTimeout = connectTimeout);
    }

    public RSocketTransportConfig withHandshakeTimeout(Duration handshakeTimeout) {
        return with(draft -> draft.handshakeTimeout = handshakeTimeout);
    }

    /** Both at once, where changing one alone would not be valid. */
    public RSocketTransportConfig withKeepAlive(Duration interval, Duration timeout) {
        return with(draft -> {
            draft.keepAliveInterval = interval;
            draft.keepAliveTimeout = timeout;
        });
    }

    /** Both at once, where changing one alone would not be valid. */
    public RSocketTransportConfig withRedialDelay(Duration min, Duration max) {
        return with(draft -> {
            draft.minRedialDelay = min;
            draft.maxRedialDelay = max;
        });
    }

    public RSocketTransportConfig withCloseGrace(Duration closeGrace) {
        return with(draft -> draft.closeGrace = closeGrace);
    }

    /** Mutual TLS, 1.3 or 1.2; all members have to use it or none. */
    public RSocketTransportConfig withTls(TlsFiles tls) {
        return with(draft -> {
            draft.tls = tls;
            draft.tlsManagers = null;
        });
    }

    /**
     * As {@link #withTls}, with keys and certificates in memory. The supplier is asked every second, on a thread that may block.
     * It answers with the same object until there are new ones; connections that stand are then kept, and later ones use the new.
     */
    public RSocketTransportConfig withTlsManagers(Supplier<TlsManagers> managers) {
        return with(draft -> {
            draft.tls = null;
            draft.tlsManagers = managers;
        });
    }

    /**
     * Has peers speak plain text too, while a running cluster changes to TLS: first all members get certificates and this, one
     * after the other, then all of them lose this again. Who can reach a member meanwhile can speak to it.
     */
    public RSocketTransportConfig withPlainTextPeers(boolean plainTextPeers) {
        return with(draft -> draft.plainTextPeers = plainTextPeers);
    }

    /**
     * Has a certificate name hosts by its alternative names alone, as RFC 9525 says. Otherwise its common name counts, too, as it
     * did at release 0.1.
     */
    public RSocketTransportConfig withStrictHostNames(boolean strictHostNames) {
        return with(draft -> draft.strictHostNames = strictHostNames);
    }

    public RSocketTransportConfig withSnapshotStallTimeout(Duration snapshotStallTimeout) {
        return with(draft -> draft.snapshotStallTimeout = snapshotStallTimeout);
    }

    private RSocketTransportConfig with(Consumer<Draft> change) {
        Draft copy = values.clone();
        change.accept(copy);
        return new RSocketTransportConfig(copy);
    }

    private void validate() {
        require(ioThreads() >= 1 && ioThreads() <= 64, "ioThreads must be 1 to 64", ioThreads());
        require(
                maxMessageBytes() >= FrameConnection.MAX_FRAME_BYTES && maxMessageBytes() <= 1 << 30,
                "maxMessageBytes must be 1 MiB to 1 GiB",
                maxMessageBytes());
        require(maxQueuedMessages() >= 1, "maxQueuedMessages must be at least 1", maxQueuedMessages());
        require(
                maxQueuedBytes() >= maxMessageBytes(),
                "maxQueuedBytes must be at least maxMessageBytes (" + maxMessageBytes() + ")",
                maxQueuedBytes());
        require(maxConcurrentRequests() >= 1, "maxConcurrentRequests must be at least 1", maxConcurrentRequests());
        require(maxConnections() >= 1, "maxConnections must be at least 1", maxConnections());
        requireTime("requestTimeout", requestTimeout());
        requireTime("connectTimeout", connectTimeout());
        requireTime("handshakeTimeout", handshakeTimeout());
        requireTime("keepAliveInterval", keepAliveInterval());
        require(
                keepAliveTimeout().compareTo(keepAliveInterval()) >= 0
                        && KeepAlive.acceptable(
                                unprobedInterval().toMillis(), unprobedTimeout().toMillis()),
                "keepAlive must ask every 200 ms to 2 min and give up after 1 to 49 such times",
                keepAliveInterval() + " and " + keepAliveTimeout());
        requireTime("minRedialDelay", minRedialDelay());
        require(
                maxRedialDelay().compareTo(minRedialDelay()) >= 0,
                "maxRedialDelay must be at least minRedialDelay (" + minRedialDelay() + ")",
                maxRedialDelay());
        requireTime("maxRedialDelay", maxRedialDelay());
        requireTime("closeGrace", closeGrace());
        requireTime("snapshotStallTimeout", snapshotStallTimeout());
    }

    private static void requireTime(String name, Duration value) {
        require(
                value.toMillis() >= 1 && value.compareTo(Duration.ofHours(1)) <= 0,
                name + " must be 1 ms to 1 h",
                value);
    }

    private static void require(boolean valid, String rule, Object value) {
        if (!valid) {
            throw new IllegalArgumentException(rule + ", got " + value);
        }
    }

    /** The values while they are put together; never seen outside, never changed once validated. */
    private static final class Draft implements Cloneable {
        int ioThreads = Runtime.getRuntime().availableProcessors() < 4 ? 1 : 2;
        boolean ioUring;
        int maxMessageBytes = 16 << 20;
        int maxQueuedMessages = 4_096;
        long maxQueuedBytes = 64L << 20;
        int maxConcurrentRequests = 16_384;
        int maxConnections = 1_024;
        Duration requestTimeout = Duration.ofSeconds(10);
        Duration connectTimeout = Duration.ofSeconds(1);
        Duration handshakeTimeout = Duration.ofSeconds(3);
        Duration keepAliveInterval = Duration.ofSeconds(4);
        Duration keepAliveTimeout = Duration.ofSeconds(4);
        Duration minRedialDelay = Duration.ofMillis(100);
        Duration maxRedialDelay = Duration.ofSeconds(1);
        Duration closeGrace = Duration.ofSeconds(1);
        Duration snapshotStallTimeout = Duration.ofSeconds(30);

        boolean plainTextPeers;
        boolean strictHostNames;

        @Nullable
        TlsFiles tls;

        @Nullable
        Supplier<TlsManagers> tlsManagers;

        @Override
        protected Draft clone() {
            try {
                return (Draft) super.clone();
            } catch (CloneNotSupportedException impossible) {
                throw new AssertionError(impossible);
            }
        }
    }
}
