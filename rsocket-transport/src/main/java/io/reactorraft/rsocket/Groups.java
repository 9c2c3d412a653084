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
 * The groups that share this transport, each with its receiver (the callback for inbound traffic). Thread-safe.
 *
 * <p>A receiver must not throw. If it does, the exception is logged, and the connection and the other groups are not affected.
 */
final class Groups {

    private static final Logger LOG = LoggerFactory.getLogger(Groups.class);

    private final Map<String, Receiver> receivers = new ConcurrentHashMap<>();

    /**
     * The ids of the stored data of groups that have rejoined as new members. An id is kept until the group gets a new receiver, because a
     * stopped node may still send.
     */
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

    /** Returns the id that the group's data got when it rejoined as a new member, or an empty id if it uses the data directory's id. */
    ByteString dataId(String groupId) {
        return dataIds.getOrDefault(groupId, ByteString.EMPTY);
    }

    /** Whether any group is registered. Before that, a handshake would lack the ids by which peers detect a cloned member. */
    boolean hasJoined() {
        return !receivers.isEmpty();
    }

    @Nullable
    Receiver find(String groupId) {
        return receivers.get(groupId);
    }

    void receive(Message message, ByteString senderDataId) {
        Receiver receiver = receivers.get(message.getGroupId());
        // Read the id after the receiver, so that a new receiver never gets a message for its predecessor.
        if (receiver == null || !message.getToDataId().equals(dataId(message.getGroupId()))) {
            return;
        }
        try {
            receiver.receive(message, senderDataId);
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

    Set<String> joined() {
        return receivers.keySet();
    }

    /** Returns why the group rejects the member, or null if it accepts the member. A group that is not running returns NOT_YET. */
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

    boolean knows(String groupId, Member member) {
        Receiver receiver = receivers.get(groupId);
        return receiver != null && Boolean.TRUE.equals(ask(groupId, () -> receiver.knows(member)));
    }

    /** Returns the current status of the local group, such as its role and term. */
    Standing standing(String groupId) {
        Receiver receiver = receivers.get(groupId);
        Standing said = receiver == null ? null : ask(groupId, receiver::standing);
        return standings.note(
                groupId,
                said != null
                        ? said
                        : Standing.newBuilder().setDataId(dataId(groupId)).build());
    }

    /** Answers a probe with the local time and the group statuses that have changed since the peer's previous probe. */
    ProbeReply answer(Probe probe) {
        long nowMillis = System.currentTimeMillis();
        receivers.keySet().forEach(this::standing);
        return standings.since(probe.getKnownVersion()).setTimeMillis(nowMillis).build();
    }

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

    /** Removes the metrics of a former peer. The clock skew is reset first, so that a registry that keeps the metric raises no alert. */
    void forget(String groupId, String peerId) {
        metrics.record(Metric.PEER_CLOCK_SKEW, groupId, peerId, 0);
        metrics.forget(groupId, peerId);
    }
}
