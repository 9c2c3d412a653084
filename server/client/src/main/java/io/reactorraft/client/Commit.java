package io.reactorraft.client;

import io.reactorraft.coordination.ChangeCause;
import java.util.List;

/**
 * The changes under a prefix that were made together: by a transaction, by a single write, by the end of a session, or by expiry.
 *
 * @param changes at least one, in their order
 * @param revision of the last of these changes. To resume, ask for the commits from the next revision on
 */
public record Commit<V>(List<Change<V>> changes, long revision, ChangeCause cause) {
    public Commit {
        changes = List.copyOf(changes);
    }
}
