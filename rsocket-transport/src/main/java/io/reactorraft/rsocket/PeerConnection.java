package io.reactorraft.rsocket;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.Message;
import io.reactorraft.rsocket.internal.frames.FrameConnection;
import io.reactorraft.rsocket.internal.frames.Lane;
import io.reactorraft.rsocket.internal.frames.LaneQueue;
import io.reactorraft.rsocket.internal.frames.LateErrors;
import io.rsocket.Payload;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CancellationException;
import reactor.core.publisher.Flux;

/**
 * A connection to a peer with its two lanes. What waits in them when it is lost is lost with it, and Raft sends it again
 * in its own way.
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
     * Opens the channels; the connection closes in order once both have completed, at once if one fails.
     *
     * @param onHandshakeRequest what to do when the other side asks to be greeted again
     */
    void open(Runnable onHandshakeRequest) {
        Flux.merge(channel(control), channel(appends))
                .contextWrite(LateErrors::ignored)
                .subscribe(
                        request -> onHandshakeRequest.run(), session.connection()::fail, session.connection()::dispose);
    }

    private Flux<Payload> channel(LaneQueue lane) {
        // RSocket ends a channel with this error if it closes before its first message.
        return session.socket().requestChannel(lane).onErrorComplete(CancellationException.class);
    }

    OutboundSession session() {
        return session;
    }

    /** The other side answered another greeting. */
    void updateHandshake(Handshake.Result handshake) {
        session = session.withHandshake(handshake);
    }

    /** These are all objections from now on. */
    void updateObjections(Map<String, Objection> objections) {
        session = session.withObjections(objections);
    }

    LaneQueue lane(Lane lane) {
        return lane == Lane.CONTROL ? control : appends;
    }

    /** See {@link OutboundSession#peerKnowsDataId}. Any thread. */
    boolean peerKnowsDataId(String groupId, ByteString dataId) {
        return session.peerKnowsDataId(groupId, dataId);
    }

    /**
     * Takes the message of a group with this data id. Answers false if its lane is full, or if the other side does not know that id. Any
     * thread.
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

    /** How long it has stood. */
    Duration age() {
        return Duration.ofNanos(System.nanoTime() - openedNanos);
    }

    /** Takes nothing more, lets out what waits, and closes: at the latest when the configured grace is over. */
    void closeGracefully() {
        control.finish();
        appends.finish();
        FrameConnection connection = session.connection();
        connection.schedule(() -> connection.fail(new IllegalStateException("does not read to the end")), closeGrace);
    }
}
