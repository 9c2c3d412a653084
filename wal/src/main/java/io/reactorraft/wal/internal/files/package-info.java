/**
 * The file system as the log and the snapshots use it: fsync, preallocation, locks, mappings, file rights, and the
 * words for its errors.
 *
 * <p>These classes block, and run on the threads of the stores. The other packages of this module use them through
 * {@code Disk}, {@code Directories} and {@code SystemErrors} above all. Begin with {@code Disk}.
 */
@NullMarked
package io.reactorraft.wal.internal.files;

import org.jspecify.annotations.NullMarked;
