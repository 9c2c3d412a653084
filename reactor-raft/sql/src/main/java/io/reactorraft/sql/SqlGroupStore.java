package io.reactorraft.sql;

import io.reactorraft.spi.GroupStore;
import reactor.core.publisher.Mono;

/**
 * A {@link GroupStore} in the table {@code reactor_raft} of PostgreSQL, MySQL, MariaDB or H2. The class path contains a
 * schema script for each database, such as {@code io/reactorraft/sql/schema-postgresql.sql}, and
 * {@code io/reactorraft/sql/changelog.xml} for Liquibase.
 *
 * <p>The store obtains one connection on first use and keeps it, so an exhausted pool does not delay later calls. It
 * replaces a connection that fails, hangs, or is 30 minutes old. Statements are auto-committed, outside the caller's
 * transaction. A read-only server confirms no write, whatever the user's privileges. On PostgreSQL, each write is
 * committed synchronously, also on a synchronous standby, whatever {@code synchronous_commit} says.
 *
 * <p>A call fails with a {@link SchemaException} if the table, its key or a privilege is missing, with an
 * {@link UnsupportedDatabaseException} if the database is not supported, and otherwise with a
 * {@link DatabaseException}.
 *
 * <p>The store is thread-safe. Its publishers signal on the store's own threads, which must not be blocked.
 */
public interface SqlGroupStore extends GroupStore {

    /** Creates the table if it does not exist. Several instances may call this concurrently. */
    Mono<Void> createTable();

    /** Completes if the store can read and write the table. It changes no row. */
    Mono<Void> check();

    /** Emits whether the database is H2 and runs inside this process. */
    Mono<Boolean> isEmbedded();

    /** Releases the connection. Pending and later calls fail. */
    Mono<Void> close();
}
