/**
 * Prepares the JVM for Chronicle, so that programs need no flags: it opens internals of the JDK, and defers a native library.
 *
 * <p>That happens when a log is opened, on the thread {@code raft-wal}. Start reading at {@code JvmFlags}.
 */
@NullMarked
package io.reactorraft.wal.internal.jvm;

import org.jspecify.annotations.NullMarked;
