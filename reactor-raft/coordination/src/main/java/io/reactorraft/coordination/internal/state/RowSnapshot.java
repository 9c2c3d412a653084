package io.reactorraft.coordination.internal.state;

import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.TreeRange;
import io.reactorraft.coordination.proto.RowRead;
import io.reactorraft.coordination.proto.TableTransaction;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All rows of the tables at one moment. Immutable.
 *
 * @param epoch tells this history of the rows from those before a restore or a new group, which may have used the same revisions. It is 0
 *     from such a beginning until the next batch
 * @param revision of the latest change. A removal takes a revision, too
 */
public record RowSnapshot(SortedTree tree, long epoch, long revision) {

    /** Returns for each transaction its first read that would give something else in these rows, or null. */
    public List<@Nullable RowRead> changedReads(List<TableTransaction> transactions) {
        List<byte[]> keys = new ArrayList<>();
        transactions.forEach(each ->
                each.getReadsList().forEach(read -> keys.add(read.getKey().toByteArray())));
        long[] revisions = tree.revisionsOf(keys);
        List<@Nullable RowRead> changed = new ArrayList<>();
        int next = 0;
        for (TableTransaction transaction : transactions) {
            RowRead first = null;
            for (RowRead read : transaction.getReadsList()) {
                if (first == null && !isUnchanged(read, keys.get(next), revisions[next])) {
                    first = read;
                }
                next++;
            }
            changed.add(first);
        }
        return changed;
    }

    private boolean isUnchanged(RowRead read, byte[] key, long revision) {
        if (read.getUntil().isEmpty()) {
            return revision == read.getRevision();
        }
        TreeRange range = new TreeRange(tree, key, read.getUntil().toByteArray());
        return range.count() == read.getCount()
                && (!read.hasRevision() || range.highestRevision() == read.getRevision());
    }
}
