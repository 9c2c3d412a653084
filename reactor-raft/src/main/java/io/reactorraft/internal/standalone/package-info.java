/**
 * The services of a group of one that has neither a port nor a directory.
 *
 * <p><b>Threads.</b> Any. All work is done on the caller's thread.
 *
 * <p><b>Shows.</b> Its three services to {@code discovery}.
 */
@NullMarked
package io.reactorraft.internal.standalone;

import org.jspecify.annotations.NullMarked;
