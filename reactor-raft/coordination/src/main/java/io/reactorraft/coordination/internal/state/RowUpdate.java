package io.reactorraft.coordination.internal.state;

import io.reactorraft.coordination.internal.store.Change;
import io.reactorraft.coordination.proto.RowRead;
import io.reactorraft.coordination.proto.TableBatch;
import io.reactorraft.coordination.proto.TableResult;
import java.util.List;

/**
 * What one entry has done to the tables.
 *
 * @param changes in their order; a row may occur several times
 * @param batch is empty if rows have expired
 * @param lost for each writing transaction that another one has beaten, the read that had changed
 */
public record RowUpdate(
        RowSnapshot after, List<Change> changes, TableBatch batch, TableResult result, List<RowRead> lost) {}
