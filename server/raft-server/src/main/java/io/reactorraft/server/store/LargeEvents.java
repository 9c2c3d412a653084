package io.reactorraft.server.store;

import io.reactorraft.coordination.internal.store.Change;
import java.util.IdentityHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The large changes that are on their way to watchers with {@link Watches.Delivery#SLICED}. Those watchers send from one array, so a change
 * counts once, until its last watcher has read it. Only the worker of {@link Watches} uses this class.
 */
final class LargeEvents {
    private final ClientBytes clients;
    private final IdentityHashMap<Change, Held> held = new IdentityHashMap<>();

    LargeEvents(ClientBytes clients) {
        this.clients = clients;
    }

    /** Adds a holder to the change. Returns null if this is the first holder, and there is no room for these bytes. */
    @Nullable
    Held hold(Change change, long bytes) {
        Held event = held.get(change);
        if (event == null) {
            ClientBytes.Share memory = clients.share();
            if (!memory.takeForEvent(bytes)) {
                return null;
            }
            event = new Held(change, memory);
            held.put(change, event);
        }
        event.holders++;
        return event;
    }

    /** One change, and its encoding. The encoding is kept here, because the common cache may forget it while it is being sent. */
    final class Held {
        private final Change change;
        private final ClientBytes.Share memory;
        private final EncodedChanges encoded = new EncodedChanges();
        private int holders;

        private Held(Change change, ClientBytes.Share memory) {
            this.change = change;
            this.memory = memory;
        }

        EncodedChanges encoded() {
            return encoded;
        }

        /** Each holder calls this once. */
        void release() {
            if (--holders == 0) {
                held.remove(change);
                memory.close();
            }
        }
    }
}
