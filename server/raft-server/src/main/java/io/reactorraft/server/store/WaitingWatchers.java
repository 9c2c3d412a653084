package io.reactorraft.server.store;

import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.SequencedMap;
import java.util.SequencedSet;

/**
 * The watchers that wait for memory. Prefixes take turns, so that a crowd of suspended clients on one prefix does not stand before the
 * watchers of all other prefixes. Only the worker of {@link Watches} uses this class.
 */
final class WaitingWatchers {
    private final SequencedMap<ByteString, SequencedSet<Watcher>> byPrefix = new LinkedHashMap<>();

    boolean isEmpty() {
        return byPrefix.isEmpty();
    }

    /** The watcher whose turn it is. There must be one. */
    Watcher first() {
        return byPrefix.firstEntry().getValue().getFirst();
    }

    /** A watcher that waits already keeps its place. */
    void add(Watcher watcher) {
        byPrefix.computeIfAbsent(watcher.prefix(), _ -> new LinkedHashSet<>()).add(watcher);
    }

    /** Also ends the turn of the watcher's prefix. */
    void remove(Watcher watcher) {
        SequencedSet<Watcher> ofPrefix = byPrefix.get(watcher.prefix());
        if (ofPrefix != null && ofPrefix.remove(watcher)) {
            byPrefix.remove(watcher.prefix());
            if (!ofPrefix.isEmpty()) {
                byPrefix.putLast(watcher.prefix(), ofPrefix);
            }
        }
    }
}
