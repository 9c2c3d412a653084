package io.reactorraft.coordination.internal.backend;

import io.reactorraft.coordination.internal.store.Change;
import io.reactorraft.coordination.internal.store.SortedTree;
import java.util.List;

/**
 * One update in the stream of a map's changes.
 *
 * @param tree has at least the entries of the map after this step
 * @param changes what one transaction has changed in the map; empty if the way from the last tree to this tree is not known
 */
public record MapUpdate(SortedTree tree, List<Change> changes) {
    public static MapUpdate whole(SortedTree tree) {
        return new MapUpdate(tree, List.of());
    }
}
