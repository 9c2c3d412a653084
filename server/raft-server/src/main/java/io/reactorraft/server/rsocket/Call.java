package io.reactorraft.server.rsocket;

import io.reactorraft.server.access.Permit;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.rsocket.MetadataFormat.Metadata;
import io.reactorraft.server.store.ClientBytes;
import java.time.Duration;

/**
 * A request that was let in. Its route says how the data is read.
 *
 * @param memory counts what the request retains until it ends
 */
@SuppressWarnings("ArrayRecordComponent") // only its route reads the data, and nobody compares calls
record Call(Route route, Metadata metadata, Permit permit, byte[] data, ClientBytes.Share memory) {
    /** Heartbeats and releases must get through while the memory is taken. The limit on requests under way bounds such small ones. */
    private static final long SMALL_BYTES = 2 << 10;

    /** Takes memory until the request ends, or fails as overloaded. */
    void retain(long bytes) {
        if (bytes > SMALL_BYTES && !memory.take(bytes)) {
            throw Problem.overloaded(
                    "there is no room for " + bytes + " more bytes of requests and answers: try again",
                    Duration.ofSeconds(1));
        }
    }
}
