/**
 * The services of a group of one that has neither a port nor a directory. Begin with {@code MemoryLog}.
 *
 * <p><b>Threads.</b> All work is done on the caller's thread, which may be any thread.
 */
@NullMarked
package io.reactorraft.internal.standalone;

import org.jspecify.annotations.NullMarked;
