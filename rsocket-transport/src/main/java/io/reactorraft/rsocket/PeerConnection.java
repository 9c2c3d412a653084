package io.reactorraft.rsocket;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.Message;
import io.reactorraft.rsocket.internal.frames.FrameConnection;
import io.reactorraft.rsocket.internal.frames.Lane;
import io.reactorraft.rsocket.internal.frames.LaneQueue;
import io.reactorraft.rsocket.internal.frames.LateErrors;
import io.rsocket.Payload;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import reactor.core.publisher.Flux;

/**
 * An outbound connection to a peer, with one RSocket channel for control messages and one for appends. If the connection is lost, its
 * queued messages are dropped, and Raft resends what is still needed.
 */
final class PeerConnection {

    private volatile OutboundSession session;
    private final LaneQueue control;
    private final LaneQueue appends;
    private final Duration closeGrace;
    private final long openedNanos = System.nanoTime();

    PeerConnection(OutboundSession session, RSocketTransportConfig config) {
        this.session = session;
        closeGrace = config.closeGrace();
        control =
                new LaneQueue(session.connection(), Lane.CONTROL, config.maxQueuedMessages(), config.maxQueuedBytes());
        appends =
                new LaneQueue(session.connection(), Lane.APPENDS, config.maxQueuedMessages(), config.maxQueuedBytes());
    }

    /**
     * Opens both channels. The connection closes gracefully when both have completed, and immediately if one fails.
     *
     * @param onHandshakeRequest called when the peer asks for a new handshake
     */
    void open(Runnable onHandshakeRequest) {
        Flux.merge(channel(control), channel(appends))
                .contextWrite(LateErrors::ignored)
                .subscribe(
                        request -> onHandshakeRequest.run(), session.connection()::fail, session.connection()::dispose);
    }

    private Flux<Payload> channel(LaneQueue lane) {
        // RSocket signals a CancellationException if a channel completes before its first message.
        return session.socket().requestChannel(lane).onErrorComplete(CancellationException.class);
    }

    OutboundSession session() {
        return session;
    }

    void updateHandshake(Handshake.Result handshake) {
        session = session.withHandshake(handshake);
    }

    LaneQueue lane(Lane lane) {
        return lane == Lane.CONTROL ? control : appends;
    }

    boolean peerKnowsDataId(String groupId, ByteString dataId) {
        return session.peerKnowsDataId(groupId, dataId);
    }

    /**
     * Queues a message from any thread. Returns false if its queue is full or closed, or if the handshake has not told the peer
     * {@code dataId}, the id of the group's stored data.
     */
    boolean offer(String groupId, ByteString dataId, Message message) {
        OutboundSession current = session;
        return current.peerKnowsDataId(groupId, dataId)
                && lane(Lane.of(message))
                        .offer(DataIds.withDataIds(
                                message,
                                dataId,
                                current.handshake().peerDataIds().get(groupId)));
    }

    Duration age() {
        return Duration.ofNanos(System.nanoTime() - openedNanos);
    }

    /** Stops accepting messages, sends the queued ones, and closes the connection, at the latest after the grace period. */
    void closeGracefully() {
        control.finish();
        appends.finish();
        FrameConnection connection = session.connection();
        connection.schedule(() -> connection.fail(new IllegalStateException("does not read to the end")), closeGrace);
    }
}
