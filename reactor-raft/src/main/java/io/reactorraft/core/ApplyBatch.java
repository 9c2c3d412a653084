package io.reactorraft.core;

import io.reactorraft.proto.Entry;
import java.util.List;

/**
 * The next entries for the state machine, from {@code first} to {@code last}, both included. They are committed, and durable on this node. Call
 * {@link RawNode#applied} with {@code last} once they are applied.
 *
 * @param entries are empty if they are not in memory. The applier then reads them from the log itself
 */
public record ApplyBatch(long first, long last, List<Entry> entries) {}
