package io.reactorraft.sql;

import io.reactorraft.spi.GroupStore;
import reactor.core.publisher.Mono;

/**
 * A {@link GroupStore} in the table {@code reactor_raft} of PostgreSQL, MySQL, MariaDB or H2. The scripts that create
 * the table are on the class path: {@code io/reactorraft/sql/schema-postgresql.sql} and its siblings, and
 * {@code io/reactorraft/sql/changelog.xml} for Liquibase.
 *
 * <p>The store takes one connection at its first call and keeps that connection, so an exhausted pool does not delay
 * later calls. The store replaces a connection that has failed a call, hangs, or is 30 minutes old. Each statement
 * commits by itself, outside the caller's transaction. On MySQL and MariaDB the user must not have the right to write
 * to a read-only server, or a leader goes on writing to a former primary.
 *
 * <p>A call fails with a {@link SchemaException} if the table, its key or a right is missing, with an
 * {@link UnsupportedDatabaseException} if the database is not supported, and otherwise with a
 * {@link DatabaseException}.
 *
 * <p><b>Threads.</b> Any thread may call. Publishers signal on a thread of the store, which must not be blocked.
 */
public interface SqlGroupStore extends GroupStore {

    /** Creates the table, unless it exists. Several instances may do so at once. */
    Mono<Void> createTable();

    /** Completes if the store can read and write the table. It changes no row. */
    Mono<Void> check();

    /** Emits whether the database is H2 and runs inside this process. */
    Mono<Boolean> isEmbedded();

    /** Gives the connection back. Unanswered and later calls fail. */
    Mono<Void> close();
}
