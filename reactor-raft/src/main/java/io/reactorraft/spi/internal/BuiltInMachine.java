package io.reactorraft.spi.internal;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/** What only this project's own state machines tell their node. Their codecs run no code of the application, so an event loop may call them. */
public interface BuiltInMachine {

    /**
     * Whether no later group needs this command from the log, so that its commit need not wait for a database. Such a command is still
     * stored, in its order, before any later command that waits.
     */
    default boolean endsWithGroup(Object command) {
        return false;
    }

    /** The state is about to go back to a snapshot, and forward through a stored log. Subscribers must see none of these steps. */
    default void replayBegins() {}

    /** The replay is over. If it has failed, the state is restored again before its next use. */
    default void replayEnds(boolean hasSucceeded) {}

    /**
     * Returns the index of the latest entry whose effect a caller on another member is waiting for, or 0. The node calls this after
     * applying entries. Followers normally learn the new commit index with the next entries, or up to 5 ms later. If the returned index has
     * changed, the leader notifies them immediately.
     */
    default long awaitedIndex() {
        return 0;
    }

    /**
     * Returns the encoded command that the survivor of a forced new cluster appends, before any client can write. Unlike {@code begunAnew},
     * a command has a time, and leaves the replay of older logs as it was. Only the main state machine is asked. Any thread.
     */
    default @Nullable ByteString commandAfterForce() {
        return null;
    }
}
