/**
 * The commands that work on files alone: {@code certs}, {@code restore} and {@code wal}. Begin with
 * {@code RestoreCommand}.
 */
@NullMarked
package io.reactorraft.server.cli.offline;

import org.jspecify.annotations.NullMarked;
