package io.reactorraft.rsocket;

import io.reactorraft.rsocket.internal.frames.FrameConnection;
import io.reactorraft.rsocket.internal.frames.KeepAlive;
import io.reactorraft.rsocket.internal.tls.CertificateNames;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the transport. The class is immutable: each {@code with} method returns a changed copy, and rejects an invalid value
 * immediately with an {@link IllegalArgumentException}.
 *
 * <p>All members of a cluster should use the same {@link #maxMessageBytes}, because it limits both sent and received messages.
 */
public final class RSocketTransportConfig {

    private static final RSocketTransportConfig DEFAULTS = new RSocketTransportConfig(new Draft());

    private final Draft values;

    private RSocketTransportConfig(Draft values) {
        this.values = values;
        validate();
    }

    /** Returns the default settings, which suit a cluster in one data centre. */
    public static RSocketTransportConfig defaults() {
        return DEFAULTS;
    }

    /** The number of I/O threads. An additional thread accepts and opens connections. Defaults to 2, or to 1 on fewer than four cores. */
    public int ioThreads() {
        return values.ioThreads;
    }

    /** Whether to use io_uring if Netty's transport for it is on the class path. Defaults to false, which means epoll, kqueue or NIO. */
    public boolean ioUring() {
        return values.ioUring;
    }

    /** The maximum size of a message, request or response. Defaults to 16 MiB, enough for a 1 MiB append or a single 8 MiB entry. */
    public int maxMessageBytes() {
        return values.maxMessageBytes;
    }

    /**
     * The maximum number of queued messages for one peer, counted separately for appends and control messages. Further messages are
     * dropped, and the peer is reported as unreachable. Defaults to 4,096.
     */
    public int maxQueuedMessages() {
        return values.maxQueuedMessages;
    }

    /** The maximum queued bytes for one peer, each for appends, control messages, and requests other than proposals. Defaults to 64 MiB. */
    public long maxQueuedBytes() {
        return values.maxQueuedBytes;
    }

    /**
     * The maximum number of outstanding requests on one connection, in each direction. Further requests wait at the sender. Use the same
     * value on all members, because a member rejects requests above its own limit. Defaults to 16,384.
     */
    public int maxConcurrentRequests() {
        return values.maxConcurrentRequests;
    }

    /** The maximum number of open inbound connections. Further connections are closed immediately. Defaults to 1,024. */
    public int maxConnections() {
        return values.maxConnections;
    }

    /** How long to wait for a response after sending a request. The request then fails with an unknown outcome. Defaults to 10 s. */
    public Duration requestTimeout() {
        return values.requestTimeout;
    }

    /** The timeout for establishing a TCP connection. Defaults to 1 s. */
    public Duration connectTimeout() {
        return values.connectTimeout;
    }

    /** How long either side waits for the other side's handshake before it closes the connection. Defaults to 3 s. */
    public Duration handshakeTimeout() {
        return values.handshakeTimeout;
    }

    /** How often a connected peer is probed for liveness, its clock, and the status of its groups. Defaults to 4 s. */
    public Duration keepAliveInterval() {
        return values.keepAliveInterval;
    }

    /**
     * How long a probe may remain unanswered before the connection is closed and reopened. This is checked when the next probe is due, so
     * by default a silent peer is detected after 4 to 8 s. Connections for requests and snapshots time out similarly. Increase the value if
     * data in flight can delay a response for longer. Defaults to 4 s.
     */
    public Duration keepAliveTimeout() {
        return values.keepAliveTimeout;
    }

    /**
     * The keepalive interval of connections that no {@link Prober} monitors. It is halved because the timeout is checked only when a
     * keepalive is due.
     */
    Duration unprobedInterval() {
        return values.keepAliveInterval.dividedBy(2);
    }

    /**
     * The keepalive timeout of connections that no {@link Prober} monitors. It expires between two checks, so that a small delay does not
     * change the result.
     */
    Duration unprobedTimeout() {
        return values.keepAliveTimeout.plus(values.keepAliveInterval.dividedBy(4));
    }

    /** The initial delay before reconnecting to a peer. It doubles, with jitter, up to {@link #maxRedialDelay}. Defaults to 100 ms. */
    public Duration minRedialDelay() {
        return values.minRedialDelay;
    }

    /** The maximum delay between attempts to reach a peer. It is five times as long after a rejected handshake. Defaults to 1 s. */
    public Duration maxRedialDelay() {
        return values.maxRedialDelay;
    }

    /** How long a closing connection waits for queued messages to be sent. Defaults to 1 s. */
    public Duration closeGrace() {
        return values.closeGrace;
    }

    /** The PEM files for TLS, or null. Without these or {@link #tlsManagers}, connections use plain text, which needs a trusted network. */
    public @Nullable TlsFiles tls() {
        return values.tls;
    }

    /** The in-memory keys and certificates for TLS, or null if {@link #tls} applies. */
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

    /** Whether plain-text peers are accepted although TLS is configured. Defaults to false. */
    public boolean plainTextPeers() {
        return values.plainTextPeers;
    }

    boolean accepts(CertificateNames shown, String host) {
        return values.strictHostNames ? shown.coverHost(host) : shown.coverHostByAnyName(host);
    }

    /** A snapshot transfer fails if neither side makes progress for this long. Defaults to 30 s. */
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

    /** Sets the keepalive interval and timeout together, because they are validated against each other. */
    public RSocketTransportConfig withKeepAlive(Duration interval, Duration timeout) {
        return with(draft -> {
            draft.keepAliveInterval = interval;
            draft.keepAliveTimeout = timeout;
        });
    }

    /** Sets the minimum and maximum reconnect delay together, because they are validated against each other. */
    public RSocketTransportConfig withRedialDelay(Duration min, Duration max) {
        return with(draft -> {
            draft.minRedialDelay = min;
            draft.maxRedialDelay = max;
        });
    }

    public RSocketTransportConfig withCloseGrace(Duration closeGrace) {
        return with(draft -> draft.closeGrace = closeGrace);
    }

    /** Enables mutual TLS 1.3 or 1.2. Either all members or none must use TLS, except with {@link #withPlainTextPeers}. */
    public RSocketTransportConfig withTls(TlsFiles tls) {
        return with(draft -> {
            draft.tls = tls;
            draft.tlsManagers = null;
        });
    }

    /**
     * Like {@link #withTls}, but with keys and certificates in memory. The supplier is called every second, on a thread that may block. It
     * must return the same object until the keys or certificates change. Open connections are kept, and new ones use the new keys.
     */
    public RSocketTransportConfig withTlsManagers(Supplier<TlsManagers> managers) {
        return with(draft -> {
            draft.tls = null;
            draft.tlsManagers = managers;
        });
    }

    /**
     * Also allows plain-text connections, so that a running cluster can migrate to TLS. First restart the members one by one with
     * certificates and this option. Then restart them again without the option. In between, anyone who can reach a member can connect to it
     * without a certificate.
     */
    public RSocketTransportConfig withPlainTextPeers(boolean plainTextPeers) {
        return with(draft -> draft.plainTextPeers = plainTextPeers);
    }

    /** Matches host names only against subject alternative names, as RFC 9525 requires. By default, the common name may match too. */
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

    /** The mutable values from which a configuration is built. They are never exposed, and never changed after validation. */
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
