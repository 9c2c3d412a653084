/** Lets a group meet in a table of PostgreSQL, MySQL, MariaDB or H2, through JDBC or R2DBC. */
@NullMarked
package io.reactorraft.sql;

import org.jspecify.annotations.NullMarked;
