package io.reactorraft.rsocket;

import io.reactorraft.proto.Member;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.rsocket.internal.frames.FrameConnection;
import io.reactorraft.rsocket.internal.frames.HostilePeerException;
import io.reactorraft.rsocket.internal.frames.Lane;
import io.reactorraft.rsocket.internal.network.Linkage;
import io.reactorraft.spi.PeerStatus;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.spi.RaftSchedulers;
import io.reactorraft.spi.Transport;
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
 * Peers over RSocket on TCP: each member dials every other one and sends on its own connection, so that there is one
 * channel for each direction and nobody waits for the other to call.
 *
 * <p>Does nothing until {@link #start}; owns every thread it makes, and gives back all of them on {@link #close}.
 *
 * <p><b>Threads.</b> As {@link Transport} says. Receivers are called on event loops named {@code raft-io-…} and {@code
 * raft-snapshot-…}.
 *
 * <p><b>Loss.</b> A message is dropped, counted and reported where no connection to its addressee stands or too much
 * waits for it already. What was on its way when a connection broke is reported once.
 */
public final class RSocketTransport implements Transport {

    private static final Logger LOG = LoggerFactory.getLogger(RSocketTransport.class);

    private final RSocketTransportConfig config;
    private final Groups groups = new Groups();
    private final Map<String, List<Member>> namedEarly = new HashMap<>();
    private volatile @Nullable StartedTransport running;
    private volatile List<String> serviceNames = List.of();
    private @Nullable Probe probe;
    private @Nullable Mono<Void> closing;

    /** A check of whether the port is free. All groups share its result. */
    private record Probe(String listenAddress, Mono<Void> result) {}

    /** With {@link RSocketTransportConfig#defaults}; for {@link java.util.ServiceLoader}. */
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
    public boolean dialsHosts() {
        return true;
    }

    @Override
    public Mono<Void> probe(String listenAddress) {
        return Mono.defer(() -> probeOnce(listenAddress));
    }

    /** Groups may start at the same time. If each probed for itself, it could take another one's probe for a port that is in use. */
    private synchronized Mono<Void> probeOnce(String listenAddress) {
        Probe latest = probe;
        if (running != null) {
            return Mono.empty();
        }
        if (latest == null || !latest.listenAddress.equals(listenAddress)) {
            Mono<Void> result = Mono.<Void>fromRunnable(() -> Listener.probe(listenAddress))
                    .subscribeOn(RaftSchedulers.blocking())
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
                    ? started.address()
                    : Mono.error(new IllegalStateException("the transport was started as " + started
                            + ", and cannot be '" + self.self().getId() + "' on " + listenAddress + " as well"));
        }
        StartedTransport starting = StartedTransport.create(config, groups, self, listenAddress, serviceNames);
        running = starting;
        namedEarly.forEach(starting::peers);
        namedEarly.clear();
        Mono<String> address = starting.address();
        address.subscribe(bound -> {}, error -> forget(starting)); // also if the caller has left by then
        return address;
    }

    /** A port that was taken may be free the next time. */
    private synchronized void forget(StartedTransport failed) {
        if (running == failed) {
            running = null;
            probe = null;
        }
        Linkage.defer(failed::close)
                .subscribe(null, error -> LOG.warn("cannot clean up after a failed start: {}", String.valueOf(error)));
    }

    /** The thread of the connections, if there is one only: with several, the loop does better on a thread of its own. */
    @Override
    public @Nullable Executor loopThread() {
        StartedTransport started = running;
        return started == null ? null : started.loopThread();
    }

    /** A message waits for the socket as a whole, so it may take only a part of what a connection holds. */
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

    /** After a broken connection the transfer continues from its latest chunks. If those do not suffice, it fails. */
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
     * Connections that were refused or cut since the start because of what came over them, by reason: {@code tls} for instance,
     * where the other side spoke plain text or had no certificate that counts here. The log says more.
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

    /** For tests, what is inside; fails where the transport does not run. */
    StartedTransport running() {
        return Objects.requireNonNull(running, "the transport is not running");
    }
}
