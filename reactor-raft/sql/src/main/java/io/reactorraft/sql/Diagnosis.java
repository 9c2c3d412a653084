package io.reactorraft.sql;

import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Turns the errors of drivers into exceptions that tell an operator what is wrong, and which SQL statement mends it.
 * {@link Table} and {@link KeptConnection} pass the drivers' errors through this class. The messages appear in logs and
 * alarms, so connection URLs and passwords are masked. This class has no state, and any thread may call it.
 */
final class Diagnosis {

    /** Limits the walk along a chain of causes, because the chain may be a cycle. */
    private static final int MAX_CAUSES = 16;

    /**
     * Matches a connection URL or a password. A password may contain any character, so the match extends to the end of
     * the line.
     */
    private static final Pattern SECRET =
            Pattern.compile("(?i)((?:jdbc|r2dbcs?):\\w+:|(?:password|pwd)\\d?\\s*=|://(?=\\S*:.*@)).*");

    private static final String ADD_KEY = "ALTER TABLE reactor_raft ADD PRIMARY KEY (group_name, record_name)";

    private Diagnosis() {}

    /**
     * Returns a publisher that always fails with an explanation of the error. To complete the message, it queries the
     * connection's schema if the table is missing, and the connection's user if a right is missing.
     */
    static <T> Mono<T> explain(Link link, Throwable error) {
        if (error instanceof DatabaseException || error instanceof UnsupportedDatabaseException) {
            return Mono.error(error);
        }
        return switch (link.faultOf(error)) {
            case NO_TABLE ->
                placeOf(link)
                        .flatMap(place -> Mono.error(new SchemaException(
                                "The table reactor_raft was not found" + place + ".",
                                link.dialect().createTable(),
                                unlessSecret(error))));
            case NO_KEY -> Mono.error(noKey());
            case NO_RIGHT ->
                link.query("SELECT CURRENT_USER", List.of(String.class))
                        .map(rows -> rows.get(0).get(0, String.class).orElseThrow())
                        .onErrorMap(second -> failure("The database has refused a statement", error))
                        .flatMap(user -> Mono.error(noRight(link.dialect(), user, error)));
            case READ_ONLY -> Mono.error(readOnly(error));
            case DUPLICATE, CONFLICT, NOT_UNDERSTOOD, OTHER ->
                Mono.error(failure("A statement on the table reactor_raft has failed", error));
        };
    }

    private static Mono<String> placeOf(Link link) {
        return link.query(link.dialect().schemaQuery(), List.of(String.class))
                .map(rows -> rows.get(0).get(0, String.class).orElse(""))
                .map(schema -> schema.isEmpty()
                        ? ", since the connection has no schema that it may use"
                        : " in the schema " + schema)
                .onErrorReturn("");
    }

    static SchemaException noKey() {
        return new SchemaException(
                "The table reactor_raft lacks its primary key, so no record is added to it. A restore that is under way adds the key last.",
                ADD_KEY,
                null);
    }

    static SchemaException severalRows(String group, String name) {
        return new SchemaException(
                "The table reactor_raft lacks its primary key, and has several rows for the record " + name + " of "
                        + group
                        + ". Stop all instances, and delete all of these rows but one of those with the highest version.",
                ADD_KEY,
                null);
    }

    private static SchemaException noRight(Dialect dialect, String user, Throwable error) {
        String problem = "The user " + user + " lacks a right to the table reactor_raft.";
        if (dialect == Dialect.MYSQL) {
            // MySQL does not tell a user without rights whether a table exists.
            problem += " If the table is missing too, create it first: " + dialect.createTable() + ".";
        }
        return new SchemaException(problem, dialect.grant(user), unlessSecret(error));
    }

    static SchemaException mayNotCreate(Dialect dialect, Throwable error) {
        return new SchemaException(
                "The table reactor_raft was not found, and this user may not create it.",
                dialect.createTable(),
                unlessSecret(error));
    }

    static DatabaseException readOnly(@Nullable Throwable error) {
        return new DatabaseException(
                "The connection to the database is read-only, but the group needs the primary server. The next call takes a new connection.",
                error == null ? null : unlessSecret(error));
    }

    static Throwable noConnection(Throwable error) {
        return error instanceof UnsupportedDatabaseException ? error : failure("No connection to the database", error);
    }

    private static DatabaseException failure(String what, Throwable error) {
        StringBuilder message = new StringBuilder(what);
        causes(error).forEach(cause -> {
            String text = SECRET.matcher(Objects.toString(cause.getMessage(), cause.toString()))
                    .replaceAll("$1***")
                    .lines()
                    .findFirst()
                    .orElse("");
            if (message.indexOf(text) < 0) {
                message.append(": ").append(text);
            }
        });
        return new DatabaseException(message.toString(), unlessSecret(error));
    }

    /** Returns the error for use as a cause, or null if its stack trace could show a password. */
    private static @Nullable Throwable unlessSecret(Throwable error) {
        return causes(error)
                        .flatMap(cause -> Stream.concat(
                                Stream.of(cause),
                                Stream.of(cause.getSuppressed()).flatMap(Diagnosis::causes)))
                        .anyMatch(cause -> SECRET.matcher(cause.toString()).find())
                ? null
                : error;
    }

    private static Stream<Throwable> causes(Throwable error) {
        return Stream.iterate(error, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
    }
}
