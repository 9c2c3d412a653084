package io.reactorraft.rsocket.internal.frames;

import io.rsocket.Payload;
import io.rsocket.util.DefaultPayload;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The route of a request. It is sent as metadata: one byte for the {@link Kind}, followed by the group id in UTF-8. */
public record RequestRoute(Kind kind, String groupId) {

    private static final int MAX_GROUP_ID_BYTES = 1 << 10;

    public static final RequestRoute HELLO = new RequestRoute(Kind.HELLO, "");
    public static final RequestRoute PROBE = new RequestRoute(Kind.PROBE, "");
    public static final RequestRoute SNAPSHOT = new RequestRoute(Kind.SNAPSHOT, "");

    /** Creates the payload. The body is copied, so the caller may reuse its buffer. */
    public Payload payload(ByteBuffer body) {
        byte[] group = groupId.getBytes(StandardCharsets.UTF_8);
        ByteBuffer metadata =
                ByteBuffer.allocate(1 + group.length).put(kind.code).put(group);
        ByteBuffer copy = ByteBuffer.allocate(body.remaining()).put(body.duplicate());
        return DefaultPayload.create(copy.flip(), metadata.flip());
    }

    public static @Nullable RequestRoute of(Payload payload) {
        ByteBuffer metadata = payload.getMetadata();
        if (!metadata.hasRemaining() || metadata.remaining() > MAX_GROUP_ID_BYTES) {
            return null;
        }
        byte code = metadata.get();
        for (Kind kind : Kind.values()) {
            if (kind.code == code) {
                return new RequestRoute(
                        kind, StandardCharsets.UTF_8.decode(metadata).toString());
            }
        }
        return null;
    }

    /** The kind of request. */
    public enum Kind {
        /** Requests the handshake response, which says whether the peer accepts this member. */
        HELLO(1),
        /** Carries a body that the group interprets. */
        REQUEST(2),
        /** Requests the peer's time and the status of its groups. */
        PROBE(3),
        /** Opens a snapshot transfer, and requests the number of the first chunk to send. */
        SNAPSHOT(4);

        private final byte code;

        Kind(int code) {
            this.code = (byte) code;
        }
    }
}
