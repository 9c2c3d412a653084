package io.reactorraft.core;

import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects a node's outgoing messages and confirmed reads until the next {@link Ready}. It stays valid when the node
 * changes its role.
 */
final class Outbox {
    private final String groupId;
    private final NodeState node;
    private final List<Message> free = new ArrayList<>();
    private final List<Message> held = new ArrayList<>();
    private final List<ReadState> readStates = new ArrayList<>();

    Outbox(String groupId, NodeState node) {
        this.groupId = groupId;
        this.node = node;
    }

    /** A message from this node, in its current term. */
    Message.Builder draft(MessageType type, String to) {
        return Message.newBuilder()
                .setType(type)
                .setGroupId(groupId)
                .setFrom(node.id())
                .setTo(to)
                .setTerm(node.term());
    }

    /** For a message that stays true if this node crashes now. */
    void send(Message.Builder message) {
        free.add(message.build());
    }

    /** For a message that vouches for this node's term, vote or log. It leaves once all of them are on the disk (figure 2). */
    void sendOnceDurable(Message.Builder message) {
        held.add(message.build());
    }

    void confirmRead(ReadState read) {
        readStates.add(read);
    }

    int readStateCount() {
        return readStates.size();
    }

    boolean hasHeldMessages() {
        return !held.isEmpty();
    }

    boolean hasFreeOutput() {
        return !free.isEmpty() || !readStates.isEmpty();
    }

    List<Message> takeFreeMessages() {
        return drain(free);
    }

    List<Message> takeHeldMessages() {
        return drain(held);
    }

    List<ReadState> takeReadStates() {
        return drain(readStates);
    }

    /** Empties the list, and returns what it held. */
    static <T> List<T> drain(List<T> list) {
        List<T> taken = list.isEmpty() ? List.of() : new ArrayList<>(list);
        list.clear();
        return taken;
    }
}
