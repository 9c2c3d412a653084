package io.reactorraft.rsocket;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.Hello;
import io.reactorraft.rsocket.internal.frames.FrameConnection;
import io.reactorraft.rsocket.internal.frames.RequestQueue;
import io.reactorraft.rsocket.internal.standings.Introduction;
import io.rsocket.RSocket;
import java.util.Map;

/**
 * An outbound connection whose handshake the peer has accepted.
 *
 * @param handshake the result of the latest handshake
 * @param address the address at which the peer was reached
 * @param requests the requests that are waiting to be sent
 */
record OutboundSession(
        FrameConnection connection, RSocket socket, Handshake.Result handshake, String address, RequestQueue requests) {

    OutboundSession withHandshake(Handshake.Result latest) {
        return new OutboundSession(connection, socket, latest, address, requests);
    }

    OutboundSession withObjections(Map<String, Objection> now) {
        return withHandshake(new Handshake.Result(handshake.sent(), answerer(), now));
    }

    /** Returns the identity and group statuses that the peer sent in the latest handshake. */
    Hello remote() {
        return answerer().hello();
    }

    Introduction answerer() {
        return handshake.answerer();
    }

    /** Whether the handshake told the peer this id of the group's stored data. If not, the peer accepted or rejected different data. */
    boolean peerKnowsDataId(String groupId, ByteString dataId) {
        return handshake.ownDataIds().get(groupId).equals(dataId);
    }

    /** Returns the rejections that block traffic, keyed by group. */
    Map<String, Objection> objections() {
        return handshake.objections();
    }
}
