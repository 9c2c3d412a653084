/** Measures a group in PostgreSQL, beside that database's own transactions. */
@NullMarked
package io.reactorraft.benchmarks.database;

import org.jspecify.annotations.NullMarked;
