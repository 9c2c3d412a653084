package io.reactorraft.coordination.internal.state;

import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.TreeRange;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.proto.RowRead;
import io.reactorraft.coordination.proto.TableTransaction;
import org.jspecify.annotations.Nullable;

/**
 * All rows of the tables at one moment. Immutable.
 *
 * @param epoch tells this history of the rows from those before a restore or a new group, which may have used the same revisions. It is 0
 *     from such a beginning until the next batch
 * @param revision of the latest change. A removal takes a revision, too
 */
public record RowSnapshot(SortedTree tree, long epoch, long revision) {

    /** Returns the first read of the transaction that would give something else in these rows, or null. */
    public @Nullable RowRead changedRead(TableTransaction transaction) {
        for (RowRead read : transaction.getReadsList()) {
            if (!isUnchanged(read)) {
                return read;
            }
        }
        return null;
    }

    private boolean isUnchanged(RowRead read) {
        byte[] key = read.getKey().toByteArray();
        if (read.getUntil().isEmpty()) {
            Versioned row = tree.get(key);
            return (row == null ? 0 : row.revision()) == read.getRevision();
        }
        TreeRange range = new TreeRange(tree, key, read.getUntil().toByteArray());
        return range.count() == read.getCount()
                && (!read.hasRevision() || range.highestRevision() == read.getRevision());
    }
}
