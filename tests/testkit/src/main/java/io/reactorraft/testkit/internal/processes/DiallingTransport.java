package io.reactorraft.testkit.internal.processes;

import io.reactorraft.proto.Member;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.PeerStatus;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.Transport;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The transport of a {@link SimulatedProcess}. It knows as little as the transport on RSocket, and has the same default times: it dials
 * addresses, judges peers by their handshakes, dials back whoever calls, and probes. Unlike there, each group has connections of its own
 * for its messages. One thread.
 */
final class DiallingTransport implements Transport {
    private static final long PROBE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(4);

    private final SimulatedProcess process;
    private final Map<String, DiallingGroup> groups = new LinkedHashMap<>();
    private RaftMetrics metrics = RaftMetrics.NONE;
    private @Nullable Identity identity;
    private boolean isClosed;

    DiallingTransport(SimulatedProcess process) {
        this.process = process;
    }

    SimulatedProcess process() {
        return process;
    }

    boolean isClosed() {
        return isClosed;
    }

    Identity identity() {
        return Objects.requireNonNull(identity, "the transport is not started");
    }

    RaftMetrics metrics() {
        return metrics;
    }

    DiallingGroup group(String groupId) {
        return groups.computeIfAbsent(groupId, id -> new DiallingGroup(id, this));
    }

    @Override
    public void measure(RaftMetrics to) {
        metrics = to;
    }

    @Override
    public Mono<String> start(Identity self, String listenAddress) {
        return Mono.fromSupplier(() -> {
            if (isClosed
                    || (identity != null
                            && !identity.self().getId().equals(self.self().getId()))) {
                throw new IllegalStateException("the transport is closed, or was started as another member");
            }
            if (identity == null) {
                if (process.listener() != null) {
                    throw new StartRefusedException(
                            StartRefusedException.Kind.ADDRESS,
                            "cannot listen on " + listenAddress + ": address already in use");
                }
                identity = self;
                process.listen(this);
                process.after(PROBE_INTERVAL_NANOS, this::probeAll);
            }
            return process.address();
        });
    }

    private void probeAll() {
        if (!isClosed) {
            List.copyOf(groups.values()).forEach(group -> group.probe(3 * PROBE_INTERVAL_NANOS));
            process.after(PROBE_INTERVAL_NANOS, this::probeAll);
        }
    }

    @Override
    public boolean supportsRejoin() {
        return true;
    }

    @Override
    public Disposable join(String groupId, Receiver receiver) {
        return group(groupId).join(receiver);
    }

    @Override
    public void peers(String groupId, Collection<Member> members) {
        List<Member> named = List.copyOf(members);
        process.after(0, () -> {
            if (!isClosed && identity != null) {
                group(groupId).name(named);
            }
        });
    }

    @Override
    public void send(String groupId, Message message) {
        group(groupId).send(message);
    }

    @Override
    public Mono<Void> sendSnapshot(String peerId, SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        DiallingGroup group = group(metadata.getGroupId());
        return content.map(DiallingTransport::copy).collectList().flatMap(buffers -> {
            DialledPeer peer = group.find(peerId);
            if (peer == null) {
                return Mono.error(new NotSentException("'" + peerId + "' is no peer"));
            }
            return new SimulatedRequest<>(
                            group,
                            other -> other.snapshot(metadata, Flux.fromIterable(buffers))
                                    .thenReturn(peerId))
                    .onNewConnection(peer.address(), peerId)
                    .then();
        });
    }

    @Override
    public Mono<ByteBuffer> request(String groupId, String address, ByteBuffer body) {
        ByteBuffer sent = copy(body);
        return Mono.defer(() -> {
            if (isClosed || identity == null) {
                return Mono.error(new NotSentException("the transport is closed, or not started"));
            }
            SimulatedRequest<ByteBuffer> request = new SimulatedRequest<>(
                    group(groupId),
                    other -> other.request(sent.asReadOnlyBuffer()).map(DiallingTransport::copy));
            DialledPeer peer = peerAt(address);
            if (peer == null || peer.isRefused()) {
                return request.onNewConnection(address, "");
            }
            SimulatedDial.Connected way = peer.way();
            return way == null ? Mono.error(new NotSentException("not connected to " + address)) : request.on(way);
        });
    }

    private @Nullable DialledPeer peerAt(String address) {
        for (DiallingGroup group : groups.values()) {
            DialledPeer peer = group.peerAt(address);
            if (peer != null) {
                return peer;
            }
        }
        return null;
    }

    private static ByteBuffer copy(ByteBuffer buffer) {
        return ByteBuffer.allocate(buffer.remaining()).put(buffer.duplicate()).flip();
    }

    @Override
    public void ask(String groupId) {
        group(groupId).ask();
    }

    @Override
    public List<PeerStatus> status(String groupId) {
        return group(groupId).status();
    }

    @Override
    public Mono<Void> close() {
        return Mono.create(sink -> process.after(0, () -> {
            isClosed = true;
            if (equals(process.listener())) {
                process.listen(null);
                groups.values().forEach(DiallingGroup::close);
                List.copyOf(process.sockets()).forEach(SimulatedSocket::close);
            }
            sink.success();
        }));
    }
}
