/**
 * The key-value store that the server replicates: a deterministic state machine over the {@code KeyTable} that the shared
 * map and the tables use, too. Begin with {@code KeyValueStore}. {@code Watches} reports its changes.
 *
 * <p>This package knows nothing of HTTP. Commands, results and snapshots are the messages of {@code kv.proto}; nothing
 * mirrors them.
 *
 * <p>Old revisions are in {@code History}. {@code IdempotencyTable} and {@code Writers} deduplicate retries. The rules of
 * transactions and lifetimes are listed in the package of {@code KeyTable}.
 */
@NullMarked
package io.reactorraft.server.store;

import org.jspecify.annotations.NullMarked;
