package io.reactorraft.rsocket;

import io.reactorraft.proto.Member;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.rsocket.internal.frames.FrameConnection;
import io.reactorraft.rsocket.internal.frames.HostilePeerException;
import io.reactorraft.rsocket.internal.frames.Lane;
import io.reactorraft.rsocket.internal.network.Linkage;
import io.reactorraft.spi.MemberCertificates;
import io.reactorraft.spi.PeerStatus;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.spi.Transport;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Connects peers with RSocket over TCP. Each member dials every other member and sends on its own connection, so there is one connection in
 * each direction, and no member has to wait for another to connect.
 *
 * <p>The transport does nothing until {@link #start}. It owns its threads, and stops all of them on {@link #close}.
 *
 * <p><b>Threads.</b> See {@link Transport}. Receivers are called on event loops named {@code raft-io-…} and {@code raft-snapshot-…}.
 *
 * <p><b>Message loss.</b> A message is dropped if there is no connection to its recipient, or if the queue is full. The transport counts
 * the message and reports the peer as unreachable. A broken connection causes one such report for all messages in flight.
 */
public final class RSocketTransport implements Transport {

    private static final Logger LOG = LoggerFactory.getLogger(RSocketTransport.class);

    private final RSocketTransportConfig config;
    private final Groups groups = new Groups();
    private final Map<String, List<Member>> namedEarly = new HashMap<>();
    private volatile @Nullable StartedTransport running;
    private volatile List<String> serviceNames = List.of();
    private volatile boolean isInsecure;
    private final StoredTls stored = new StoredTls();
    private @Nullable Probe probe;
    private @Nullable Mono<Void> closing;

    /** A check of whether the port is free. All groups share its result. */
    private record Probe(String listenAddress, Mono<Void> result) {}

    /** Creates a transport with {@link RSocketTransportConfig#defaults}. Used by {@link java.util.ServiceLoader}. */
    public RSocketTransport() {
        this(RSocketTransportConfig.defaults());
    }

    public RSocketTransport(RSocketTransportConfig config) {
        this.config = config;
    }

    @Override
    public void measure(RaftMetrics metrics) {
        groups.measure(metrics);
    }

    @Override
    public void acceptServiceNames(List<String> names) {
        serviceNames = List.copyOf(names);
    }

    @Override
    public void acceptInsecure() {
        isInsecure = true;
    }

    @Override
    public @Nullable MemberCertificates memberCertificates() {
        return config.tlsSource() == null ? stored : null;
    }

    /** Returns null if connections are plain text. */
    private @Nullable TlsSource tlsSource() {
        return stored.isInUse() ? stored : config.tlsSource();
    }

    private boolean needsLoopback() {
        return !isInsecure && tlsSource() == null;
    }

    @Override
    public boolean dialsHosts() {
        return true;
    }

    @Override
    public Mono<Void> probe(String listenAddress) {
        return Mono.defer(() -> probeOnce(listenAddress));
    }

    /** Checks once for all groups that the port is free. Otherwise one group's check could make the port look occupied to another. */
    private synchronized Mono<Void> probeOnce(String listenAddress) {
        Probe latest = probe;
        if (running != null) {
            return Mono.empty();
        }
        if (latest == null || !latest.listenAddress.equals(listenAddress)) {
            Mono<Void> result = Mono.<Void>fromRunnable(() -> Listener.probe(listenAddress))
                    .subscribeOn(RaftSchedulers.blocking())
                    .then(needsLoopback() ? Listener.requireLoopback(listenAddress) : Mono.empty())
                    .doOnError(taken -> forgetProbe())
                    .cache();
            latest = new Probe(listenAddress, result);
            probe = latest;
        }
        return latest.result;
    }

    private synchronized void forgetProbe() {
        probe = null;
    }

    @Override
    public Mono<String> start(Identity self, String listenAddress) {
        return Linkage.defer(() -> startOnce(self, listenAddress));
    }

    private synchronized Mono<String> startOnce(Identity self, String listenAddress) {
        if (closing != null) {
            return Mono.error(new IllegalStateException("the transport is closed: make another one"));
        }
        StartedTransport started = running;
        if (started != null) {
            return started.isFor(self, listenAddress)
                    ? addressOf(started)
                    : Mono.error(new IllegalStateException("the transport was started as " + started
                            + ", and cannot be '" + self.self().getId() + "' on " + listenAddress + " as well"));
        }
        TlsSource source = tlsSource();
        Tls tls = source == null ? null : new Tls(source, config, serviceNames);
        StartedTransport starting = StartedTransport.create(config, groups, self, listenAddress, tls, needsLoopback());
        running = starting;
        namedEarly.forEach(starting::peers);
        namedEarly.clear();
        Mono<String> address = addressOf(starting);
        address.onErrorComplete().subscribe(); // cleans up even if the caller has cancelled
        return address;
    }

    /** Each caller forgets a failed start before it hears of it, or its next try could get the same failure. */
    private Mono<String> addressOf(StartedTransport started) {
        return started.address().doOnError(_ -> forget(started));
    }

    /** Cleans up after a failed start so that it can be retried, for example once the port is free. */
    private synchronized void forget(StartedTransport failed) {
        if (running == failed) {
            running = null;
            probe = null;
            Linkage.defer(failed::close)
                    .subscribe(
                            null, error -> LOG.warn("cannot clean up after a failed start: {}", String.valueOf(error)));
        }
    }

    /** Returns the I/O thread if there is exactly one. With several I/O threads, the Raft loop is faster on its own thread. */
    @Override
    public @Nullable Executor loopThread() {
        StartedTransport started = running;
        return started == null ? null : started.loopThread();
    }

    /** Returns the configured message limit, but at most half of what a connection may queue, because a message is queued as a whole. */
    @Override
    public long maxMessageBytes() {
        return Math.min(config.maxMessageBytes(), FrameConnection.MAX_BACKLOG_BYTES / 2);
    }

    @Override
    public boolean supportsRejoin() {
        return true;
    }

    @Override
    public Disposable join(String groupId, Receiver receiver) {
        Disposable joined = groups.join(groupId, receiver);
        groupChanged(groupId);
        return Disposables.composite(joined, () -> groupChanged(groupId));
    }

    private void groupChanged(String groupId) {
        StartedTransport started = running;
        if (started != null) {
            started.groupChanged(groupId);
        }
    }

    @Override
    public synchronized void peers(String groupId, Collection<Member> peers) {
        List<Member> named = List.copyOf(peers);
        StartedTransport started = running;
        if (started != null) {
            started.peers(groupId, named);
        } else if (closing == null) {
            namedEarly.put(groupId, named);
        }
    }

    @Override
    public void send(String groupId, Message message) {
        if (message.getTypeValue() < MessageType.MSG_PROPOSE_VALUE) {
            throw new IllegalArgumentException("a local message never travels: " + message.getType());
        }
        StartedTransport started = running;
        if (started != null) {
            started.send(groupId, message);
        } else {
            groups.record(Lane.of(message).dropped(), groupId, message.getTo(), 1);
        }
    }

    @Override
    public Mono<Void> sendSnapshot(String peerId, SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        return sending(snapshots -> snapshots.send(peerId, metadata, content));
    }

    /** Sends a snapshot that can be read only once. A reconnect resumes from buffered chunks, and fails if an older chunk is needed. */
    @Override
    public Mono<Void> streamSnapshot(String peerId, SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        return sending(snapshots -> snapshots.stream(peerId, metadata, content));
    }

    private Mono<Void> sending(Function<SnapshotSender, Mono<Void>> transfer) {
        return Mono.defer(() -> {
            StartedTransport started = running;
            return started == null
                    ? Mono.error(new IllegalStateException("the transport is not running"))
                    : transfer.apply(started.snapshots());
        });
    }

    @Override
    public Mono<ByteBuffer> request(String groupId, String address, ByteBuffer body) {
        return requesting(requests -> requests.request(groupId, address, body));
    }

    @Override
    public Mono<ByteBuffer> requestInTurn(String groupId, String address, Supplier<@Nullable ByteBuffer> body) {
        return requesting(requests -> requests.requestInTurn(groupId, address, body));
    }

    private Mono<ByteBuffer> requesting(Function<Requests, Mono<ByteBuffer>> request) {
        return Mono.defer(() -> {
            StartedTransport started = running;
            return started == null
                    ? Mono.error(new NotSentException("the transport is not running"))
                    : request.apply(started.requests());
        });
    }

    @Override
    public void ask(String groupId) {
        StartedTransport started = running;
        if (started != null) {
            started.change(links -> links.ask(groupId));
        }
    }

    @Override
    public List<PeerStatus> status(String groupId) {
        StartedTransport started = running;
        return started == null ? List.of() : started.links().status(groupId);
    }

    /**
     * Returns how many inbound connections were rejected or closed for a violation since the start, by reason. For example, {@code tls}
     * counts callers that used plain text or had no trusted certificate. The log has the details.
     */
    public Map<String, Long> refusals() {
        StartedTransport started = running;
        Map<String, Long> refusals = new TreeMap<>();
        for (HostilePeerException.Kind kind : HostilePeerException.Kind.values()) {
            refusals.put(
                    kind.name().toLowerCase(Locale.ROOT).replace('_', '-'),
                    started == null ? 0 : started.listener().hostile(kind));
        }
        return refusals;
    }

    @Override
    public Mono<Void> close() {
        return Mono.defer(this::closeOnce);
    }

    private synchronized Mono<Void> closeOnce() {
        if (closing == null) {
            StartedTransport started = running;
            running = null;
            closing = started == null
                    ? Mono.empty()
                    : started.close().doFirst(started.snapshots()::close).cache();
        }
        return closing;
    }

    /** Gives tests access to the internals. Throws if the transport is not running. */
    StartedTransport running() {
        return Objects.requireNonNull(running, "the transport is not running");
    }
}
