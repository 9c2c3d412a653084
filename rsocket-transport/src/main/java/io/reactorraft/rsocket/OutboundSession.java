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
 * @param handshake what was said in the last greeting
 * @param address where the other side was reached
 * @param requests the requests that wait for it
 */
record OutboundSession(
        FrameConnection connection, RSocket socket, Handshake.Result handshake, String address, RequestQueue requests) {

    /** The same connection after another greeting. */
    OutboundSession withHandshake(Handshake.Result latest) {
        return new OutboundSession(connection, socket, latest, address, requests);
    }

    /** The same connection, with other objections. */
    OutboundSession withObjections(Map<String, Objection> now) {
        return withHandshake(new Handshake.Result(handshake.sent(), answerer(), now));
    }

    /** What the other side said of itself. */
    Hello remote() {
        return answerer().hello();
    }

    /** The same, by group. */
    Introduction answerer() {
        return handshake.answerer();
    }

    /** Whether the other side knows the group by this data id of ours. If not, its verdict was about other data. */
    boolean peerKnowsDataId(String groupId, ByteString dataId) {
        return handshake.ownDataIds().get(groupId).equals(dataId) && (dataId.isEmpty() || remote().getKnowsRejoin());
    }

    /** By group, why nothing passes for it. */
    Map<String, Objection> objections() {
        return handshake.objections();
    }
}
