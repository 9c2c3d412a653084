package io.reactorraft.testkit.internal.world;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.PeerStatus;
import io.reactorraft.spi.Transport;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * What one process sees of a {@link SimulatedNetwork}. It finds a peer where its group says, and where the peer itself said in its
 * last handshake.
 */
public final class SimulatedTransport implements Transport {

    /** A connection over which nothing comes back is given up after this long, up to twice. */
    private static final long DEAD_PEER_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    /** Requests are written behind messages, and so late at times. */
    private static final int BACKLOG_PERMILLE = 20;

    private static final long LONGEST_BACKLOG_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    private static final long REDIAL_NANOS = TimeUnit.MILLISECONDS.toNanos(700);

    /** No group has joined yet, so nobody could say which process this is. */
    private static final Refusal STARTS = new Refusal(Verdict.NOT_YET, "a node is still starting");

    private final String id;
    private final Incarnation process;
    private final SimulatedNetwork network;
    private final Map<String, Receiver> receivers = new LinkedHashMap<>();
    private final Set<SimulatedTransport> met = new HashSet<>();
    private final Map<SimulatedTransport, Connection> connections = new LinkedHashMap<>();
    private final Map<SimulatedTransport, Refusal> refused = new HashMap<>();
    private final Map<String, String> told = new HashMap<>(); // by peer, the address of its last handshake
    private final Map<String, ByteString> dataIds = new HashMap<>(); // of each group's latest receiver
    private @Nullable Member self;
    private Map<String, List<String>> dialled = Map.of(); // by peer, where the group says that it is
    private boolean closed;

    /** The link's connection on which a handshake succeeded, and what the peer said of itself then. */
    private record Connection(long number, Member shown) {}

    SimulatedTransport(String id, Incarnation process, SimulatedNetwork network) {
        this.id = id;
        this.process = process;
        this.network = network;
    }

    String id() {
        return id;
    }

    Incarnation process() {
        return process;
    }

    boolean closed() {
        return closed;
    }

    void receive(SimulatedTransport from, String groupId, Message message) {
        Receiver receiver = receivers.get(groupId);
        ByteString rejoinedAs = message.getFromDataId();
        if (receiver != null && rejoinedAs.equals(from.dataId(groupId)) && shakeHands(from)) {
            receiver.receive(message, rejoinedAs.isEmpty() && from.self != null ? from.self.getDataId() : rejoinedAs);
        }
    }

    private ByteString dataId(String groupId) {
        return dataIds.getOrDefault(groupId, ByteString.EMPTY);
    }

    /** Who it is to its peers: the clone of a machine has the id of the original. */
    private String memberId() {
        Member known = self;
        return known == null ? id : known.getId();
    }

    /** The process that this one takes for the peer; null: it has moved, and has not called since. */
    @Nullable
    String processOf(String peerId) {
        String last = told.get(peerId);
        List<String> named = dialled.getOrDefault(peerId, List.of());
        if (last == null && named.isEmpty()) {
            return peerId; // bare cores are told no addresses
        }
        String found = last == null ? null : network.processOf(peerId, last);
        for (String address : named) {
            if (found != null && network.at(found) != null) {
                return found;
            }
            String there = network.processOf(peerId, address);
            found = there == null ? found : there;
        }
        return found;
    }

    /** As {@link #processOf}, where the network lets both hear each other. */
    private @Nullable SimulatedTransport reach(String peerId) {
        String process = processOf(peerId);
        return process == null || network.isCut(id, process) || network.isCut(process, id) ? null : network.at(process);
    }

    /** What a handshake would end with now. A peer is told of a verdict once, and when there is news. Null: it is welcome. */
    private @Nullable Refusal refusalOf(SimulatedTransport peer) {
        Member known = peer.self;
        if (known == null) {
            return null;
        }
        if (known.getId().equals(memberId()) && !peer.equals(this)) {
            return new Refusal(
                    Verdict.NOT_ADDRESSEE, "'" + known.getId() + "' is the id of the member that answers, too");
        }
        if (receivers.isEmpty() || peer.receivers.isEmpty()) {
            return STARTS;
        }
        Member other = peer.shown(known);
        for (Receiver receiver : receivers.values()) {
            Refusal refusal = receiver.judge(other);
            if (refusal != null) {
                Refusal last = refused.put(peer, refusal);
                if (refusal.isNotYet() || refusal.isNewsAfter(last)) {
                    disconnect(peer::equals);
                    network.time().after(network.travel(), () -> peer.refusedBy(memberId(), refusal));
                }
                return refusal;
            }
        }
        refused.remove(peer);
        told.put(known.getId(), known.getAddresses(0));
        return null;
    }

    /** They agree to talk to one another. Said once for each connection. */
    private void meet(SimulatedTransport peer) {
        Member known = peer.self;
        if (known != null) {
            connections.put(
                    peer,
                    new Connection(network.connection(new SimulatedNetwork.Link(peer.id, id)), peer.shown(known)));
        }
        if (known != null && met.add(peer)) {
            disconnect(each -> !each.equals(peer) && each.memberId().equals(peer.memberId())); // it took their place
            Member shown = peer.shown(known);
            receivers.values().forEach(receiver -> receiver.met(shown));
        }
    }

    /** As a handshake shows it. */
    private Member shown(Member known) {
        Member.Builder shown = known.toBuilder();
        receivers.forEach((groupId, receiver) ->
                shown.addStandings(receiver.standing().toBuilder().setGroupId(groupId)));
        return shown.build();
    }

    private void refusedBy(String peerId, Refusal refusal) {
        if (!process.dead() && !closed) {
            disconnect(peer -> peer.memberId().equals(peerId)); // their connection ends with a refusal
            receivers.values().forEach(receiver -> receiver.refused(peerId, refusal));
        }
    }

    void gone(String peerId) {
        receivers.values().forEach(receiver -> receiver.gone(peerId));
    }

    void lost(String peerId) {
        if (!process.dead() && !closed) {
            receivers.values().forEach(receiver -> receiver.unreachable(peerId));
        }
    }

    @Override
    public Mono<String> start(Identity identity, String listenAddress) {
        return Mono.fromSupplier(() -> {
            self = identity.self();
            network.listens(id, memberId(), identity.self().getAddresses(0));
            return listenAddress;
        });
    }

    @Override
    public boolean supportsRejoin() {
        return true;
    }

    @Override
    public Disposable join(String groupId, Receiver receiver) {
        receivers.put(groupId, receiver);
        dataIds.put(groupId, receiver.standing().getDataId());
        connections.clear(); // a group that comes or goes calls for a new handshake
        return () -> {
            receivers.remove(groupId, receiver);
            connections.clear();
        };
    }

    @Override
    public void peers(String groupId, Collection<Member> peers) {
        boolean first = dialled.isEmpty();
        Set<String> before = dialled.keySet();
        Map<String, List<String>> now = new LinkedHashMap<>();
        peers.stream()
                .filter(peer -> !peer.getId().equals(memberId()))
                .forEach(peer -> now.put(peer.getId(), peer.getAddressesList()));
        dialled = now;
        disconnect(peer ->
                !before.contains(peer.memberId()) && now.containsKey(peer.memberId())); // and is to say who it is
        network.time().after(0, this::judgeAgain);
        if (first) {
            network.time().after(network.travel(), this::dial);
        }
    }

    /** Messages reach everybody here anyway; but who has none to send hears of a verdict in this way alone. */
    private void dial() {
        if (process.dead() || closed) {
            return;
        }
        for (String each : dialled.keySet()) {
            SimulatedTransport peer = reach(each);
            if (peer != null && process.stoppedForNanos() == 0) {
                var _ = peer.process.stoppedForNanos() > 0 || peer.shakeHands(this);
            }
        }
        network.time().after(REDIAL_NANOS + network.travel(), this::dial);
    }

    /** As with RSocket, connected peers are judged again only when the members change, and by what they said in the handshake. */
    private void judgeAgain() {
        if (!process.dead() && !closed) {
            connections
                    .values()
                    .removeIf(connection -> receivers.values().stream()
                            .anyMatch(receiver -> receiver.judge(connection.shown()) != null));
        }
    }

    private void disconnect(Predicate<SimulatedTransport> peers) {
        met.removeIf(peers);
        connections.keySet().removeIf(peers);
    }

    private boolean isConnectedTo(SimulatedTransport peer) {
        return hasConnection(peer) && peer.hasConnection(this);
    }

    private boolean hasConnection(SimulatedTransport peer) {
        Connection known = connections.get(peer);
        return known != null && known.number() == network.connection(new SimulatedNetwork.Link(peer.id, id));
    }

    private boolean shakeHands(SimulatedTransport caller) {
        if (isConnectedTo(caller)) {
            return true;
        }
        boolean agree = refusalOf(caller) == null && caller.refusalOf(this) == null;
        if (agree) {
            meet(caller);
            caller.meet(this);
        }
        return agree;
    }

    /** Those that can be reached now, and what they say at this moment. */
    @Override
    public List<PeerStatus> status(String groupId) {
        List<PeerStatus> known = new ArrayList<>();
        for (String each : dialled.keySet()) {
            SimulatedTransport peer = reach(each);
            Receiver receiver = peer == null ? null : peer.receivers.get(groupId);
            if (receiver != null) {
                known.add(new PeerStatus(each, true, Instant.EPOCH, null, null, null, null, null, receiver.standing()));
            }
        }
        return known;
    }

    @Override
    public void send(String groupId, Message message) {
        if (!closed) {
            ByteString own = dataId(groupId); // the sender is judged on arrival, and may have rejoined by then
            network.send(
                    this,
                    groupId,
                    own.isEmpty()
                            ? message
                            : message.toBuilder().setFromDataId(own).build());
        }
    }

    @Override
    public Mono<Void> sendSnapshot(String peerId, SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        String to = processOf(peerId);
        if (to == null) {
            return Mono.error(new LostException(peerId));
        }
        return content.map(SimulatedTransport::copy)
                .collectList()
                .flatMap(buffers -> this.<Object>exchange(
                        to,
                        (Receiver receiver) -> receiver.snapshot(metadata, Flux.fromIterable(views(buffers)))
                                .thenReturn(peerId)))
                .then();
    }

    private static List<ByteBuffer> views(List<ByteBuffer> buffers) {
        return buffers.stream().map(ByteBuffer::asReadOnlyBuffer).toList();
    }

    private static ByteBuffer copy(ByteBuffer buffer) {
        return ByteBuffer.allocate(buffer.remaining()).put(buffer.duplicate()).flip();
    }

    @Override
    public Mono<ByteBuffer> request(String groupId, String address, ByteBuffer body) {
        String to = network.idAt(address);
        if (to == null) {
            return Mono.error(new NotSentException("nobody listens at " + address));
        }
        ByteBuffer sent = copy(body);
        return exchange(
                to, receiver -> receiver.request(sent.asReadOnlyBuffer()).map(SimulatedTransport::copy));
    }

    private <T> Mono<T> exchange(String to, Function<Receiver, Mono<T>> call) {
        return Mono.create(sink -> new Exchange<>(to, call, sink).begin());
    }

    @Override
    public Mono<Void> close() {
        return Mono.fromRunnable(() -> {
            if (!closed) {
                closed = true;
                network.ended(id);
            }
        });
    }

    /** One request and its answer. Until the request has arrived it was "not sent"; afterwards a loss leaves it open. */
    private final class Exchange<T> {
        private final String to;
        private final Function<Receiver, Mono<T>> call;
        private final MonoSink<T> sink;
        private final SimulatedNetwork.Link there;
        private final SimulatedNetwork.Link back;
        private final long connection;
        private @Nullable SimulatedTransport reached; // this start of the other process, whose end ends the connection
        private boolean over;

        Exchange(String to, Function<Receiver, Mono<T>> call, MonoSink<T> sink) {
            this.to = to;
            this.call = call;
            this.sink = sink;
            this.there = new SimulatedNetwork.Link(id, to);
            this.back = new SimulatedNetwork.Link(to, id);
            this.connection = network.connection(there);
        }

        void begin() {
            network.time().after(network.travel() + backlog(), () -> whileRunning(process, this::arrive));
            network.time().after(patience(), () -> whileRunning(process, this::look));
        }

        /** A few wait behind others for so long that what was asked later is answered sooner. */
        private long backlog() {
            Dice dice = network.dice();
            return dice.permille(BACKLOG_PERMILLE) ? dice.below(LONGEST_BACKLOG_NANOS) : 0;
        }

        private void arrive() {
            SimulatedTransport other = network.at(to);
            if (other == null || !stands()) {
                boolean known = network.dice().permille(600);
                settle(known ? new NotSentException("no way to " + to) : new LostException(to));
            } else {
                reached = other;
                whileRunning(other.process, () -> serve(other));
            }
        }

        private void serve(SimulatedTransport other) {
            Receiver receiver = other.receivers.values().stream().findFirst().orElse(null);
            if (receiver == null || other.closed) {
                settle(new LostException(to));
                return;
            }
            Refusal refusal = isConnectedTo(other) ? null : other.refusalOf(SimulatedTransport.this);
            if (refusal != null) {
                settle(new NotSentException(refusal, to + " refuses " + id, new LostException(to)));
                return;
            }
            call.apply(receiver)
                    .subscribe(
                            answer -> network.time().after(network.travel(), () -> returned(answer)),
                            error -> network.time()
                                    .after(
                                            network.travel(),
                                            () -> settle(
                                                    error instanceof BusyException busy
                                                            ? busy
                                                            : new LostException(to))));
        }

        private void returned(T answer) {
            if (!stands() || network.losesConnection()) {
                settle(new LostException(to));
            } else {
                tell(done -> done.success(answer));
            }
        }

        /** Now and then: does the other end still answer? */
        private void look() {
            if (!over) {
                SimulatedTransport other = network.at(to);
                if (other == null || (reached != null && reached != other) || !stands()) {
                    settle(new LostException(to));
                } else {
                    network.time().after(patience(), () -> whileRunning(process, this::look));
                }
            }
        }

        private boolean stands() {
            return !network.isCut(id, to)
                    && !network.isCut(to, id)
                    && connection == network.connection(there)
                    && network.connection(back) == network.connection(there);
        }

        private long patience() {
            return network.dice().between(DEAD_PEER_NANOS, 2 * DEAD_PEER_NANOS);
        }

        private void settle(RuntimeException error) {
            tell(done -> done.error(error));
        }

        private void tell(Consumer<MonoSink<T>> outcome) {
            whileRunning(process, () -> {
                if (!over) {
                    over = true;
                    outcome.accept(sink);
                }
            });
        }

        /** On that process's own time: not while it stands still, and never once it is dead. */
        private void whileRunning(Incarnation whose, Runnable task) {
            if (whose.dead()) {
                return;
            }
            if (whose.stoppedForNanos() > 0) {
                network.time().after(whose.stoppedForNanos(), () -> whileRunning(whose, task));
            } else {
                task.run();
            }
        }
    }

    /** The connection broke: whether the request was carried out is not known. */
    private static final class LostException extends RuntimeException {
        private static final long serialVersionUID = 1;

        LostException(String peerId) {
            super("the connection to " + peerId + " broke (simulated)");
        }
    }
}
