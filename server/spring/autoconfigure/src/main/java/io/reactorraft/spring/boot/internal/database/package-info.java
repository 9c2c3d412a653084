/**
 * The store of a group that meets in the application's database.
 *
 * <p>Begin with {@code ApplicationStore}, which makes and closes the store. {@code DatabaseChoice} finds the bean of
 * the database, and {@code JdbcSource} or {@code R2dbcSource} finds the way past its pool. {@code TableSetup} makes and
 * checks the table, after the {@code Migrations}. All database libraries are optional, so each is named only by classes
 * that are loaded where it is present.
 */
@NullMarked
package io.reactorraft.spring.boot.internal.database;

import org.jspecify.annotations.NullMarked;
