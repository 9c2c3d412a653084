/**
 * Lets a group meet in a table of PostgreSQL, MySQL, MariaDB or H2, through JDBC or R2DBC.
 *
 * <p>Begin with {@code SqlGroupStore}. {@code Table} has the statements, and {@code Dialect} has the differences
 * between the databases. {@code KeptConnection} replaces a connection that fails, and {@code Diagnosis} explains the
 * errors of drivers.
 *
 * <p><b>Threads.</b> An SQL store orders its calls on {@code reactor-raft-sql}, and calls the driver on
 * {@code reactor-raft-sql-driver}, which may block.
 */
@NullMarked
package io.reactorraft.sql;

import org.jspecify.annotations.NullMarked;
