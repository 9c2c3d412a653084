package io.reactorraft.coordination.store;

/** An event in the stream of a watch. */
public sealed interface WatchEvent {

    /**
     * A change under the watched prefix.
     *
     * @param more whether the next change of this watcher belongs to the same transaction
     */
    record Changed(Change change, boolean more) implements WatchEvent {}

    /** Says that the watcher has received all changes up to this revision, and may resume after it. */
    record Bookmark(long revision) implements WatchEvent {}

    /** Ends a watch that has fallen too far behind. {@code resume} is the first revision that it has not received. */
    record Lagged(long resume) implements WatchEvent {}
}
