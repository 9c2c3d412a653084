package io.reactorraft.server.store;

import io.reactorraft.coordination.internal.store.Change;
import java.util.ArrayList;
import java.util.List;

/** An event in the stream of a watch. */
public sealed interface WatchEvent {

    /**
     * A change under the watched prefix.
     *
     * @param more whether the next change of this watcher belongs to the same transaction
     */
    record Changed(Change change, boolean more) {}

    /** The form of a change on the wire. Watchers that use the same instance share its results. */
    @FunctionalInterface
    interface Encoding {
        byte[] encode(Changed changed);
    }

    /** The next changes under the watched prefix, at least one. A batch may end inside a transaction. Thread-safe. */
    final class Batch implements WatchEvent {
        private final List<Changed> changes;
        private final EncodedChanges shared;

        Batch(List<Changed> changes, EncodedChanges shared) {
            this.changes = changes;
            this.shared = shared;
        }

        List<Changed> changes() {
            return changes;
        }

        /** Returns the bytes of each change. Other watchers get the same arrays, so the caller must not change them. */
        public List<byte[]> encoded(Encoding encoding) {
            List<byte[]> encoded = new ArrayList<>(changes.size());
            for (Changed changed : changes) {
                encoded.add(shared.of(changed, encoding));
            }
            return encoded;
        }
    }

    /** Says that the watcher has received all changes up to this revision, and may resume after it. */
    record Bookmark(long revision) implements WatchEvent {}

    /** Ends a watch that has fallen too far behind. {@code resume} is the first revision that it has not received. */
    record Lagged(long resume) implements WatchEvent {}
}
