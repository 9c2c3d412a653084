package io.reactorraft.coordination.store;

/** What a watcher is told. */
public sealed interface WatchEvent {

    /**
     * A change under its prefix.
     *
     * @param more whether the next change of this watcher belongs to the same transaction
     */
    record Changed(Change change, boolean more) implements WatchEvent {}

    /** It has been told everything up to this revision, and may resume behind it. */
    record Bookmark(long revision) implements WatchEvent {}

    /** It fell too far behind and is told nothing more, from the revision {@code resume} on. */
    record Lagged(long resume) implements WatchEvent {}
}
