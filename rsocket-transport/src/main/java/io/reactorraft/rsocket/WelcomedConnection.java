package io.reactorraft.rsocket;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.Hello;
import io.reactorraft.rsocket.internal.frames.FrameConnection;
import io.reactorraft.rsocket.internal.frames.RequestQueue;
import io.reactorraft.rsocket.internal.standings.Introduction;
import io.rsocket.RSocket;
import java.util.Map;

/**
 * An outbound connection whose handshake the other side has accepted.
 *
 * @param welcome what was said in the last greeting
 * @param address where the other side was reached
 * @param requests the requests that wait for it
 */
record WelcomedConnection(
        FrameConnection connection, RSocket socket, Handshake.Welcome welcome, String address, RequestQueue requests) {

    /** The same connection after another greeting. */
    WelcomedConnection greeted(Handshake.Welcome latest) {
        return new WelcomedConnection(connection, socket, latest, address, requests);
    }

    /** The same connection, with other objections. */
    WelcomedConnection judged(Map<String, Objection> now) {
        return greeted(new Handshake.Welcome(welcome.sent(), answerer(), now));
    }

    /** What the other side said of itself. */
    Hello remote() {
        return answerer().hello();
    }

    /** The same, by group. */
    Introduction answerer() {
        return welcome.answerer();
    }

    /** Whether the other side knows the group by this data id of ours. If not, its verdict was about other data. */
    boolean knowsAs(String groupId, ByteString dataId) {
        return welcome.own().get(groupId).equals(dataId) && (dataId.isEmpty() || remote().getKnowsRejoin());
    }

    /** By group, why nothing passes for it. */
    Map<String, Objection> objections() {
        return welcome.objections();
    }
}
