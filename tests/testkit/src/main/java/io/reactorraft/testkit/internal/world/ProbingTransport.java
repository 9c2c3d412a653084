package io.reactorraft.testkit.internal.world;

import io.reactorraft.proto.Member;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.Standing;
import io.reactorraft.spi.PeerStatus;
import io.reactorraft.spi.Transport;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A {@link SimulatedTransport} that knows as little of its peers as a real transport: what they answered to the last probe. A peer that
 * cannot be reached stays in the list, with its last answer. One group, one thread.
 */
public final class ProbingTransport implements Transport {
    private static final long PROBE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long LONGEST_ROUND_TRIP_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final SimulatedTransport transport;
    private final VirtualTime time;
    private final Dice dice;
    private Map<String, PeerStatus> known = new LinkedHashMap<>();

    public ProbingTransport(SimulatedTransport transport, VirtualTime time, Dice dice) {
        this.transport = transport;
        this.time = time;
        this.dice = dice;
    }

    @Override
    public boolean supportsRejoin() {
        return transport.supportsRejoin();
    }

    @Override
    public Disposable join(String groupId, Receiver receiver) {
        probeRegularly(groupId);
        return transport.join(groupId, receiver);
    }

    private void probeRegularly(String groupId) {
        if (!transport.closed() && !transport.process().dead()) {
            ask(groupId);
            time.after(PROBE_INTERVAL_NANOS, () -> probeRegularly(groupId));
        }
    }

    @Override
    public void ask(String groupId) {
        time.after(dice.below(LONGEST_ROUND_TRIP_NANOS), () -> {
            known.replaceAll((id, last) -> unreachable(id, last.standing()));
            transport.status(groupId).forEach(answer -> known.replace(answer.peerId(), answer));
        });
    }

    @Override
    public void peers(String groupId, Collection<Member> peers) {
        Map<String, PeerStatus> named = new LinkedHashMap<>();
        peers.stream()
                .map(Member::getId)
                .filter(id -> !id.equals(transport.id()))
                .forEach(id -> named.put(id, known.getOrDefault(id, unreachable(id, null))));
        known = named;
        transport.peers(groupId, peers);
        ask(groupId);
    }

    private static PeerStatus unreachable(String id, @Nullable Standing last) {
        return new PeerStatus(id, false, Instant.EPOCH, null, null, null, null, null, last);
    }

    @Override
    public List<PeerStatus> status(String groupId) {
        for (PeerStatus now : transport.status(groupId)) {
            known.computeIfPresent(now.peerId(), (id, last) -> hasRestarted(last, now) ? unreachable(id, null) : last);
        }
        return List.copyOf(known.values());
    }

    /** Its connection broke then, and a real transport forgets the answers that came over it. */
    private static boolean hasRestarted(PeerStatus last, PeerStatus now) {
        Standing before = last.standing();
        Standing after = now.standing();
        return last.reachable()
                && before != null
                && after != null
                && !before.getRunId().equals(after.getRunId());
    }

    @Override
    public Mono<String> start(Identity self, String listenAddress) {
        return transport.start(self, listenAddress);
    }

    @Override
    public void send(String groupId, Message message) {
        transport.send(groupId, message);
    }

    @Override
    public Mono<Void> sendSnapshot(String peerId, SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        return transport.sendSnapshot(peerId, metadata, content);
    }

    @Override
    public Mono<ByteBuffer> request(String groupId, String address, ByteBuffer body) {
        return transport.request(groupId, address, body);
    }

    @Override
    public Mono<Void> close() {
        return transport.close();
    }
}
