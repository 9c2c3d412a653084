/** The stored form of the tables: the bytes of keys, their ranges, and the kinds of rows. Begin with {@code Keyspace}. */
@NullMarked
package io.reactorraft.coordination.internal.rows;

import org.jspecify.annotations.NullMarked;
