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

    private final int maxMessages;
    private final long maxBytes;

    private final ArrayDeque<Append> appends = new ArrayDeque<>(); // the oldest first
    private long bytes;

    /** {@code maxBytes} 0: no limit. */
    Inflights(int maxMessages, long maxBytes) {
        this.maxMessages = maxMessages;
        this.maxBytes = maxBytes;
    }

    /** A message whose last entry is {@code index} leaves. The window must not be full. */
    void add(long index, long size) {
        if (isFull()) {
            throw new BrokenInvariantException("append to a follower beyond its window of " + maxMessages
                    + " messages: paused followers must not be sent to");
        }
        appends.add(new Append(index, size));
        bytes += size;
    }

    /** Everything up to {@code index} has arrived. */
    void freeUpTo(long index) {
        while (!appends.isEmpty() && appends.getFirst().last <= index) {
            bytes -= appends.removeFirst().bytes;
        }
    }

    boolean isFull() {
        return appends.size() == maxMessages || (maxBytes != 0 && bytes >= maxBytes);
    }

    int count() {
        return appends.size();
    }
}
