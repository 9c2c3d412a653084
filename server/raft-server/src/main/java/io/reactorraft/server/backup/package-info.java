/**
 * The format of a backup, which is the whole store as one checked stream of bytes. Begin with {@code BackupStream},
 * which writes a backup. {@code BackupReader} reads and checks it.
 */
@NullMarked
package io.reactorraft.server.backup;

import org.jspecify.annotations.NullMarked;
