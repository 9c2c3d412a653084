package io.reactorraft;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.Standing;
import io.reactorraft.spi.PeerStatus;
import io.reactorraft.spi.Transport;
import io.reactorraft.testkit.internal.memory.InMemoryNetwork;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * An {@link InMemoryNetwork} on one thread, with the faults that a test names: which message, answer or address fails, and what a
 * transport knows of its peers. Each hop takes a millisecond. Handshakes, refusals and delivery are those of the transport that the
 * contract checks.
 */
public final class MemoryNetwork {
    private static final Duration HOP = Duration.ofMillis(1);

    /** The RSocket transport answers a removed member for so long, on the connection that the member had. */
    private static final Duration CLOSE_GRACE = Duration.ofSeconds(1);

    private final Scheduler scheduler;
    private final InMemoryNetwork network;
    private final Map<String, Transport.Receiver> receivers = new HashMap<>();
    private final List<PeerStatus> known = new ArrayList<>();
    private final Map<String, Duration> clocks = new HashMap<>();
    private long questions;
    private boolean asksPeers;
    private final Map<String, Long> sent = new HashMap<>();
    private final Map<String, String> answering = new HashMap<>();
    private final Map<String, Ear> earsByAddress = new HashMap<>();
    private final Map<String, Link> links = new HashMap<>();
    private final Set<String> hidden = new HashSet<>();
    private final Set<String> cutOff = new HashSet<>();
    private final Map<String, Consumer<ByteBuffer>> losing = new HashMap<>();
    private final Map<String, Transport.Refusal> refusing = new HashMap<>();
    private final Map<String, Long> namings = new HashMap<>();
    private final Map<String, Set<String>> named = new HashMap<>();
    public final Stalls stalls = new Stalls();
    public final List<String> closed = new ArrayList<>();
    private Predicate<Message> lost = message -> false;
    private Duration snapshotPatience = Duration.ofSeconds(2);
    private long maxMessageBytes = Long.MAX_VALUE;
    private @Nullable String readsOnly;
    private @Nullable String failing;
    private @Nullable String hanging;

    public MemoryNetwork(Scheduler scheduler) {
        this.scheduler = scheduler;
        this.network = new InMemoryNetwork(scheduler, 0);
    }

    /** How far the node's clock is ahead; its peers, and the node itself, measure that at once. */
    public void clock(String id, Duration ahead) {
        clocks.put(id, ahead);
    }

    /** From now on transports know what each peer says of itself. */
    public void askPeers() {
        asksPeers = true;
    }

    /** Nothing but answers about reads gets through to this node. */
    void onlyReadIndexTo(String id) {
        readsOnly = id;
    }

    /** Such messages do not arrive. */
    public void lose(Predicate<Message> messages) {
        lost = messages;
    }

    /** A snapshot may take so long from now on. */
    public void letSnapshotsTake(Duration time) {
        snapshotPatience = time;
    }

    /** Larger messages do not arrive, and transports say so. */
    public void carryAtMost(long bytes) {
        maxMessageBytes = bytes;
        lose(message -> message.getSerializedSize() > bytes);
    }

    /** This step of a start fails: {@code probe} or {@code start}. */
    void failing(String step) {
        failing = step;
    }

    /** This step of a start hangs. */
    void hanging(String step) {
        hanging = step;
    }

    private Mono<Void> step(String name) {
        if (name.equals(hanging)) {
            return Mono.never();
        }
        return name.equals(failing) ? Mono.error(new IllegalStateException(name + " failed")) : Mono.empty();
    }

    /** Nobody who calls this address gets an answer. */
    public void hide(String address) {
        hidden.add(address);
    }

    /** Whoever calls the address is answered again. */
    public void show(String address) {
        hidden.remove(address);
    }

    /** Another node answers at this address. */
    public void answers(String address, String id) {
        answering.put(address, id);
    }

    /** Who asks something of the address is refused; null: no more. */
    public void refuses(String address, Transport.@Nullable Refusal refusal) {
        if (refusal == null) {
            refusing.remove(address);
        } else {
            refusing.put(address, refusal);
        }
    }

    /** How often the node has said who its peers are. */
    public long namings(String id) {
        return namings.getOrDefault(id, 0L);
    }

    /** The peers that the node named last. */
    public Set<String> named(String id) {
        return named.getOrDefault(id, Set.of());
    }

    /** Requests to the node break off before they are answered; each is shown. */
    public void loseAnswers(String id, Consumer<ByteBuffer> seen) {
        losing.put(id, seen);
    }

    /** Requests are answered again. */
    public void answerAgain() {
        losing.clear();
    }

    /** As if its sender had sent it. */
    public void deliver(Message message) {
        Link sender = links.get(message.getFrom());
        deliver(message, sender == null ? ByteString.EMPTY : sender.dataId);
    }

    /** As if it came from this data directory, and no handshake had objected. */
    public void deliver(Message message, ByteString dataId) {
        Objects.requireNonNull(receivers.get(message.getTo())).receive(message, dataId);
    }

    /** As if the node had asked it. */
    public Mono<ByteBuffer> request(String id, String address, ByteBuffer body) {
        return Objects.requireNonNull(links.get(id)).request("default", address, body);
    }

    /** Cuts it off from everybody. */
    public void isolate(String id) {
        cutOff.add(id);
        links.keySet().forEach(other -> cut(id, other));
    }

    private void cut(String id, String other) {
        if (!id.equals(other)) {
            network.cut(id, other);
        }
    }

    public void heal() {
        for (String id : cutOff) {
            links.keySet().stream().filter(other -> !other.equals(id)).forEach(other -> network.mend(id, other));
        }
        cutOff.clear();
    }

    /** The transport of the node takes the peer's process for gone. */
    public void tellGone(String id, String peerId) {
        Objects.requireNonNull(receivers.get(id)).gone(peerId);
    }

    public void tellMet(String id, Member peer) {
        Objects.requireNonNull(receivers.get(id)).met(peer);
    }

    /** Every transport knows this of the peer from now on. */
    public void knows(PeerStatus status) {
        known.removeIf(each -> each.peerId().equals(status.peerId()));
        known.add(status);
    }

    /** Every transport reaches the peer from now on, and hears this of it. */
    public void says(String id, Standing standing) {
        knows(new PeerStatus(id, true, Instant.EPOCH, null, null, null, Duration.ZERO, Duration.ZERO, standing));
    }

    /** How often transports were to ask peers where they stand. */
    public long questions() {
        return questions;
    }

    /** How many pre-votes the node has asked for. */
    public long preVotesAskedBy(String id) {
        return sent(id, MessageType.MSG_PRE_VOTE);
    }

    /** How many messages of this type the node has sent. */
    public long sent(String id, MessageType type) {
        return sent.getOrDefault(id + " " + type, 0L);
    }

    /** A peer says so to the node. */
    public void tell(String id, String peerId, Transport.Refusal refusal) {
        Objects.requireNonNull(receivers.get(id)).refused(peerId, refusal);
    }

    /** What the node says to this peer's handshake. Returns null if the peer is welcome. */
    public Transport.@Nullable Refusal verdictOf(String id, Member peer) {
        return Objects.requireNonNull(receivers.get(id)).judge(peer);
    }

    public Transport transport(String id) {
        Link link = new Link(id);
        Link before = links.put(id, link);
        if (before != null) {
            before.transport.close().subscribe();
        }
        (cutOff.contains(id) ? links.keySet() : cutOff).forEach(other -> cut(id, other));
        return link;
    }

    /** Nothing of this start of the node is heard any more, and it hears nothing. */
    public void kill(String id) {
        Link link = Objects.requireNonNull(links.get(id));
        link.dead = true;
        link.transport.close().subscribe();
        receivers.remove(id);
    }

    /** Passes on what the transport tells a node, except that a peer is gone: the test says when a node learns of that. */
    private final class Ear implements Transport.Receiver {
        private final String id;
        private final Transport.Receiver node;
        private final Map<String, Long> welcomedMillis = new HashMap<>();

        Ear(String id, Transport.Receiver node) {
            this.id = id;
            this.node = node;
        }

        @Override
        public void receive(Message message, ByteString dataId) {
            if (!id.equals(readsOnly) || message.getType() == MessageType.MSG_READ_INDEX_RESPONSE) {
                node.receive(message, dataId);
            }
        }

        @Override
        public void unreachable(String peerId) {
            node.unreachable(peerId);
        }

        @Override
        public Transport.@Nullable Refusal judge(Member peer) {
            Transport.Refusal refusal = node.judge(peer);
            if (refusal == null) {
                welcomedMillis.put(peer.getId(), scheduler.now(TimeUnit.MILLISECONDS));
            }
            return refusal;
        }

        /** Whether the caller was refused as removed, and its connection still stands. */
        boolean isInGrace(String caller, Transport.NotSentException notSent) {
            Transport.Refusal refusal = notSent.refusal();
            Long welcomed = welcomedMillis.get(caller);
            return refusal != null
                    && refusal.verdict() == Verdict.REMOVED
                    && welcomed != null
                    && scheduler.now(TimeUnit.MILLISECONDS) - welcomed < CLOSE_GRACE.toMillis();
        }

        @Override
        public boolean knows(Member peer) {
            return node.knows(peer);
        }

        @Override
        public void refused(String peerId, Transport.Refusal refusal) {
            node.refused(peerId, refusal);
        }

        @Override
        public Standing standing() {
            return node.standing();
        }

        @Override
        public void met(Member peer) {
            node.met(peer);
        }

        @Override
        public Mono<ByteBuffer> request(ByteBuffer body) {
            Consumer<ByteBuffer> loser = losing.get(id);
            if (loser != null) {
                loser.accept(body);
                return broken();
            }
            return node.request(body)
                    .delayElement(HOP, scheduler)
                    .delayUntil(reply -> stalls.untilAnswersPass(id))
                    .flatMap(reply -> arriving(id, reply));
        }

        @Override
        public Mono<Void> snapshot(SnapshotMetadata metadata, Flux<ByteBuffer> content) {
            return node.snapshot(metadata, content);
        }
    }

    /** A reply is lost if the node at either end was cut off meanwhile. */
    private Mono<ByteBuffer> arriving(String id, ByteBuffer reply) {
        return cutOff.contains(id) ? broken() : Mono.just(reply);
    }

    private static Mono<ByteBuffer> broken() {
        return Mono.error(new IllegalStateException("the connection broke"));
    }

    private final class Link implements Transport {
        private final String id;
        private final Transport transport = network.transport();
        private String address = "";
        private ByteString dataId = ByteString.EMPTY;
        private boolean dead;

        Link(String id) {
            this.id = id;
        }

        @Override
        public Mono<Void> probe(String listenAddress) {
            return step("probe");
        }

        @Override
        public Mono<String> start(Identity self, String listenAddress) {
            address = self.self().getAddresses(0);
            dataId = self.self().getDataId();
            return step("start").then(transport.start(self, address));
        }

        @Override
        public Disposable join(String groupId, Receiver receiver) {
            Ear ear = new Ear(id, receiver);
            if (!dead) {
                receivers.put(id, receiver);
                earsByAddress.put(address, ear);
            }
            return Disposables.composite(transport.join(groupId, ear), () -> receivers.remove(id, receiver));
        }

        @Override
        public void peers(String groupId, Collection<Member> peers) {
            if (!dead && !receivers.containsKey(id)) {
                throw new AssertionError(id + " names its peers before its group has joined");
            }
            namings.merge(id, 1L, Long::sum);
            named.put(id, peers.stream().map(Member::getId).collect(Collectors.toSet()));
            afterHop(() -> transport.peers(groupId, peers));
        }

        private void afterHop(Runnable task) {
            scheduler.schedule(task, HOP.toMillis(), TimeUnit.MILLISECONDS);
        }

        /** Never completes for a node that was killed. */
        private Mono<Void> hop() {
            return Mono.delay(HOP, scheduler).flatMap(passed -> dead ? Mono.never() : Mono.empty());
        }

        @Override
        public long maxMessageBytes() {
            return maxMessageBytes;
        }

        @Override
        public void ask(String groupId) {
            questions++;
        }

        @Override
        public List<PeerStatus> status(String groupId) {
            return Stream.concat(known.stream().map(this::asConnected), asked())
                    .filter(status -> !status.peerId().equals(id))
                    .map(status -> clocks.isEmpty() ? status : asSeenHere(status))
                    .toList();
        }

        private PeerStatus asConnected(PeerStatus status) {
            return !cutOff.contains(id) && !cutOff.contains(status.peerId())
                    ? status
                    : PeerStatuses.unreachable(status);
        }

        /** What peers say of whom nothing was made up. */
        private Stream<PeerStatus> asked() {
            return (asksPeers ? receivers : Map.<String, Receiver>of())
                    .entrySet().stream()
                            .filter(peer -> known.stream()
                                    .noneMatch(status -> status.peerId().equals(peer.getKey())))
                            .map(peer -> new PeerStatus(
                                    peer.getKey(),
                                    true,
                                    Instant.EPOCH,
                                    null,
                                    null,
                                    null,
                                    null,
                                    null,
                                    peer.getValue().standing()))
                            .map(this::asConnected);
        }

        private PeerStatus asSeenHere(PeerStatus status) {
            Duration there = clocks.getOrDefault(status.peerId(), Duration.ZERO);
            return PeerStatuses.withSkew(status, there.minus(clocks.getOrDefault(id, Duration.ZERO)));
        }

        @Override
        public void send(String groupId, Message message) {
            if (dead || lost.test(message)) {
                return;
            }
            sent.merge(id + " " + message.getType(), 1L, Long::sum);
            afterHop(() -> transport.send(groupId, message));
        }

        @Override
        public Mono<Void> sendSnapshot(String peerId, SnapshotMetadata metadata, Flux<ByteBuffer> content) {
            return hop().then(content.collectList())
                    .flatMap(buffers -> transport.sendSnapshot(peerId, metadata, Flux.fromIterable(buffers)))
                    .timeout(snapshotPatience, scheduler);
        }

        @Override
        public Mono<ByteBuffer> request(String groupId, String called, ByteBuffer body) {
            return hop().then(Mono.defer(() -> {
                Refusal refusal = refusing.get(called);
                if (refusal != null) {
                    return Mono.error(new NotSentException(refusal, refusal.reason(), new IllegalStateException()));
                }
                if (hidden.contains(called)) {
                    return Mono.error(new NotSentException("no way to " + called));
                }
                Link other = links.get(answering.get(called));
                return transport
                        .request(groupId, other == null ? called : other.address, body)
                        .onErrorResume(NotSentException.class, notSent -> {
                            Ear there = earsByAddress.get(called);
                            return there != null && there.isInGrace(id, notSent)
                                    ? there.request(body)
                                    : Mono.error(notSent);
                        })
                        .flatMap(reply -> arriving(id, reply));
            }));
        }

        @Override
        public Mono<ByteBuffer> requestInTurn(String groupId, String called, Supplier<@Nullable ByteBuffer> body) {
            return stalls.untilThereIsRoom(called).then(Transport.super.requestInTurn(groupId, called, body));
        }

        @Override
        public Mono<Void> close() {
            closed.add(id);
            return transport.close();
        }
    }
}
