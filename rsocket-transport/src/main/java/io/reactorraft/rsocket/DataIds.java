package io.reactorraft.rsocket;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.Hello;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.Standing;
import io.reactorraft.rsocket.internal.standings.Introduction;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The data ids that one side of a handshake announced, by group. A data id identifies a member's stored data. A group is listed only if
 * that side's node has rejoined the group as a new member, which gave the node a new data id. Immutable.
 *
 * <p>A connection stays open when a group's node is replaced, and a new handshake on it can overtake messages that were sent earlier. So
 * each message carries the sender's data id and the data id that the sender has accepted for the recipient. The recipient drops the
 * message unless both are still current. A node that has never rejoined uses the empty id, which takes no space on the wire.
 */
record DataIds(Map<String, ByteString> byGroup) {

    static DataIds of(Hello hello) {
        Map<String, ByteString> ids = new HashMap<>();
        for (Standing standing : hello.getSelf().getStandingsList()) {
            if (!standing.getDataId().isEmpty()) {
                ids.putIfAbsent(standing.getGroupId(), standing.getDataId());
            }
        }
        return new DataIds(ids);
    }

    /** Returns the ids of the peer's stored data for the groups that took part in the handshake and that neither side rejected. */
    static DataIds accepted(Introduction sent, Introduction answerer, Set<String> refused) {
        DataIds ids = of(answerer.hello());
        if (!ids.byGroup.isEmpty()) {
            ids.byGroup.keySet().retainAll(sent.groups());
            ids.byGroup.keySet().removeAll(refused);
        }
        return ids;
    }

    ByteString get(String groupId) {
        return byGroup.getOrDefault(groupId, ByteString.EMPTY);
    }

    static Message withDataIds(Message message, ByteString from, ByteString to) {
        return message.getFromDataId().equals(from) && message.getToDataId().equals(to)
                ? message
                : message.toBuilder().setFromDataId(from).setToDataId(to).build();
    }
}
