package io.reactorraft.internal.node;

import io.reactorraft.internal.directory.Genesis;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.leadership.LeadershipHandover;
import io.reactorraft.internal.leadership.StallDetector;
import io.reactorraft.internal.peers.PeerWatch;
import io.reactorraft.internal.status.NodeStatus;
import io.reactorraft.proto.Message;

/** Decides which messages of the core's may leave this node, and which messages of peers may come in. */
final class MessageFilter {
    private final String selfId;
    private final NodeStatus status;
    private final StallDetector health;
    private final LeadershipHandover handover;
    private final PeerWatch peers;
    private final MemberDirectory members;

    MessageFilter(NodeComponents<?, ?> parts) {
        this.selfId = parts.node().settings().id();
        this.status = parts.status();
        this.health = parts.health();
        this.handover = parts.handover();
        this.peers = parts.peers();
        this.members = parts.directory();
    }

    /** Whether a peer's message may come in. Any thread. */
    boolean mayReceive(Message message) {
        return switch (message.getType()) {
            case MSG_TIMEOUT_NOW -> mayCampaign(); // an unfit node does not campaign, whoever asks it to
            case MSG_VOTE, MSG_PRE_VOTE -> mayVote();
            default -> true;
        };
    }

    /** A new voter knows no addresses until it has restored its first snapshot, and so could not lead. */
    private boolean mayCampaign() {
        return health.mayCampaign() && members.knowsItself();
    }

    /**
     * A node with an empty log votes for nobody: it has yet to read who the members are. Nor does one that holds nothing but the
     * first entry and is refused by its peers: release 0.1 wrote that entry on emptied disks, too.
     */
    private boolean mayVote() {
        long last = status.latest().lastIndex();
        return last > Genesis.INDEX || (last == Genesis.INDEX && !peers.isRefused());
    }

    /**
     * Whether a message of the core's may leave. Peers take messages from their sender alone, and close the connection of a node
     * that passes on what another member has asked, as the core would. That member asks the next leader itself.
     *
     * <p>On the loop; for responses that promise something durable, on the log's thread.
     */
    boolean maySend(Message message) {
        return message.getFrom().equals(selfId)
                && switch (message.getType()) {
                    case MSG_PRE_VOTE -> mayCampaign();
                    case MSG_APPEND, MSG_HEARTBEAT -> !handover.isSilent();
                    default -> true;
                };
    }
}
