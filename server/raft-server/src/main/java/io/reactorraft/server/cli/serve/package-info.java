/**
 * The commands {@code serve}, {@code check-config} and {@code demo}. {@code ServeOptions} has the flags, which
 * {@code ServeSettings}, {@code Identity} and {@code ExposureCheck} check. {@code HeapGuard} and {@code StopGuard} end
 * a process that cannot go on. Begin with {@code ServeCommand}.
 */
@NullMarked
package io.reactorraft.server.cli.serve;

import org.jspecify.annotations.NullMarked;
