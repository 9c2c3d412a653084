package io.reactorraft.server.rsocket;

import io.netty.buffer.ByteBuf;
import io.reactorraft.server.store.ClientBytes;
import io.rsocket.frame.FrameHeaderCodec;
import io.rsocket.frame.FrameType;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Counts what a client has sent and no route has got yet: frames of which a part is missing, and requests of which fragments are
 * missing. RSocket keeps both without a limit, before anybody asks for a token.
 *
 * <p>One for each connection; called on its event loop.
 */
final class UnfinishedRequests {

    /** Of one connection: four of the largest requests. */
    static final long MAX_BYTES = 8L << 20;

    /** A connection may always hold this much, so that others, which took all memory for clients, cannot keep it from small requests. */
    static final long SMALL_BYTES = 16 << 10;

    /** What a request takes beside its fragments, and each fragment beside its bytes. */
    private static final int REQUEST_OVERHEAD = 1 << 10;

    private static final int FRAGMENT_OVERHEAD = 128;
    private static final int LENGTH_BYTES = 3;

    private static final Set<FrameType> REQUESTS = EnumSet.of(
            FrameType.REQUEST_RESPONSE, FrameType.REQUEST_STREAM, FrameType.REQUEST_CHANNEL, FrameType.REQUEST_FNF);

    private final ClientBytes clients;
    private final ClientBytes.Share bytes;
    private final long refusedBytes;
    private final Map<Integer, Held> requests = new HashMap<>();
    private boolean partSeen;

    private static final class Held {
        private long sent;
        private long counted = REQUEST_OVERHEAD;
        private boolean seen;
    }

    /**
     * Nothing has come yet.
     *
     * @param clients what all connections take together
     * @param maxRequestBytes RSocket refuses larger requests, and forgets what it has of them
     */
    UnfinishedRequests(ClientBytes clients, int maxRequestBytes) {
        this.clients = clients;
        this.bytes = clients.share();
        this.refusedBytes = maxRequestBytes + maxRequestBytes / 4L; // RSocket does not count the heads of fragments
    }

    void read(int more) {
        bytes.add(more);
    }

    /** Whether the connection is to be cut off. Asked once all whole frames were {@link #taken}. */
    boolean isTooMuch() {
        return bytes() > MAX_BYTES || (bytes() > SMALL_BYTES && clients.isFull());
    }

    /** Whether a request or a frame is incomplete that was incomplete at the last call already. */
    boolean isAnySlow() {
        boolean slow = partSeen || requests.values().stream().anyMatch(held -> held.seen);
        requests.values().forEach(held -> held.seen = true);
        partSeen = bytes()
                > requests.values().stream().mapToLong(held -> held.counted).sum();
        return slow;
    }

    long bytes() {
        return bytes.bytes();
    }

    /** A whole frame goes to RSocket. Returns whether it is a fragment that others follow, which RSocket keeps. */
    boolean taken(ByteBuf frame) {
        bytes.add(-frame.readableBytes() - LENGTH_BYTES);
        partSeen = false;
        int stream = FrameHeaderCodec.streamId(frame);
        FrameType type = FrameHeaderCodec.frameType(frame);
        boolean begins = REQUESTS.contains(type);
        boolean follows = (begins || type == FrameType.NEXT) && FrameHeaderCodec.hasFollows(frame);
        if (begins && follows && !requests.containsKey(stream)) {
            requests.put(stream, new Held());
            bytes.add(REQUEST_OVERHEAD);
        }
        if (follows) {
            hold(stream, frame.readableBytes());
        } else if (type == FrameType.NEXT || type == FrameType.NEXT_COMPLETE || type == FrameType.CANCEL) {
            forget(stream); // after any other frame, RSocket still waits for the rest
        }
        return follows;
    }

    private void hold(int stream, int fragment) {
        Held held = requests.get(stream);
        if (held == null) {
            return; // RSocket knows no such request, or has refused it
        }
        held.sent += fragment;
        held.counted += fragment + FRAGMENT_OVERHEAD;
        bytes.add(fragment + FRAGMENT_OVERHEAD);
        if (held.sent > refusedBytes) {
            forget(stream);
        }
    }

    private void forget(int stream) {
        Held held = requests.remove(stream);
        if (held != null) {
            bytes.add(-held.counted);
        }
    }

    /** The connection is closed: nothing of it counts any more. */
    void close() {
        bytes.close();
        requests.clear();
    }
}
