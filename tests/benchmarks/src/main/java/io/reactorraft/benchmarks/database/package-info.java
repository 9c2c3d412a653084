/** Measures a group in PostgreSQL, beside that database's own transactions. It uses only what release 0.7 has too. */
@NullMarked
package io.reactorraft.benchmarks.database;

import org.jspecify.annotations.NullMarked;
