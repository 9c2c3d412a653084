package io.reactorraft.internal.node;

import io.reactorraft.core.RawNode;
import io.reactorraft.internal.context.HostShare;
import io.reactorraft.internal.loop.RunLoop;
import io.reactorraft.proto.Message;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the entries that a node has in memory within its share of the host. Each leader limits what it sends to one follower, but a
 * thousand leaders would still fill the heap of a process whose disk is slow. So an append takes room from its arrival until its entries
 * are durable. An append that finds no room is dropped, and its leader sends it again.
 *
 * <p><b>Threads.</b> Any thread may call {@link #receive}. The rest runs on the loop.
 */
final class EntryMemoryLimit implements RunLoop.Turn {
    /** About what the objects of an entry take of the heap. */
    private static final int BYTES_BESIDE_AN_ENTRY = 96;

    private final @Nullable HostShare share;
    private final RunLoop loop;
    private final ArrayDeque<Held> held = new ArrayDeque<>();

    /** The room of one append, and where the log ended after it. */
    private record Held(long bytes, long lastIndex) {}

    /** Without a {@code share}, the node has no host, and only its own limits count. */
    EntryMemoryLimit(@Nullable HostShare share, RunLoop loop) {
        this.share = share;
        this.loop = loop;
    }

    /** Hands a peer's message to the loop. False if it was dropped for want of room. */
    boolean receive(Message message) {
        if (share == null || message.getEntriesCount() == 0) {
            return loop.receive(message);
        }
        long bytes = message.getSerializedSize() + (long) message.getEntriesCount() * BYTES_BESIDE_AN_ENTRY;
        if (!share.appends().reserve(bytes)) {
            return false;
        }
        boolean isTaken = loop.receive(message, core -> held.add(new Held(bytes, core.lastIndex())));
        if (!isTaken) {
            share.appends().release(bytes);
        }
        return isTaken;
    }

    @Override
    public boolean take(RawNode core) {
        if (share == null) {
            return false;
        }
        // A later leader may have cut the log, so that an index is never reached.
        long durable = core.durableIndex() == core.lastIndex() ? Long.MAX_VALUE : core.durableIndex();
        for (Held first = held.peek(); first != null && first.lastIndex <= durable; first = held.peek()) {
            share.appends().release(held.remove().bytes);
        }
        core.limitApplying(share.applyingBytes().getAsLong());
        return false;
    }
}
