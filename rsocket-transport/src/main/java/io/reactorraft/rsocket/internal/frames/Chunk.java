package io.reactorraft.rsocket.internal.frames;

import io.rsocket.Payload;
import io.rsocket.util.DefaultPayload;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * One payload of a snapshot transfer. It contains a sequence number, a checksum, and buffers. Each buffer has a four-byte length prefix, so
 * the receiver gets the original buffer boundaries. Small buffers share a chunk. A large buffer is split across chunks, which limits the
 * data in flight regardless of the buffer size.
 *
 * @param number the sequence number, starting at 0. The last chunk is empty, so its number is the count of data chunks
 * @param last whether this chunk ends the snapshot
 */
public record Chunk(long number, boolean last, List<Piece> pieces) {

    /** A chunk is full once it reaches this size. This is also the maximum size of a piece. */
    public static final int FULL_BYTES = 64 << 10;

    /** A chunk is also full once it has this many buffers. */
    static final int FULL_BUFFERS = 1_024;

    /** The size of the header: the checksum, the sequence number, and the flag for the last chunk. */
    static final int HEAD_BYTES = Integer.BYTES + Long.BYTES + 1;

    /** The maximum size of a chunk: an almost full chunk, one more full piece, and all length prefixes. */
    static final int MAX_BYTES = HEAD_BYTES + 2 * FULL_BYTES + FULL_BUFFERS * Integer.BYTES;

    private static final int MORE = 1 << 31;

    /** A buffer, or a part of one. {@code more} is true if the buffer continues in the next chunk. */
    public record Piece(ByteBuffer bytes, boolean more) {}

    /** Splits content into chunks without copying, and skips those before {@code from}. Equal content always gives equal chunks. */
    public static Flux<Chunk> chunks(Flux<ByteBuffer> content, long from, int maxBufferBytes) {
        return Flux.defer(() -> {
            Filling filling = new Filling();
            long[] count = {0};
            // hide() prevents operator fusion, with which a cancel would read the source to its end to discard it.
            return content.hide()
                    .concatMapIterable(buffer -> pieces(buffer, maxBufferBytes), 1)
                    .bufferUntil(filling::isFullWith)
                    .map(pieces -> new Chunk(count[0]++, false, pieces))
                    .concatWith(Flux.defer(() -> Flux.just(new Chunk(count[0], true, List.of()))))
                    .skipUntil(chunk -> chunk.number() >= from);
        });
    }

    private static List<Piece> pieces(ByteBuffer buffer, int maxBufferBytes) {
        int size = buffer.remaining();
        if (size > maxBufferBytes) {
            throw new IllegalArgumentException(
                    "a buffer of the snapshot has " + size + " bytes, and " + maxBufferBytes + " are the limit");
        }
        ByteBuffer rest = buffer.duplicate();
        List<Piece> pieces = new ArrayList<>();
        do {
            int length = Math.min(FULL_BYTES, rest.remaining());
            ByteBuffer bytes = rest.slice(rest.position(), length);
            rest.position(rest.position() + length);
            pieces.add(new Piece(bytes, rest.hasRemaining()));
        } while (rest.hasRemaining());
        return pieces;
    }

    /**
     * Emits the chunks no faster than the socket accepts them. Otherwise all chunks that the receiver has requested could queue up in the
     * connection.
     */
    public static Flux<Payload> paced(Flux<byte[]> chunks, FrameConnection connection) {
        Mono<Void> written = Mono.create(sink -> connection.execute(() -> connection.afterBacklog(sink::success)));
        return chunks.delayUntil(
                        chunk -> connection.backlogBytes() < FrameConnection.CONGESTED_BYTES ? Mono.empty() : written)
                .map(DefaultPayload::create);
    }

    /** Encodes the chunk into a heap array, so that no buffer has to be released. */
    public byte[] encode() {
        int bytes = HEAD_BYTES;
        for (Piece piece : pieces) {
            bytes += Integer.BYTES + piece.bytes().remaining();
        }
        ByteBuffer chunk = ByteBuffer.allocate(bytes).putInt(0).putLong(number).put((byte) (last ? 1 : 0));
        for (Piece piece : pieces) {
            int length = piece.bytes().remaining();
            chunk.putInt(piece.more() ? length | MORE : length)
                    .put(piece.bytes().duplicate());
        }
        return chunk.putInt(0, checksum(chunk.slice(Integer.BYTES, bytes - Integer.BYTES)))
                .array();
    }

    static boolean isLast(byte[] encoded) {
        return encoded[HEAD_BYTES - 1] != 0;
    }

    /** Decodes a chunk. Its pieces share the bytes of the payload. */
    public static Chunk decode(ByteBuffer payload) {
        if (payload.remaining() < HEAD_BYTES) {
            throw damaged("of " + payload.remaining() + " bytes");
        }
        int expected = payload.getInt();
        if (checksum(payload.duplicate()) != expected) {
            throw damaged("whose checksum does not match");
        }
        long number = payload.getLong();
        boolean last = payload.get() != 0;
        List<Piece> pieces = new ArrayList<>();
        while (payload.hasRemaining()) {
            int head = payload.remaining() < Integer.BYTES ? -1 : payload.getInt();
            int length = head & ~MORE;
            if (length > payload.remaining()) {
                throw damaged("whose buffers do not fit into it");
            }
            pieces.add(new Piece(payload.slice(payload.position(), length), (head & MORE) != 0));
            payload.position(payload.position() + length);
        }
        return new Chunk(number, last, pieces);
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes);
        return (int) checksum.getValue();
    }

    private static HostilePeerException damaged(String how) {
        return new HostilePeerException(HostilePeerException.Kind.PAYLOAD, "sent a chunk " + how);
    }

    /** Counts the bytes and buffers of the chunk that is being filled. One for each subscription. */
    private static final class Filling {
        private int bytes;
        private int buffers;

        boolean isFullWith(Piece piece) {
            bytes += piece.bytes().remaining();
            buffers++;
            boolean full = bytes >= FULL_BYTES || buffers >= FULL_BUFFERS;
            if (full) {
                bytes = 0;
                buffers = 0;
            }
            return full;
        }
    }
}
