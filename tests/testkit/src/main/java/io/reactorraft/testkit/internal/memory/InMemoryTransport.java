package io.reactorraft.testkit.internal.memory;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.Standing;
import io.reactorraft.spi.DialRefusedException;
import io.reactorraft.spi.PeerStatus;
import io.reactorraft.spi.Transport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * A transport of an {@link InMemoryNetwork}. Its receivers are called on one worker, in the order in which messages were
 * sent to it.
 */
public final class InMemoryTransport implements Transport {

    /** The queue limit for one peer. Further messages are dropped, and the peer is reported as unreachable. */
    public static final int MAX_QUEUED_MESSAGES = 4_096;

    private final InMemoryNetwork network;
    private final Scheduler.Worker worker;
    private final Map<String, Receiver> receivers = new ConcurrentHashMap<>();
    private final Map<String, Map<String, Member>> peers = new ConcurrentHashMap<>();
    private final Map<String, Member> guests = new ConcurrentHashMap<>();
    private final Map<String, AtomicInteger> queued = new ConcurrentHashMap<>();
    private final Map<Way, Refusal> refusals = new ConcurrentHashMap<>();
    private final Map<Way, Loss> lost = new ConcurrentHashMap<>();
    private final Map<Way, Instant> reachedSince = new ConcurrentHashMap<>();
    private final Map<Way, ByteString> met = new ConcurrentHashMap<>(); // which start of the group there
    private final Map<String, ByteString> dataIds = new ConcurrentHashMap<>(); // of each group's latest receiver
    private final Sinks.Empty<Void> gone = Sinks.empty();
    private @Nullable String listenAddress;
    private volatile @Nullable String address;
    private volatile @Nullable Identity identity;
    private volatile boolean closed;

    InMemoryTransport(InMemoryNetwork network, Scheduler.Worker worker) {
        this.network = network;
        this.worker = worker;
    }

    @Nullable
    Identity identity() {
        return closed ? null : identity;
    }

    @Override
    public Mono<String> start(Identity self, String listenAddress) {
        return Mono.fromCallable(() -> {
            String bound = bind(self, listenAddress);
            network.contactAll();
            return bound;
        });
    }

    private synchronized String bind(Identity self, String listenAddress) {
        if (closed) {
            throw new IllegalStateException("the transport is closed: make another one");
        }
        Identity started = identity;
        String bound = address;
        if (started == null || bound == null) {
            bound = network.bind(this, listenAddress);
            this.listenAddress = listenAddress;
            address = bound;
            identity = self;
        } else if (!isSameMember(started, self) || !listenAddress.equals(this.listenAddress)) {
            throw new IllegalStateException("the transport was started as '"
                    + started.self().getId() + "' on " + bound + ", and cannot be '"
                    + self.self().getId() + "' on " + listenAddress + " as well");
        }
        return bound;
    }

    /** Groups that share a transport are one member. Boot ids, tags and generations are their own. */
    private static boolean isSameMember(Identity one, Identity other) {
        return one.clusterId().equals(other.clusterId())
                && one.self().getId().equals(other.self().getId())
                && one.self().getDataId().equals(other.self().getDataId());
    }

    @Override
    public boolean supportsRejoin() {
        return true;
    }

    private ByteString dataId(String groupId) {
        return dataIds.getOrDefault(groupId, ByteString.EMPTY);
    }

    @Override
    public Disposable join(String groupId, Receiver receiver) {
        if (receivers.putIfAbsent(groupId, receiver) != null) {
            throw new IllegalStateException(
                    "group '" + groupId + "' has a receiver already: dispose of it before another one joins");
        }
        dataIds.put(groupId, receiver.standing().getDataId());
        network.contactAll(groupId); // before, this group had no verdict
        return Disposables.composite(() -> {
            Identity self = identity();
            if (receivers.remove(groupId, receiver) && self != null) {
                network.tellGone(self, Set.of(groupId));
            }
        });
    }

    @Override
    public void peers(String groupId, Collection<Member> members) {
        Map<String, Member> named = new ConcurrentHashMap<>();
        members.forEach(member -> named.put(member.getId(), member));
        Map<String, Member> before = peers.put(groupId, named);
        met.keySet()
                .removeIf(
                        way -> // who is named anew says again who it is
                        way.groupId().equals(groupId)
                                        && named.containsKey(way.peerId())
                                        && (before == null || !before.containsKey(way.peerId())));
        network.contactAll(groupId); // others may be refused from now on
    }

    /** Meets whom its groups name and have not met yet. */
    void contactPeers() {
        peers.keySet().forEach(this::contactPeers);
    }

    /** As {@link #contactPeers()}, for one group. */
    void contactPeers(String groupId) {
        Identity self = identity();
        if (self != null) {
            peers.getOrDefault(groupId, Map.of()).values().stream()
                    .filter(member -> !member.getId().equals(self.self().getId()))
                    .forEach(member -> contact(groupId, self, member));
        }
    }

    /** As a handshake for one group would: each side judges the other. Null: nothing passes. */
    private @Nullable InMemoryTransport contact(String groupId, Identity self, Member member) {
        Way way = new Way(member.getId(), groupId);
        InMemoryTransport other = reach(self, member);
        Identity identity = other == null ? null : other.identity();
        if (other == null || identity == null) {
            lost.putIfAbsent(way, new Loss("nobody answers", Instant.now()));
            return null;
        }
        Identity caller = shown(groupId, self);
        Identity answerer = other.shown(groupId, identity);
        Refusal theirs = other.receivers.containsKey(groupId)
                ? other.judge(groupId, caller)
                : new Refusal(Verdict.NOT_YET, "group '" + groupId + "' does not run there");
        if (theirs != null && isToBeTold(refusals.put(way, theirs), theirs)) {
            tell(groupId, receiver -> receiver.refused(member.getId(), theirs));
        }
        if (theirs != null || judge(groupId, answerer) != null) {
            lost.putIfAbsent(way, new Loss("refused", Instant.now()));
            return null;
        }
        refusals.remove(way);
        if (lost.remove(way) != null || !reachedSince.containsKey(way)) {
            reachedSince.put(way, Instant.now());
        }
        meet(groupId, answerer);
        other.guests.put(self.self().getId(), self.self());
        other.meet(groupId, caller);
        return other;
    }

    private static boolean isToBeTold(@Nullable Refusal before, Refusal now) {
        return now.isNotYet() || now.isNewsAfter(before);
    }

    /** As a handshake shows the group, with its own generation and its own start. */
    private Identity shown(String groupId, Identity self) {
        Receiver receiver = receivers.get(groupId);
        if (receiver == null) {
            return self;
        }
        Standing standing = receiver.standing().toBuilder().setGroupId(groupId).build();
        return new Identity(
                self.clusterId(),
                standing.hasGeneration() ? standing.getGeneration() : self.generation(),
                self.self().toBuilder().addStandings(standing).build(),
                standing.getRunId().isEmpty() ? self.bootId() : standing.getRunId());
    }

    /** Where the group says that the member is, else where it says so itself. */
    private @Nullable InMemoryTransport reach(Identity self, Member member) {
        InMemoryTransport named = network.reach(self, member);
        Member guest = guests.get(member.getId());
        return named == null && guest != null ? network.reach(self, guest) : named;
    }

    /** What the group has against the peer; a group that is not here has nothing. */
    private @Nullable Refusal judge(String groupId, Identity peer) {
        Receiver receiver = receivers.get(groupId);
        Identity self = identity();
        if (receiver == null || self == null) {
            return null;
        }
        long own = shown(groupId, self).generation();
        boolean isEarlier = peer.generation() != Identity.NO_GENERATION && peer.generation() < own;
        return isEarlier && !receiver.knows(peer.self())
                ? new Refusal(
                        Verdict.WRONG_GENERATION,
                        "'" + peer.self().getId() + "' is of generation " + peer.generation() + ", not " + own)
                : receiver.judge(peer.self());
    }

    @Override
    public List<PeerStatus> status(String groupId) {
        Identity self = identity();
        return self == null
                ? List.of()
                : peers.getOrDefault(groupId, Map.of()).values().stream()
                        .filter(member -> !member.getId().equals(self.self().getId()))
                        .map(member -> status(groupId, self, member))
                        .toList();
    }

    private PeerStatus status(String groupId, Identity self, Member member) {
        Way way = new Way(member.getId(), groupId);
        InMemoryTransport other = contact(groupId, self, member);
        Loss loss = lost.get(way);
        Receiver receiver = other == null ? null : other.receivers.get(groupId);
        Instant reached = reachedSince.getOrDefault(way, Instant.EPOCH);
        return new PeerStatus(
                member.getId(),
                other != null,
                loss == null ? reached : loss.at(),
                other == null ? null : other.address,
                loss == null ? null : loss.reason(),
                loss == null ? null : loss.at(),
                other == null ? null : Duration.ZERO,
                other == null ? null : Duration.ZERO,
                receiver == null ? null : receiver.standing());
    }

    /** The process that this member was has ended, or these groups in it have. */
    void ended(Identity process, Collection<String> groups) {
        String peerId = process.self().getId();
        Identity self = identity();
        if (self == null || network.isCut(self.self().getId(), peerId)) {
            return;
        }
        for (String groupId : groups) {
            if (met.remove(new Way(peerId, groupId)) != null) {
                tell(groupId, receiver -> receiver.gone(peerId));
            }
        }
    }

    private record Loss(String reason, Instant at) {}

    /** What one group has to do with one peer. */
    private record Way(String peerId, String groupId) {}

    private void meet(String groupId, Identity peer) {
        if (!peer.bootId().equals(met.put(new Way(peer.self().getId(), groupId), peer.bootId()))) {
            tell(groupId, receiver -> receiver.met(peer.self()));
        }
    }

    private void tell(String groupId, Consumer<Receiver> news) {
        post(() -> {
            Receiver receiver = receivers.get(groupId);
            if (receiver != null) {
                news.accept(receiver);
            }
        });
    }

    @Override
    public void send(String groupId, Message message) {
        if (message.getTypeValue() < MessageType.MSG_PROPOSE_VALUE) {
            throw new IllegalArgumentException("a local message never travels: " + message.getType());
        }
        Identity self = identity();
        Member peer = find(groupId, message.getTo());
        if (self == null || peer == null || !handOver(groupId, message, self, peer)) {
            unreachable(groupId, message.getTo());
        }
    }

    private boolean handOver(String groupId, Message message, Identity self, Member peer) {
        ByteString from = dataId(groupId);
        InMemoryTransport other =
                from.isEmpty() || receivers.containsKey(groupId) ? contact(groupId, self, peer) : null;
        if (other == null) {
            return false;
        }
        ByteString to = other.dataId(groupId);
        AtomicInteger waiting = queued.computeIfAbsent(peer.getId(), id -> new AtomicInteger());
        if (waiting.incrementAndGet() > MAX_QUEUED_MESSAGES) {
            waiting.decrementAndGet();
            return false;
        }
        other.post(() -> {
            waiting.decrementAndGet();
            boolean haveSameData = from.equals(dataId(groupId)) && to.equals(other.dataId(groupId));
            if (closed || other != reach(self, peer) || !haveSameData) {
                unreachable(groupId, peer.getId());
            } else if (!network.loses()) {
                other.deliver(groupId, message, from.isEmpty() ? self.self().getDataId() : from);
            }
        });
        return true;
    }

    private void deliver(String groupId, Message message, ByteString dataId) {
        Receiver receiver = receivers.get(groupId);
        if (receiver != null) {
            receiver.receive(message, dataId);
        }
    }

    /** Where the group says that the peer is, else where another group does, or the peer itself. */
    private @Nullable Member find(String groupId, String peerId) {
        Member own = peers.getOrDefault(groupId, Map.of()).get(peerId);
        return own != null
                ? own
                : peers.values().stream()
                        .map(named -> named.get(peerId))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElseGet(() -> guests.get(peerId));
    }

    private void unreachable(String groupId, String peerId) {
        tell(groupId, receiver -> receiver.unreachable(peerId));
    }

    @Override
    public Mono<ByteBuffer> request(String groupId, String address, ByteBuffer body) {
        ByteBuffer copy =
                ByteBuffer.allocate(body.remaining()).put(body.duplicate()).flip();
        return Mono.defer(
                () -> ask(groupId, network.at(address), address, receiver -> receiver.request(copy.duplicate())));
    }

    @Override
    public Mono<Void> sendSnapshot(String peerId, SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        return Mono.defer(() -> {
            Identity self = identity();
            Member member = find(metadata.getGroupId(), peerId);
            InMemoryTransport other = self == null || member == null ? null : reach(self, member);
            return ask(
                    metadata.getGroupId(), other, "'" + peerId + "'", receiver -> receiver.snapshot(metadata, content));
        });
    }

    private <T> Mono<T> ask(
            String groupId, @Nullable InMemoryTransport other, String whom, Function<Receiver, Mono<T>> question) {
        Identity self = identity();
        Identity identity = other == null ? null : other.identity();
        if (self == null
                || (identity != null
                        && network.isCut(self.self().getId(), identity.self().getId()))) {
            return Mono.error(new NotSentException("cannot reach " + whom));
        }
        if (other == null || identity == null || !self.clusterId().equals(identity.clusterId())) {
            DialRefusedException.Kind kind =
                    identity == null ? DialRefusedException.Kind.CONNECTION : DialRefusedException.Kind.HANDSHAKE;
            return Mono.error(new NotSentException(
                    "cannot reach " + whom, new DialRefusedException(kind, "cannot reach " + whom, null)));
        }
        Receiver receiver = other.receivers.get(groupId);
        if (receiver == null) {
            return Mono.error(new NotSentException(
                    "'" + identity.self().getId() + "' does not take part in group '" + groupId + "' yet"));
        }
        Refusal refusal = other.judge(groupId, shown(groupId, self));
        if (refusal != null) {
            return Mono.error(new NotSentException(refusal, refusal.reason(), new IllegalStateException("refused")));
        }
        Mono<T> answer = Mono.create(sink -> other.post(
                () -> sink.onDispose(question.apply(receiver).subscribe(sink::success, sink::error, sink::success))));
        Mono<T> lost = Mono.firstWithSignal(gone.asMono(), other.gone.asMono())
                .then(Mono.error(() -> new IllegalStateException("the connection to " + whom + " was lost")));
        return Mono.firstWithSignal(answer, lost);
    }

    @Override
    public Mono<Void> close() {
        return Mono.fromRunnable(() -> {
            Identity ended = closed ? null : identity;
            closed = true;
            network.unbind(this);
            if (ended != null) {
                network.tellGone(ended, receivers.keySet());
            }
            gone.tryEmitEmpty();
            worker.dispose();
        });
    }

    private void post(Runnable task) {
        if (!closed) {
            try {
                worker.schedule(task);
            } catch (RejectedExecutionException closedMeanwhile) {
                // Whoever closed it wants to hear nothing more.
            }
        }
    }
}
