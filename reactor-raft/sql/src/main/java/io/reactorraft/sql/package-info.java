/**
 * Lets instances find their group through a table in PostgreSQL, MySQL, MariaDB or H2, using JDBC or R2DBC.
 *
 * <p>Begin with {@code SqlGroupStore}. {@code Table} contains the statements, and {@code Dialect} the differences
 * between the databases. {@code KeptConnection} replaces a failed connection, and {@code Diagnosis} explains driver
 * errors.
 *
 * <p><b>The table needs its primary key,</b> which lets only one instance create a record. So the store inserts no rows
 * into a table without a primary key, and reports an error if it finds two rows for one record.
 *
 * <p><b>Threads.</b> An SQL store runs its timers on {@code reactor-raft-sql}, and calls the driver on
 * {@code reactor-raft-sql-driver}, which may block.
 */
@NullMarked
package io.reactorraft.sql;

import org.jspecify.annotations.NullMarked;
