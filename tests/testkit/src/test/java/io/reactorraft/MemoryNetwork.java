package io.reactorraft;

import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.Standing;
import io.reactorraft.spi.PeerStatus;
import io.reactorraft.spi.Transport;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * A network in memory, on one thread: each hop takes a millisecond, and a test says which message, answer or address fails. It stands
 * beside the InMemoryNetwork and the SimulatedNetwork of the test kit because there dice decide what is lost.
 */
final class MemoryNetwork {
    private static final Duration HOP = Duration.ofMillis(1);

    private final Scheduler scheduler;
    private final Map<String, Transport.Receiver> receivers = new HashMap<>();
    private final Map<String, Long> generations = new HashMap<>();
    private final List<PeerStatus> known = new ArrayList<>();
    private final Map<String, Duration> clocks = new HashMap<>();
    private long questions;
    private boolean asksPeers;
    private final Map<String, Long> sent = new HashMap<>();
    private final Map<String, Transport.Refusal> refused = new HashMap<>();
    private final Set<String> met = new HashSet<>();
    private final Map<String, String> idsByAddress = new HashMap<>();
    private final Map<String, String> answering = new HashMap<>();
    private final Map<String, Member> identities = new HashMap<>();
    private final Map<String, Link> links = new HashMap<>();
    private final Set<String> hidden = new HashSet<>();
    private final Set<String> cutOff = new HashSet<>();
    private final Map<String, Consumer<ByteBuffer>> losing = new HashMap<>();
    private final Map<String, Transport.Refusal> refusing = new HashMap<>();
    private final Map<String, Long> namings = new HashMap<>();
    final List<String> closed = new ArrayList<>();
    private Predicate<Message> lost = message -> false;
    private long maxMessageBytes = Long.MAX_VALUE;
    private @Nullable String readsOnly;
    private @Nullable String failing;
    private @Nullable String hanging;

    MemoryNetwork(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** How far the node's clock is ahead; its peers, and the node itself, measure that at once. */
    void clock(String id, Duration ahead) {
        clocks.put(id, ahead);
    }

    /** From now on transports know what each peer says of itself. */
    void askPeers() {
        asksPeers = true;
    }

    /** Nothing but answers about reads gets through to this node. */
    void onlyReadIndexTo(String id) {
        readsOnly = id;
    }

    /** Such messages do not arrive. */
    void lose(Predicate<Message> messages) {
        lost = messages;
    }

    /** Larger messages do not arrive, and transports say so. */
    void carryAtMost(long bytes) {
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
    void hide(String address) {
        hidden.add(address);
    }

    /** Whoever calls the address is answered again. */
    void show(String address) {
        hidden.remove(address);
    }

    /** Another node answers at this address. */
    void answers(String address, String id) {
        answering.put(address, id);
    }

    /** Who asks something of the address is refused; null: no more. */
    void refuses(String address, Transport.@Nullable Refusal refusal) {
        if (refusal == null) {
            refusing.remove(address);
        } else {
            refusing.put(address, refusal);
        }
    }

    /** How often the node has said who its peers are. */
    long namings(String id) {
        return namings.getOrDefault(id, 0L);
    }

    /** Requests to the node break off before they are answered; each is shown. */
    void loseAnswers(String id, Consumer<ByteBuffer> seen) {
        losing.put(id, seen);
    }

    /** Requests are answered again. */
    void answerAgain() {
        losing.clear();
    }

    /** As if its sender had sent it. */
    void deliver(Message message) {
        Objects.requireNonNull(receivers.get(message.getTo())).receive(message);
    }

    /** Cuts it off from everybody. */
    void isolate(String id) {
        cutOff.add(id);
        disconnect(id);
    }

    void heal() {
        cutOff.clear();
    }

    /** The transport of the node takes the peer's process for gone. */
    void tellGone(String id, String peerId) {
        Objects.requireNonNull(receivers.get(id)).gone(peerId);
    }

    /** Every transport knows this of the peer from now on. */
    void knows(PeerStatus status) {
        known.removeIf(each -> each.peerId().equals(status.peerId()));
        known.add(status);
    }

    /** Every transport reaches the peer from now on, and hears this of it. */
    void says(String id, Standing standing) {
        knows(new PeerStatus(id, true, Instant.EPOCH, null, null, null, Duration.ZERO, Duration.ZERO, standing));
    }

    /** How often transports were to ask peers where they stand. */
    long questions() {
        return questions;
    }

    /** How many pre-votes the node has asked for. */
    long preVotesAskedBy(String id) {
        return sent(id, MessageType.MSG_PRE_VOTE);
    }

    /** How many messages of this type the node has sent. */
    long sent(String id, MessageType type) {
        return sent.getOrDefault(id + " " + type, 0L);
    }

    /** A peer says so to the node. */
    void tell(String id, String peerId, Transport.Refusal refusal) {
        Objects.requireNonNull(receivers.get(id)).refused(peerId, refusal);
    }

    Transport transport(String id) {
        Link link = new Link(id);
        links.put(id, link);
        return link;
    }

    /** Nothing of this start of the node is heard any more, and it hears nothing. */
    void kill(String id) {
        Objects.requireNonNull(links.get(id)).dead = true;
        receivers.remove(id);
    }

    private boolean connected(String from, String to) {
        return !cutOff.contains(from) && !cutOff.contains(to) && receivers.containsKey(to);
    }

    /** As a handshake would: each judges the other, and who is refused is told so once, and when there is news. */
    private boolean shakeHands(String from, Transport.Receiver sender, String to, Transport.Receiver receiver) {
        boolean welcome = judge(to, receiver, from, sender) && judge(from, sender, to, receiver);
        if (welcome) {
            introduce(from, sender, receiver, to);
            introduce(to, receiver, sender, from);
        }
        return welcome;
    }

    private void introduce(String peer, Transport.Receiver introduced, Transport.Receiver receiver, String id) {
        if (met.add(id + ">" + peer)) {
            receiver.met(shown(peer, introduced));
        }
    }

    /** As a handshake shows it. */
    private Member shown(String id, Transport.Receiver receiver) {
        return Objects.requireNonNull(identities.get(id)).toBuilder()
                .addStandings(receiver.standing().toBuilder().setGroupId("default"))
                .build();
    }

    /** The connections of the node are gone; whoever talks to it again shakes hands anew. */
    private void disconnect(String id) {
        met.removeIf(pair -> pair.startsWith(id + ">") || pair.endsWith(">" + id));
    }

    private boolean judge(String judge, Transport.Receiver judging, String judged, Transport.Receiver told) {
        Member peer = shown(judged, told);
        long generation = generations.getOrDefault(judged, 0L);
        boolean earlier = generation != Transport.Identity.NO_GENERATION
                && generation < generations.getOrDefault(judge, 0L)
                && !judging.knows(peer);
        Transport.Refusal refusal = earlier
                ? new Transport.Refusal(Verdict.WRONG_GENERATION, "'" + judged + "' is of an earlier generation")
                : judging.judge(peer);
        if (refusal == null) {
            refused.remove(judge + ">" + judged);
        } else {
            disconnect(judged);
            Transport.Refusal last = refused.put(judge + ">" + judged, refusal);
            if (refusal.isNotYet() || refusal.isNewsAfter(last)) {
                told.refused(judge, refusal);
            }
        }
        return refusal == null;
    }

    private final class Link implements Transport {
        private final String id;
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
            idsByAddress.values().removeIf(id::equals);
            idsByAddress.put(self.self().getAddresses(0), id);
            identities.put(id, self.self());
            generations.put(id, self.generation());
            refused.keySet().removeIf(who -> who.endsWith(">" + id));
            disconnect(id);
            return step("start").thenReturn(listenAddress);
        }

        @Override
        public Disposable join(String groupId, Receiver receiver) {
            if (!dead) {
                receivers.put(id, receiver);
            }
            return () -> receivers.remove(id, receiver);
        }

        @Override
        public void peers(String groupId, Collection<Member> peers) {
            if (!dead && !receivers.containsKey(id)) {
                throw new AssertionError(id + " names its peers before its group has joined");
            }
            namings.merge(id, 1L, Long::sum);
            scheduler.schedule(() -> peers.forEach(peer -> greet(peer.getId())), HOP.toMillis(), TimeUnit.MILLISECONDS);
        }

        private void greet(String other) {
            Receiver here = receivers.get(id);
            Receiver there = receivers.get(other);
            if (!other.equals(id) && here != null && there != null && connected(id, other)) {
                shakeHands(id, here, other, there);
            }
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

        /** Nobody knows where a peer stands that cannot be reached. */
        private PeerStatus asConnected(PeerStatus status) {
            return !cutOff.contains(id) && !cutOff.contains(status.peerId())
                    ? status
                    : new PeerStatus(
                            status.peerId(),
                            false,
                            status.since(),
                            status.address(),
                            status.lastFailure(),
                            status.lastFailureAt(),
                            null,
                            null,
                            null);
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
            return new PeerStatus(
                    status.peerId(),
                    status.reachable(),
                    status.since(),
                    status.address(),
                    status.lastFailure(),
                    status.lastFailureAt(),
                    status.roundTrip(),
                    there.minus(clocks.getOrDefault(id, Duration.ZERO)),
                    status.standing());
        }

        @Override
        public void send(String groupId, Message message) {
            if (dead || lost.test(message)) {
                return;
            }
            sent.merge(id + " " + message.getType(), 1L, Long::sum);
            scheduler.schedule(
                    () -> {
                        Receiver there = receivers.get(message.getTo());
                        Receiver here = receivers.get(id);
                        if (message.getTo().equals(readsOnly)
                                && message.getType() != MessageType.MSG_READ_INDEX_RESPONSE) {
                            return;
                        }
                        if (there != null && here != null && connected(id, message.getTo())) {
                            if (shakeHands(id, here, message.getTo(), there)) {
                                there.receive(message);
                            }
                        } else if (here != null) {
                            here.unreachable(message.getTo());
                        }
                    },
                    HOP.toMillis(),
                    TimeUnit.MILLISECONDS);
        }

        @Override
        public Mono<Void> sendSnapshot(String peerId, SnapshotMetadata metadata, Flux<ByteBuffer> content) {
            return Mono.delay(HOP, scheduler)
                    .filter(sent -> !dead)
                    .switchIfEmpty(Mono.never())
                    .then(content.collectList())
                    .flatMap(buffers -> {
                        Receiver there = receivers.get(peerId);
                        return there == null || !connected(id, peerId)
                                ? Mono.error(new IllegalStateException("no way to " + peerId))
                                : there.snapshot(metadata, Flux.fromIterable(buffers));
                    })
                    .timeout(Duration.ofSeconds(2), scheduler);
        }

        @Override
        public Mono<ByteBuffer> request(String groupId, String address, ByteBuffer body) {
            return Mono.delay(HOP, scheduler)
                    .filter(sent -> !dead)
                    .switchIfEmpty(Mono.never())
                    .flatMap(sent -> {
                        Transport.Refusal refusal = refusing.get(address);
                        if (refusal != null) {
                            return Mono.error(
                                    new NotSentException(refusal, refusal.reason(), new IllegalStateException()));
                        }
                        String to = hidden.contains(address)
                                ? null
                                : answering.getOrDefault(address, idsByAddress.get(address));
                        @Nullable Receiver there = to == null ? null : receivers.get(to);
                        if (to == null || there == null || !connected(id, to)) {
                            return Mono.error(new NotSentException("no way to " + address));
                        }
                        Receiver here = receivers.get(id);
                        Transport.Refusal verdict = here == null ? null : there.judge(shown(id, here));
                        // The connection of one that was removed stands for a while.
                        if (verdict != null && verdict.verdict() == Verdict.WIPED) {
                            return Mono.error(
                                    new NotSentException(verdict, verdict.reason(), new IllegalStateException()));
                        }
                        Consumer<ByteBuffer> loser = losing.get(to);
                        if (loser != null) {
                            loser.accept(body);
                            return Mono.error(new IllegalStateException("the connection broke"));
                        }
                        return there.request(body)
                                .delayElement(HOP, scheduler)
                                .flatMap(reply -> connected(id, to)
                                        ? Mono.just(reply)
                                        : Mono.error(new IllegalStateException("the connection broke")));
                    });
        }

        @Override
        public Mono<Void> close() {
            closed.add(id);
            return Mono.empty();
        }
    }
}
