package io.reactorraft.core;

import java.util.ArrayDeque;

/**
 * The append messages that are on their way to one follower: a window, bounded in messages and in bytes.
 *
 * <p>Each message is known by the index of its last entry; an acknowledgement of an index settles all messages up to it.
 * The limit in bytes is soft: the message that crosses it is still sent.
 *
 * <p>Invariant: indexes grow from the oldest message to the newest.
 */
final class Inflights {

    private record Append(long last, long bytes) {}

    private final ArrayDeque<Append> appends = new ArrayDeque<>(); // the oldest first
    private int messagesLeft;
    private long bytesLeft;

    /** {@code maxBytes} 0: no limit. */
    Inflights(int maxMessages, long maxBytes) {
        messagesLeft = maxMessages;
        bytesLeft = maxBytes == 0 ? Long.MAX_VALUE : maxBytes;
    }

    /** A message whose last entry is {@code index} leaves. The window must not be full. */
    void add(long index, long size) {
        if (isFull()) {
            throw new BrokenInvariantException("an append was sent to a follower whose window is full");
        }
        appends.add(new Append(index, size));
        messagesLeft--;
        bytesLeft -= size;
    }

    /** Everything up to {@code index} has arrived. */
    void freeUpTo(long index) {
        while (!appends.isEmpty() && appends.getFirst().last <= index) {
            messagesLeft++;
            bytesLeft += appends.removeFirst().bytes;
        }
    }

    boolean isFull() {
        return Math.min(messagesLeft, bytesLeft) <= 0;
    }

    int count() {
        return appends.size();
    }
}
