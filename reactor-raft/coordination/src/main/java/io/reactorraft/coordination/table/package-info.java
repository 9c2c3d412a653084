/**
 * Typed tables that all instances share, with transactions, live rows, timers and an outbox. Begin with
 * {@link io.reactorraft.coordination.table.Tables}.
 */
@NullMarked
package io.reactorraft.coordination.table;

import org.jspecify.annotations.NullMarked;
