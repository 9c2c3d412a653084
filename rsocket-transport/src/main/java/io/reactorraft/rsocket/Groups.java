package io.reactorraft.rsocket;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.Probe;
import io.reactorraft.proto.ProbeReply;
import io.reactorraft.proto.Standing;
import io.reactorraft.rsocket.internal.standings.Introduction;
import io.reactorraft.rsocket.internal.standings.OwnStandings;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.spi.Transport.Receiver;
import io.reactorraft.spi.Transport.Refusal;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * The groups that share this transport, each with its receiver. Thread-safe.
 *
 * <p>A receiver that throws breaks its own contract; it is named in the log, and neither the connection nor the other
 * groups suffer for it.
 */
final class Groups {

    private static final Logger LOG = LoggerFactory.getLogger(Groups.class);

    private final Map<String, Receiver> receivers = new ConcurrentHashMap<>();

    /** Of the groups that have rejoined. An id stays until the group's next receiver, since a node that has left may still send. */
    private final Map<String, ByteString> dataIds = new ConcurrentHashMap<>();

    private final OwnStandings standings = new OwnStandings();
    private volatile RaftMetrics metrics = RaftMetrics.NONE;

    synchronized Disposable join(String groupId, Receiver receiver) {
        if (receivers.containsKey(groupId)) {
            throw new IllegalStateException(
                    "group '" + groupId + "' has a receiver already: dispose of it before another one joins");
        }
        Standing standing = receiver.standing();
        ByteString dataId = standing.getDataId();
        dataIds.compute(groupId, (id, before) -> dataId.isEmpty() ? null : dataId);
        standings.joined(groupId, standing);
        receivers.put(groupId, receiver);
        return Disposables.composite(() -> leave(groupId, receiver));
    }

    private synchronized void leave(String groupId, Receiver receiver) {
        if (receivers.remove(groupId, receiver)) {
            standings.left(groupId);
        }
    }

    /** The group's own data id; empty: it has that of the directory. */
    ByteString dataId(String groupId) {
        return dataIds.getOrDefault(groupId, ByteString.EMPTY);
    }

    /** Whether a group can say which disk and which process calls. Without that, peers could not tell a clone from the original. */
    boolean hasJoined() {
        return !receivers.isEmpty();
    }

    @Nullable
    Receiver find(String groupId) {
        return receivers.get(groupId);
    }

    void receive(Message message) {
        Receiver receiver = receivers.get(message.getGroupId());
        // The id is read after the receiver, so a new receiver never gets what was meant for the one before it.
        if (receiver == null || !message.getToDataId().equals(dataId(message.getGroupId()))) {
            return;
        }
        try {
            receiver.receive(message);
        } catch (RuntimeException e) {
            LOG.error("group '{}' threw at a message from '{}'", message.getGroupId(), message.getFrom(), e);
        }
    }

    void unreachable(String groupId, String peerId) {
        tell(groupId, "told that '" + peerId + "' is unreachable", receiver -> receiver.unreachable(peerId));
    }

    void gone(Collection<String> groups, String peerId) {
        groups.forEach(
                groupId -> tell(groupId, "told that '" + peerId + "' is gone", receiver -> receiver.gone(peerId)));
    }

    void met(String groupId, Introduction introduction) {
        Member peer = introduction.shownTo(groupId);
        tell(groupId, "it met '" + peer.getId() + "'", receiver -> receiver.met(peer));
    }

    void refused(String groupId, String peerId, Refusal refusal) {
        tell(groupId, "told that '" + peerId + "' refuses it", receiver -> receiver.refused(peerId, refusal));
    }

    /** Gives the news to the group, if it has joined. */
    private void tell(String groupId, String occasion, Consumer<Receiver> news) {
        Receiver receiver = receivers.get(groupId);
        if (receiver != null) {
            try {
                news.accept(receiver);
            } catch (RuntimeException e) {
                LOG.error("group '{}' threw when {}", groupId, occasion, e);
            }
        }
    }

    /** Those that have joined. */
    Set<String> joined() {
        return receivers.keySet();
    }

    /** What the group has against the member; null: nothing. A group that has not joined has yet to be heard. */
    @Nullable
    Refusal judge(String groupId, Member member) {
        Receiver receiver = receivers.get(groupId);
        if (receiver == null) {
            return new Refusal(Verdict.NOT_YET, "group '" + groupId + "' does not run there");
        }
        try {
            return receiver.judge(member);
        } catch (RuntimeException e) {
            LOG.error("group '{}' threw when asked about '{}'", groupId, member.getId(), e);
            return null;
        }
    }

    /** Whether the group has it as a member. */
    boolean knows(String groupId, Member member) {
        Receiver receiver = receivers.get(groupId);
        return receiver != null && Boolean.TRUE.equals(ask(groupId, () -> receiver.knows(member)));
    }

    /** Where the group stands here. */
    Standing standing(String groupId) {
        Receiver receiver = receivers.get(groupId);
        Standing said = receiver == null ? null : ask(groupId, receiver::standing);
        return standings.note(
                groupId,
                said != null
                        ? said
                        : Standing.newBuilder().setDataId(dataId(groupId)).build());
    }

    /** Tells what time it is, and where those groups stand of which the peer does not know it. */
    ProbeReply answer(Probe probe) {
        long nowMillis = System.currentTimeMillis();
        receivers.keySet().forEach(this::standing);
        return standings.since(probe.getKnownVersion()).setTimeMillis(nowMillis).build();
    }

    /** Null if the group throws. */
    private static <T> @Nullable T ask(String groupId, Supplier<T> question) {
        try {
            return question.get();
        } catch (RuntimeException e) {
            LOG.error("group '{}' threw when asked about a peer", groupId, e);
            return null;
        }
    }

    void measure(RaftMetrics metrics) {
        this.metrics = metrics;
    }

    void record(Metric metric, String groupId, String peerId, long value) {
        metrics.record(metric, groupId, peerId, value);
    }

    /** The group names this peer no more. Metrics that cannot forget it are left with values that raise no alert. */
    void forget(String groupId, String peerId) {
        metrics.record(Metric.PEER_CLOCK_SKEW, groupId, peerId, 0);
        metrics.forget(groupId, peerId);
    }
}
