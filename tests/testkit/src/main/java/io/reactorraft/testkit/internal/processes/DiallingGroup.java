package io.reactorraft.testkit.internal.processes;

import com.google.protobuf.ByteString;
import io.reactorraft.internal.directory.HandshakeRules;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.Standing;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.PeerStatus;
import io.reactorraft.spi.Transport.Identity;
import io.reactorraft.spi.Transport.Receiver;
import io.reactorraft.spi.Transport.Refusal;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;

/** One group of a {@link DiallingTransport}: its receiver, its peers and its connections. One thread. */
final class DiallingGroup {
    private static final Refusal STARTS = new Refusal(Verdict.NOT_YET, "whoever answers is still starting");

    private final String groupId;
    private final DiallingTransport transport;
    private final SimulatedProcess process;
    private final Map<String, DialledPeer> peers = new LinkedHashMap<>();
    private final Map<SimulatedSocket, Identity> accepted = new LinkedHashMap<>();
    private @Nullable Receiver receiver;
    private ByteString dataId = ByteString.EMPTY; // of the latest receiver

    DiallingGroup(String groupId, DiallingTransport transport) {
        this.groupId = groupId;
        this.transport = transport;
        this.process = transport.process();
    }

    String id() {
        return groupId;
    }

    DiallingTransport transport() {
        return transport;
    }

    SimulatedProcess process() {
        return process;
    }

    boolean hasJoined() {
        return receiver != null;
    }

    void record(Metric metric, String peerId, long value) {
        transport.metrics().record(metric, groupId, peerId, value);
    }

    /** Probes the peers, and closes accepted connections that have been silent for longer than this. */
    void probe(long longestSilenceNanos) {
        List.copyOf(peers.values()).forEach(DialledPeer::probe);
        accepted.keySet().stream()
                .filter(socket -> socket.silenceNanos() > longestSilenceNanos)
                .toList()
                .forEach(SimulatedSocket::close);
    }

    Disposable join(Receiver joining) {
        if (receiver != null) {
            throw new IllegalStateException("group '" + groupId + "' has a receiver already");
        }
        receiver = joining;
        dataId = joining.standing().getDataId();
        process.after(0, () -> {
            judgeAgain();
            List.copyOf(peers.values()).forEach(DialledPeer::dialNow);
        });
        return () -> {
            if (joining.equals(receiver)) {
                receiver = null;
                process.after(0, this::hangUpIfNoGroup);
            }
        };
    }

    private void hangUpIfNoGroup() {
        if (receiver == null) {
            List.copyOf(accepted.keySet()).forEach(SimulatedSocket::close);
            List.copyOf(peers.values()).forEach(DialledPeer::hangUp);
        }
    }

    /** What the group says of itself in a handshake. */
    Identity hello() {
        Identity self = transport.identity();
        if (receiver == null) {
            return self;
        }
        Standing standing = receiver.standing().toBuilder().setGroupId(groupId).build();
        return new Identity(
                self.clusterId(),
                standing.hasGeneration() ? standing.getGeneration() : self.generation(),
                self.self().toBuilder().addStandings(standing).build(),
                self.bootId());
    }

    /** Whether the group still has the data id that it told in this handshake. */
    boolean isAsIn(Identity hello) {
        List<Standing> told = hello.self().getStandingsList();
        return dataId.equals(told.isEmpty() ? ByteString.EMPTY : told.get(0).getDataId());
    }

    /** What stands against a caller; null: nothing. */
    @Nullable
    Refusal judge(Identity caller) {
        Identity self = transport.identity();
        if (!caller.clusterId().equals(self.clusterId())) {
            return new Refusal(Verdict.WRONG_CLUSTER, "the caller belongs to cluster '" + caller.clusterId() + "'");
        }
        if (caller.self().getId().equals(self.self().getId())) {
            return new Refusal(Verdict.NOT_ADDRESSEE, "the caller has the id of the member that answers");
        }
        return receiver == null ? STARTS : objectionTo(caller, false);
    }

    /** What the group has against the other side; null: nothing. If that side has refused already, only its generation counts. */
    @Nullable
    Refusal objectionTo(Identity other, boolean hasRefused) {
        if (receiver == null) {
            return null;
        }
        long theirs = other.generation();
        if (theirs != Identity.NO_GENERATION && theirs < hello().generation() && !receiver.knows(other.self())) {
            return new Refusal(Verdict.WRONG_GENERATION, "the group began anew without the other side");
        }
        return hasRefused ? null : receiver.judge(other.self());
    }

    void accept(SimulatedSocket socket, Identity caller, boolean forMessages) {
        accepted.put(socket, caller);
        socket.onClose(() -> accepted.remove(socket));
        if (forMessages) {
            String id = caller.self().getId();
            DialledPeer guest = peer(caller.self());
            guest.arrived();
            socket.onClose(() -> {
                guest.left();
                releaseIfUnused(id, guest);
            });
        }
    }

    private DialledPeer peer(Member member) {
        return peers.computeIfAbsent(member.getId(), id -> new DialledPeer(id, member.getAddresses(0), this));
    }

    private void releaseIfUnused(String id, DialledPeer peer) {
        if (!peer.isInUse() && peers.remove(id, peer)) {
            peer.release();
        }
    }

    void met(Identity peer) {
        if (receiver != null) {
            receiver.met(peer.self());
        }
    }

    void receive(Message message, Identity sender) {
        if (receiver != null) {
            receiver.receive(
                    message, HandshakeRules.inGroup(sender.self(), groupId).getDataId());
        }
    }

    /** Tells the group in a task of its own, so never within a call of the group. */
    void tell(Consumer<Receiver> news) {
        process.after(0, () -> {
            if (receiver != null && !transport.isClosed()) {
                news.accept(receiver);
            }
        });
    }

    @Nullable
    Receiver receiver() {
        return receiver;
    }

    void name(List<Member> members) {
        String selfId = transport.identity().self().getId();
        Set<String> named = new HashSet<>();
        for (Member member : members) {
            if (!member.getId().equals(selfId) && named.add(member.getId())) {
                peer(member).name(member.getAddresses(0));
            }
        }
        new LinkedHashMap<>(peers).forEach((id, peer) -> {
            if (peer.isNamed() && !named.contains(id)) {
                peer.unname();
                transport.metrics().forget(groupId, id);
                releaseIfUnused(id, peer);
            }
        });
        judgeAgain();
    }

    /** Closes the connections of those whom the group refuses by now. */
    private void judgeAgain() {
        for (DialledPeer peer : List.copyOf(peers.values())) {
            SimulatedDial.Connected way = peer.way();
            if (way != null && isRefused(way.remote())) {
                peer.hangUp();
            }
        }
        new LinkedHashMap<>(accepted).forEach((socket, caller) -> {
            if (isRefused(caller)) {
                socket.close();
            }
        });
    }

    private boolean isRefused(Identity peer) {
        Refusal refusal = objectionTo(peer, false);
        return refusal != null && !refusal.isNotYet();
    }

    void send(Message message) {
        DialledPeer peer = peers.get(message.getTo());
        if (peer != null) {
            peer.send(message);
        } else {
            tell(told -> told.unreachable(message.getTo()));
        }
    }

    @Nullable
    DialledPeer find(String peerId) {
        return peers.get(peerId);
    }

    @Nullable
    DialledPeer peerAt(String address) {
        for (DialledPeer peer : peers.values()) {
            if (peer.address().equals(address)) {
                return peer;
            }
        }
        return null;
    }

    void ask() {
        peers.values().stream().filter(DialledPeer::isNamed).forEach(DialledPeer::ask);
    }

    List<PeerStatus> status() {
        return peers.values().stream()
                .filter(DialledPeer::isNamed)
                .map(DialledPeer::status)
                .toList();
    }

    void close() {
        List.copyOf(peers.values()).forEach(DialledPeer::release);
        peers.clear();
    }
}
