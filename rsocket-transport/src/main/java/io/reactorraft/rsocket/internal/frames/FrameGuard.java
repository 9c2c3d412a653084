package io.reactorraft.rsocket.internal.frames;

import io.netty.buffer.ByteBuf;
import io.rsocket.frame.FrameHeaderCodec;
import io.rsocket.frame.FrameType;
import io.rsocket.frame.SetupFrameCodec;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Validates each inbound frame before RSocket sees it, and rejects frames that a Raft peer would never send.
 *
 * <p>Only the dialling side opens streams. So streams with even ids, other than 0, are rejected, and so are requests to the dialling side.
 * Incomplete fragmented requests are limited here, because RSocket would buffer them without limit.
 *
 * <p>Each connection has its own instance, which runs on its event loop.
 */
public final class FrameGuard {

    /** The maximum number of requests with missing fragments. */
    static final int MAX_UNFINISHED_REQUESTS = 256;

    /** The maximum total size of requests with missing fragments. */
    static final long MAX_UNFINISHED_BYTES = 128L << 20;

    private static final int HEADER_BYTES = 6;
    private static final int INITIAL_REQUEST_BYTES = 4;
    private static final int METADATA_LENGTH_BYTES = 3;
    private static final int VERSION_AND_KEEPALIVE_BYTES = 12;

    private static final Set<FrameType> FROM_BOTH = EnumSet.of(
            FrameType.KEEPALIVE,
            FrameType.ERROR,
            FrameType.REQUEST_N,
            FrameType.CANCEL,
            FrameType.NEXT,
            FrameType.NEXT_COMPLETE,
            FrameType.COMPLETE);

    private static final Set<FrameType> FROM_DIALLER_ALONE =
            EnumSet.of(FrameType.SETUP, FrameType.REQUEST_RESPONSE, FrameType.REQUEST_CHANNEL);

    private static final Set<FrameType> CARRY_METADATA =
            EnumSet.of(FrameType.REQUEST_RESPONSE, FrameType.REQUEST_CHANNEL, FrameType.NEXT, FrameType.NEXT_COMPLETE);

    /** The frame types that end a fragmented request. RSocket keeps the fragments until one arrives, even if the stream has ended. */
    private static final Set<FrameType> END_FRAGMENTS =
            EnumSet.of(FrameType.NEXT, FrameType.NEXT_COMPLETE, FrameType.CANCEL);

    private final boolean fromDialler;
    private final Map<Integer, Long> unfinished = new HashMap<>();
    private long unfinishedBytes;

    private FrameGuard(boolean fromDialler) {
        this.fromDialler = fromDialler;
    }

    public static FrameGuard ofDialled() {
        return new FrameGuard(false);
    }

    public static FrameGuard ofAccepted() {
        return new FrameGuard(true);
    }

    boolean isOfDialled() {
        return !fromDialler;
    }

    /** Validates the frame without consuming it. */
    void check(ByteBuf frame) {
        if (frame.readableBytes() < HEADER_BYTES) {
            throw hostile("a frame of " + frame.readableBytes() + " bytes");
        }
        int streamId = FrameHeaderCodec.streamId(frame);
        FrameType type = typeOf(frame);
        if (!FROM_BOTH.contains(type) && !(fromDialler && FROM_DIALLER_ALONE.contains(type))) {
            throw hostile("a frame of type " + type);
        }
        boolean ofConnection = type == FrameType.SETUP || type == FrameType.KEEPALIVE;
        boolean fits = streamId == 0 ? ofConnection || type == FrameType.ERROR : streamId % 2 == 1 && !ofConnection;
        if (!fits) {
            throw hostile("a " + type + " frame on stream " + streamId);
        }
        checkLength(type, frame);
        if (type == FrameType.SETUP) {
            checkKeepAlive(frame);
        }
        count(streamId, type, frame);
    }

    /** Validates the keepalive settings, which take effect before the handshake has accepted the connection. */
    private static void checkKeepAlive(ByteBuf setup) {
        int interval = SetupFrameCodec.keepAliveInterval(setup);
        int timeout = SetupFrameCodec.keepAliveMaxLifetime(setup);
        if (!KeepAlive.acceptable(interval, timeout)) {
            throw new HostilePeerException(
                    HostilePeerException.Kind.SETUP,
                    "introduced itself with a keepalive of " + interval + " ms, dead after " + timeout + " ms");
        }
    }

    private static FrameType typeOf(ByteBuf frame) {
        try {
            return FrameHeaderCodec.frameType(frame);
        } catch (RuntimeException unknown) {
            throw hostile("a frame of no known type");
        }
    }

    /** Validates the lengths declared in a frame, because RSocket does not check them. */
    private static void checkLength(FrameType type, ByteBuf frame) {
        int length = frame.readableBytes();
        int head = headBytes(type);
        boolean metadata = FrameHeaderCodec.hasMetadata(frame) && CARRY_METADATA.contains(type);
        int shortest = metadata ? head + METADATA_LENGTH_BYTES : head;
        if (length >= shortest && metadata) {
            shortest += frame.getUnsignedMedium(frame.readerIndex() + head);
        }
        if (length < shortest) {
            throw hostile("a " + type + " frame of " + length + " bytes");
        }
    }

    /** Returns the number of bytes before the metadata and data. */
    private static int headBytes(FrameType type) {
        return switch (type) {
            case REQUEST_CHANNEL, REQUEST_N, ERROR -> HEADER_BYTES + INITIAL_REQUEST_BYTES;
            case KEEPALIVE -> HEADER_BYTES + Long.BYTES;
            case SETUP -> HEADER_BYTES + VERSION_AND_KEEPALIVE_BYTES;
            default -> HEADER_BYTES;
        };
    }

    private void count(int streamId, FrameType type, ByteBuf frame) {
        boolean request = type == FrameType.REQUEST_RESPONSE || type == FrameType.REQUEST_CHANNEL;
        boolean follows = FrameHeaderCodec.hasFollows(frame) && (request || type == FrameType.NEXT);
        if (follows && (request || unfinished.containsKey(streamId))) {
            unfinished.merge(streamId, (long) frame.readableBytes(), Long::sum);
            unfinishedBytes += frame.readableBytes();
            if (unfinished.size() > MAX_UNFINISHED_REQUESTS || unfinishedBytes > MAX_UNFINISHED_BYTES) {
                throw hostile(unfinished.size() + " unfinished requests of " + unfinishedBytes + " bytes");
            }
        } else if (!unfinished.isEmpty() && END_FRAGMENTS.contains(type)) {
            Long finished = unfinished.remove(streamId);
            unfinishedBytes -= finished == null ? 0 : finished;
        }
    }

    private static HostilePeerException hostile(String what) {
        return new HostilePeerException(HostilePeerException.Kind.FRAME, "sent " + what);
    }
}
