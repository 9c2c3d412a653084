package io.reactorraft.rsocket.internal.frames;

import io.reactorraft.proto.Hello;
import io.rsocket.Payload;
import io.rsocket.util.DefaultPayload;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The kind of traffic that a connection carries. The SETUP frame has the one-byte {@link #code} as its metadata, and the handshake request
 * ({@link Hello}) as its data. Only a new {@link #MESSAGES} connection replaces an older connection of the same member.
 */
public enum Purpose {
    /** Raft messages, with one long-lived channel for each {@link Lane}, and requests. */
    MESSAGES(1, Lane.values().length),
    /** Only requests, on a temporary connection. An example is the request to join a group. */
    REQUESTS(2, 0),
    /** One snapshot on one channel. The separate connection keeps the snapshot from delaying heartbeats. */
    SNAPSHOTS(3, 1);

    private final byte code;
    private final int channels;

    Purpose(int code, int channels) {
        this.code = (byte) code;
        this.channels = channels;
    }

    public int channels() {
        return channels;
    }

    public Payload setup(Hello hello) {
        return DefaultPayload.create(hello.toByteArray(), new byte[] {code});
    }

    public static @Nullable Purpose of(ByteBuffer metadata) {
        if (metadata.remaining() == 1) {
            for (Purpose purpose : values()) {
                if (purpose.code == metadata.get(metadata.position())) {
                    return purpose;
                }
            }
        }
        return null;
    }
}
