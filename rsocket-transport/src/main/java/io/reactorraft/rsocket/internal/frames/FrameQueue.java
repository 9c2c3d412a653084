package io.reactorraft.rsocket.internal.frames;

import static io.reactorraft.rsocket.internal.frames.FrameConnection.LENGTH_BYTES;
import static io.reactorraft.rsocket.internal.frames.FrameConnection.SMALL_FRAME_BYTES;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.util.concurrent.Queues;

/**
 * Queues the outbound frames of one connection and writes them to its channel. Urgent frames are written first, and small frames are
 * combined into one buffer. Any thread may add frames. Only the connection's event loop writes them or calls {@link #mark}.
 */
final class FrameQueue {
    private static final int COALESCED_BYTES = 32 << 10;

    private final Queue<ByteBuf> urgent =
            Queues.<ByteBuf>unboundedMultiproducer().get();
    private final Queue<ByteBuf> frames =
            Queues.<ByteBuf>unboundedMultiproducer().get();
    private final AtomicLong backlogBytes = new AtomicLong();
    private final AtomicLong urgentBytes = new AtomicLong();
    private final Channel channel;
    private final Supplier<ByteBufAllocator> allocator;
    private long bytesBeforeMark;

    FrameQueue(Channel channel, Supplier<ByteBufAllocator> allocator) {
        this.channel = channel;
        this.allocator = allocator;
    }

    /** Counts a frame towards the backlog, and returns the new total. The caller must then {@link #add} the frame. */
    long reserve(ByteBuf frame) {
        return backlogBytes.addAndGet(frame.readableBytes());
    }

    void add(ByteBuf frame, boolean isUrgent) {
        if (isUrgent) {
            urgentBytes.addAndGet(frame.readableBytes());
            urgent.add(frame);
        } else {
            frames.add(frame);
        }
    }

    boolean isEmpty() {
        return urgent.isEmpty() && frames.isEmpty();
    }

    /** Marks the current end of the queue of frames that are not urgent. */
    void mark() {
        bytesBeforeMark = waitingBytes(Lane.APPENDS);
    }

    boolean isWrittenUpToMark() {
        return bytesBeforeMark <= 0 || frames.isEmpty();
    }

    long backlogBytes() {
        return backlogBytes.get();
    }

    long waitingBytes(Lane lane) {
        long urgent = urgentBytes.get();
        return lane == Lane.CONTROL ? urgent : backlogBytes.get() - urgent;
    }

    /** Writes frames while the channel is writable. Returns whether anything was written. */
    boolean write() {
        boolean wrote = false;
        ByteBuf together = null;
        ByteBuf frame = null;
        try {
            while (channel.isWritable() && (frame = next()) != null) {
                int length = frame.readableBytes();
                boolean small = length <= SMALL_FRAME_BYTES;
                if (together == null) {
                    together = allocator.get().ioBuffer(small ? 2 * SMALL_FRAME_BYTES : LENGTH_BYTES);
                }
                together.writeMedium(length);
                if (small) {
                    together.writeBytes(frame);
                    frame.release();
                    frame = null;
                }
                if (!small || together.readableBytes() >= COALESCED_BYTES) {
                    put(together);
                    together = null;
                }
                if (frame != null) {
                    ByteBuf large = frame;
                    frame = null; // the channel releases it from here on
                    put(large);
                }
                wrote = true;
            }
            if (together != null) {
                put(together);
                together = null;
            }
        } finally {
            if (together != null) {
                together.release(); // left over after an exception
            }
            if (frame != null) {
                frame.release();
            }
        }
        return wrote;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel, which the connection observes
    private void put(ByteBuf buffer) {
        channel.write(buffer);
    }

    private @Nullable ByteBuf next() {
        ByteBuf frame = urgent.poll();
        if (frame != null) {
            urgentBytes.addAndGet(-frame.readableBytes());
        } else {
            frame = frames.poll();
            bytesBeforeMark -= frame == null ? 0 : frame.readableBytes();
        }
        if (frame != null) {
            backlogBytes.addAndGet(-frame.readableBytes());
        }
        return frame;
    }

    void releaseAll() {
        ByteBuf frame;
        while ((frame = next()) != null) {
            frame.release();
        }
    }
}
