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
 * The data ids of the groups that have rejoined, as one greeting has told them. Immutable.
 *
 * <p>A connection outlives the nodes of a group, and a greeting may overtake messages. So each message names the data id of its sender, and
 * the one that the sender has accepted for the addressee. The other side drops the message unless both are still right. Groups that have not
 * rejoined have the empty id, which costs nothing.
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

    /** Those of the answerer that our groups have judged, with no objection from either side. */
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

    /** The message with both ids. */
    static Message withDataIds(Message message, ByteString from, ByteString to) {
        return message.getFromDataId().equals(from) && message.getToDataId().equals(to)
                ? message
                : message.toBuilder().setFromDataId(from).setToDataId(to).build();
    }
}
