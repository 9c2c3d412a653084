package io.reactorraft.coordination.internal.table;

import io.reactorraft.coordination.table.TableSettings;

/** A coordination whose tables a framework can host. */
public interface TableSource {

    /** As {@code Coordination.tables}. */
    LocalTables tables(TableSettings settings, TableHost host);
}
