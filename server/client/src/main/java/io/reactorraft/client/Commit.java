package io.reactorraft.client;

import io.reactorraft.coordination.ChangeCause;
import java.util.List;

/**
 * The changes under a prefix that one transaction, single write, session end or expiry made atomically.
 *
 * @param changes one or more changes, in order
 * @param revision the revision of the last change. To resume, request the commits from this revision plus one
 */
public record Commit<V>(List<Change<V>> changes, long revision, ChangeCause cause) {
    public Commit {
        changes = List.copyOf(changes);
    }
}
