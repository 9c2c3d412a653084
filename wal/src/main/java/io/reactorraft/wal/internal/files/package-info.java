/**
 * File system access for the log and the snapshots: fsync, preallocation, locks, mappings, permissions, and error messages.
 *
 * <p>These classes block, and run on the threads of the log store and the snapshot store. Start reading at {@code Disk}.
 */
@NullMarked
package io.reactorraft.wal.internal.files;

import org.jspecify.annotations.NullMarked;
