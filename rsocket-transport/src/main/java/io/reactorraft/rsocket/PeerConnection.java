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

    private volatile WelcomedConnection session;
    private final LaneQueue control;
    private final LaneQueue appends;
    private final Duration closeGrace;
    private final long openedNanos = System.nanoTime();

    PeerConnection(WelcomedConnection session, RSocketTransportConfig config) {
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
     * @param prompted what to do when the other side asks to be greeted again
     */
    void open(Runnable prompted) {
        Flux.merge(channel(control), channel(appends))
                .contextWrite(LateErrors::ignored)
                .subscribe(prompt -> prompted.run(), session.connection()::fail, session.connection()::dispose);
    }

    private Flux<Payload> channel(LaneQueue lane) {
        // RSocket ends a channel with this error if it closes before its first message.
        return session.socket().requestChannel(lane).onErrorComplete(CancellationException.class);
    }

    WelcomedConnection session() {
        return session;
    }

    /** The other side answered another greeting. */
    void greeted(Handshake.Welcome welcome) {
        session = session.greeted(welcome);
    }

    /** These are all objections from now on. */
    void judged(Map<String, Objection> now) {
        session = session.judged(now);
    }

    LaneQueue lane(Lane lane) {
        return lane == Lane.CONTROL ? control : appends;
    }

    /** See {@link WelcomedConnection#knowsAs}. Any thread. */
    boolean knowsAs(String groupId, ByteString dataId) {
        return session.knowsAs(groupId, dataId);
    }

    /**
     * Takes the message of a group with this data id. Answers false if its lane is full, or if the other side does not know that id. Any
     * thread.
     */
    boolean offer(String groupId, ByteString dataId, Message message) {
        WelcomedConnection now = session;
        return now.knowsAs(groupId, dataId)
                && lane(Lane.of(message))
                        .offer(DataIds.addressed(
                                message, dataId, now.welcome().accepted().get(groupId)));
    }

    /** How long it has stood. */
    Duration age() {
        return Duration.ofNanos(System.nanoTime() - openedNanos);
    }

    /** Takes nothing more, lets out what waits, and closes: at the latest when the configured grace is over. */
    void finish() {
        control.finish();
        appends.finish();
        FrameConnection connection = session.connection();
        connection.schedule(() -> connection.fail(new IllegalStateException("does not read to the end")), closeGrace);
    }
}
