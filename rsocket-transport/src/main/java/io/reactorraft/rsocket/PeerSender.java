package io.reactorraft.rsocket;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.Message;
import io.reactorraft.rsocket.internal.frames.Batch;
import io.reactorraft.rsocket.internal.frames.Lane;
import org.jspecify.annotations.Nullable;

/** Sends Raft messages to one peer. It counts dropped messages, and reports to the groups that the peer is unreachable. */
final class PeerSender {
    private final String peerId;
    private final Wiring wiring;
    private final PeerGroups groups;

    PeerSender(String peerId, Wiring wiring, PeerGroups groups) {
        this.peerId = peerId;
        this.wiring = wiring;
        this.groups = groups;
    }

    /** Queues the message on the connection, or drops it and reports that. May be called from any thread, and never blocks. */
    void send(@Nullable PeerConnection current, String groupId, Message message) {
        boolean tooLarge = Batch.sizeOf(message) > wiring.config().maxMessageBytes();
        ByteString dataId = wiring.groups().dataId(groupId);
        boolean isRefused =
                groups.objectionTo(groupId) != null || (current != null && !current.peerKnowsDataId(groupId, dataId));
        if (current != null && !isRefused && !tooLarge && current.offer(groupId, dataId, message)) {
            return;
        }
        Lane lane = Lane.of(message);
        wiring.groups().record(lane.dropped(), groupId, peerId, 1);
        if (tooLarge) {
            wiring.warn(
                    "too large for " + peerId,
                    "dropped a " + message.getType() + " of " + Batch.sizeOf(message) + " bytes to '" + peerId
                            + "': more than maxMessageBytes="
                            + wiring.config().maxMessageBytes());
        }
        if (current == null
                || isRefused) { // The other groups may sleep, and have heard of the lost connection already.
            if (groups.reportIsDue(groupId)) {
                wiring.loops().execute(() -> wiring.groups().unreachable(groupId, peerId));
            }
        } else if (current.lane(lane).firstOverflow()) {
            wiring.loops().execute(() -> {
                reportUnreachable();
                if (!groups.named().contains(groupId)) {
                    wiring.groups().unreachable(groupId, peerId);
                }
            });
        }
    }

    void reportUnreachable() {
        groups.named().forEach(groupId -> wiring.groups().unreachable(groupId, peerId));
    }
}
