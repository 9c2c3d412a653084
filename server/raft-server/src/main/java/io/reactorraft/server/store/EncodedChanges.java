package io.reactorraft.server.store;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Remembers the encodings of recent changes, so that many watchers share the work. Thread-safe. */
final class EncodedChanges {

    /** At this size, everything is forgotten. Watchers move on together, so they have passed most of it. */
    static final long MAX_BYTES = 8L << 20;

    private static final int OVERHEAD_BYTES = 256;

    private final Map<Id, byte[]> known = new ConcurrentHashMap<>();
    private final AtomicLong bytes = new AtomicLong();

    private record Id(WatchEvent.Changed event, WatchEvent.Encoding encoding) {

        /** Watchers get the same object from the history, so no key or value has to be read. */
        @Override
        @SuppressWarnings("ReferenceEquality")
        public boolean equals(@Nullable Object other) {
            return other instanceof Id id
                    && id.event.change() == event.change()
                    && id.event.more() == event.more()
                    && id.encoding == encoding;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(event.change().revision());
        }
    }

    /** Two threads may encode a change at the same moment. That is better than an event loop that waits for another. */
    byte[] of(WatchEvent.Changed event, WatchEvent.Encoding encoding) {
        Id id = new Id(event, encoding);
        byte[] encoded = known.get(id);
        if (encoded == null) {
            encoded = encoding.encode(event);
            long weight = OVERHEAD_BYTES + event.change().contentBytes() + encoded.length;
            if (bytes.get() + weight > MAX_BYTES) {
                clear();
            }
            bytes.addAndGet(weight);
            // The loser of a race drops its copy, or its client would retain bytes that nobody counts.
            encoded = Objects.requireNonNullElse(known.putIfAbsent(id, encoded), encoded);
        }
        return encoded;
    }

    void clear() {
        bytes.set(0);
        known.clear();
    }
}
