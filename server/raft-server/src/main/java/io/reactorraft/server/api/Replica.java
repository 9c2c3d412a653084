package io.reactorraft.server.api;

import io.reactorraft.Member;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.serving.ClientSessions;
import io.reactorraft.coordination.store.Divergence;
import io.reactorraft.coordination.store.KeyValueStore;
import io.reactorraft.coordination.store.Watches;
import io.reactorraft.coordination.store.proto.Command;
import io.reactorraft.coordination.store.proto.Result;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The objects that the routes work with: a node, the store that it replicates, and the locks beside it.
 *
 * @param store whatever does not say that any thread may ask it is asked through {@link RaftNode#read}
 * @param usesPrefixes whether this member's file of tokens has prefixes
 */
public record Replica(
        RaftNode<Command, Result> node,
        KeyValueStore store,
        Watches watches,
        ClientSessions sessions,
        String clusterId,
        BooleanSupplier usesPrefixes) {

    /** A lock of ShedLock takes less. */
    private static final long SMALL_ENTRY_BYTES = 1 << 10;

    /** A replica of a member whose tokens have no prefixes. */
    public Replica(
            RaftNode<Command, Result> node,
            KeyValueStore store,
            Watches watches,
            ClientSessions sessions,
            String clusterId) {
        this(node, store, watches, sessions, clusterId, () -> false);
    }

    /** Whether the store has no room for a small entry. Any thread. */
    public boolean isStoreFull() {
        return store.bytes() + SMALL_ENTRY_BYTES > store.settings().getQuotaBytes();
    }

    /** Whose state was found to differ, of those that are still members; null: nobody's. Any thread. */
    public @Nullable Divergence divergence() {
        Divergence found = store.divergence();
        if (found == null) {
            return null;
        }
        Set<String> members =
                node.membership().members().stream().map(Member::id).collect(Collectors.toSet());
        List<String> left = found.members().stream().filter(members::contains).toList();
        // Who is alone differs from nobody.
        return left.isEmpty() || members.size() == 1 ? null : new Divergence(found.index(), left);
    }
}
