package io.reactorraft.sql;

import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Turns the errors of drivers into messages for operators. */
final class Diagnosis {

    /** Causes may form a ring. */
    private static final int MAX_CAUSES = 16;

    /** A password may hold any character, so the rest of the line goes with it. */
    private static final Pattern SECRET =
            Pattern.compile("(?i)((?:jdbc|r2dbcs?):\\w+:|(?:password|pwd)\\d?\\s*=|://(?=\\S*:.*@)).*");

    private static final String ADD_KEY = "ALTER TABLE reactor_raft ADD PRIMARY KEY (group_name, record_name)";

    private Diagnosis() {}

    /** Always fails. It asks the connection for its schema if the table is missing, and for its user if a right is. */
    static <T> Mono<T> explain(Link link, Throwable error) {
        if (error instanceof DatabaseException) {
            return Mono.error(error);
        }
        return switch (link.faultOf(error)) {
            case NO_TABLE ->
                placeOf(link)
                        .flatMap(place -> Mono.error(new SchemaException(
                                "The table reactor_raft was not found" + place + ".",
                                link.dialect().createTable(),
                                safe(error))));
            case NO_KEY -> Mono.error(noKey());
            case NO_RIGHT ->
                link.query("SELECT CURRENT_USER", List.of(String.class))
                        .map(rows -> rows.get(0).get(0, String.class).orElseThrow())
                        .onErrorMap(second -> failure("The database has refused a statement", error))
                        .flatMap(user -> Mono.error(noRight(link.dialect(), user, error)));
            case READ_ONLY -> Mono.error(readOnly(error));
            case DUPLICATE, CONFLICT, OTHER ->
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
        return new SchemaException(problem, dialect.grant(user), safe(error));
    }

    static SchemaException mayNotCreate(Dialect dialect, Throwable error) {
        return new SchemaException(
                "The table reactor_raft was not found, and this user may not create it.",
                dialect.createTable(),
                safe(error));
    }

    static DatabaseException readOnly(@Nullable Throwable error) {
        return new DatabaseException(
                "The connection to the database is read-only, but the group needs the primary server. The next call takes a new connection.",
                error == null ? null : safe(error));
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
        return new DatabaseException(message.toString(), safe(error));
    }

    /** The error, unless its stack trace could show a password. */
    private static @Nullable Throwable safe(Throwable error) {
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
