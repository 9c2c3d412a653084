package io.reactorraft.internal.node;

import com.google.protobuf.ByteString;
import io.reactorraft.internal.bootstrap.NodeRecovery;
import io.reactorraft.internal.catchup.SnapshotReceiver;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.HandshakeRules;
import io.reactorraft.internal.leadership.FastFailover;
import io.reactorraft.internal.leadership.FirstElection;
import io.reactorraft.internal.leadership.Successors;
import io.reactorraft.internal.leadership.TieBreaker;
import io.reactorraft.internal.peers.PeerWatch;
import io.reactorraft.internal.proposal.ProposalPipeline;
import io.reactorraft.internal.read.PendingReads;
import io.reactorraft.internal.rollout.CodecSurvey;
import io.reactorraft.internal.sleep.GroupSleep;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.Standing;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.Transport;
import io.reactorraft.spi.Transport.Refusal;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Receives the messages of peers, and dispatches each to the component of the node that handles it. Called on the
 * transport's threads; only posts.
 */
final class PeerReceiver implements Transport.Receiver {
    private final NodeContext node;
    private final MessageFilter filter;
    private final FastFailover lostLeader;
    private final TieBreaker tieBreaker;
    private final EntryMemoryLimit memory;
    private final GroupSleep sleep;
    private final PeerWatch peers;
    private final Successors successors;
    private final SnapshotReceiver snapshots;
    private final ProposalPipeline<?> proposals;
    private final CodecSurvey codecs;
    private final PeerRequests<?> requests;
    private final PendingReads reads;
    private final FirstElection firstElection;

    PeerReceiver(
            NodeComponents<?, ?> parts,
            MessageFilter filter,
            FastFailover lostLeader,
            TieBreaker tieBreaker,
            EntryMemoryLimit memory,
            GroupSleep sleep,
            NodeRecovery recovery) {
        this.node = parts.node();
        this.peers = parts.peers();
        this.successors = parts.handover().successors();
        this.snapshots = parts.snapshots().catchUps().received();
        this.proposals = parts.proposals();
        this.codecs = parts.proposals().support().survey();
        this.reads = parts.reads();
        this.firstElection = parts.handover().firstElection();
        this.filter = filter;
        this.lostLeader = lostLeader;
        this.tieBreaker = tieBreaker;
        this.memory = memory;
        this.sleep = sleep;
        this.requests = new PeerRequests<>(parts, recovery);
    }

    @Override
    public void receive(Message message, ByteString dataId) {
        if (message.getType() == MessageType.MSG_HOST_HEARTBEAT) {
            sleep.hostHeard(message);
            return;
        }
        boolean isAnswer = message.getType() == MessageType.MSG_HEARTBEAT_RESPONSE;
        if (isAnswer || message.getType() == MessageType.MSG_HEARTBEAT) {
            peers.heard(message.getFrom(), isAnswer);
        }
        if (isAnswer) {
            successors.heard(message);
        } else if (message.getType() == MessageType.MSG_HEARTBEAT) {
            proposals.heard(message.getFrom());
        }
        if (message.getType() != MessageType.MSG_SNAPSHOT) {
            if (snapshots.hasRoomFor(message)) {
                pass(marked(message, dataId));
            }
            return;
        }
        Message install = snapshots.localized(message);
        if (install != null) {
            pass(install);
            node.loop().post(core -> snapshots.offered(install.getSnapshot(), core.restoredIndex()));
        }
    }

    /** The core counts an answer only for the data directory that has sent it. */
    private static Message marked(Message message, ByteString dataId) {
        return switch (message.getType()) {
            case MSG_APPEND_RESPONSE, MSG_HEARTBEAT_RESPONSE, MSG_VOTE_RESPONSE, MSG_PRE_VOTE_RESPONSE ->
                message.toBuilder().setFromDataId(dataId).build();
            default -> message;
        };
    }

    private void pass(Message taken) {
        if (!filter.mayReceive(taken)) {
            return; // refused on purpose, and not dropped for want of room
        }
        lostLeader.heard(taken);
        tieBreaker.heard(taken);
        if (taken.getType() == MessageType.MSG_READ_INDEX) {
            node.lease().whenHeld(taken.getFrom(), () -> post(taken));
        } else {
            post(taken);
        }
    }

    private void post(Message message) {
        if (!memory.receive(message)) {
            node.services().metrics().record(Metric.INBOX_DROPPED, node.groupId(), message.getFrom(), 1);
        }
        sleep.received(message);
    }

    @Override
    public void unreachable(String peerId) {
        node.loop().post(core -> core.reportUnreachable(peerId));
    }

    @Override
    public void gone(String peerId) {
        boolean wasAsleep = sleep.isAsleep();
        sleep.gone(peerId);
        peers.gone(peerId);
        successors.gone(peerId);
        lostLeader.gone(peerId, wasAsleep);
        tieBreaker.gone(peerId);
        firstElection.gone(peerId);
    }

    @Override
    public void met(Member shown) {
        Member peer = inGroup(shown);
        codecs.met(peer.getId());
        peers.met(peer);
        firstElection.met(peer);
        reads.met(peer.getId());
    }

    @Override
    public @Nullable Refusal judge(Member shown) {
        Member peer = inGroup(shown);
        if (sleep.hears(peer.getId())) {
            // A second process with the same disk is kept out while the first one is heard.
            peers.heard(peer.getId(), false);
        }
        return peers.judge(peer);
    }

    @Override
    public boolean knows(Member shown) {
        return peers.knows(inGroup(shown));
    }

    /** Behind this gate, a peer has the data id by which this group knows it. */
    private Member inGroup(Member shown) {
        return HandshakeRules.inGroup(shown, node.groupId());
    }

    @Override
    public void refused(String peerId, Refusal refusal) {
        peers.refused(peerId, refusal);
    }

    @Override
    public Standing standing() {
        return peers.standing();
    }

    @Override
    public Mono<ByteBuffer> request(ByteBuffer body) {
        return requests.answer(body);
    }

    @Override
    public Mono<Void> snapshot(SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        return snapshots.receive(metadata, content);
    }
}
