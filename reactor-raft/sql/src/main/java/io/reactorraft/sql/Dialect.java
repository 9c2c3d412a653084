package io.reactorraft.sql;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The SQL and the error codes that differ between the supported databases, so that {@link Table} needs only one version
 * of each operation. Each {@link Link} detects its dialect when it connects. MariaDB uses the dialect of MySQL.
 */
enum Dialect {
    POSTGRESQL("NOT pg_is_in_recovery()"),
    // Some versions give these variables as numbers, and others as words.
    MYSQL("CONCAT(@@global.read_only) IN ('0', 'OFF') AND CONCAT(@@global.innodb_read_only) IN ('0', 'OFF')"),
    H2("NOT READONLY()");

    private static final String ROW = "(version, content, group_name, record_name)";

    /** An SQL condition that is true on a primary server, and false on a replica or a read-only server. */
    private final String isPrimary;

    private final String createTable;

    @SuppressWarnings("ImmutableEnumChecker") // a cache
    private final Map<Integer, String> guardedInserts = new ConcurrentHashMap<>();

    Dialect(String isPrimary) {
        this.isPrimary = isPrimary;
        this.createTable = script("schema-" + name().toLowerCase(Locale.ROOT) + ".sql");
    }

    /**
     * Returns the dialect for a driver's product name. The first call loads the schema scripts from the class path, so
     * the calling thread must be allowed to block.
     */
    static Dialect of(String product) {
        String name = product.toLowerCase(Locale.ROOT);
        if (name.contains("postgresql")) {
            return POSTGRESQL;
        }
        if (name.contains("mysql") || name.contains("mariadb")) {
            return MYSQL;
        }
        if (name.equals("h2")) {
            return H2;
        }
        throw new UnsupportedDatabaseException(product);
    }

    private static String script(String name) {
        try (InputStream script = Objects.requireNonNull(Dialect.class.getResourceAsStream(name), name)) {
            return new String(script.readAllBytes(), StandardCharsets.UTF_8)
                    .replaceAll("--.*|;", "")
                    .replaceAll("\\s+", " ")
                    .strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String createTable() {
        return createTable;
    }

    /**
     * Returns a query that reads records and checks the server's role in one statement. The outer join yields a row
     * even if no record matches. The first column is null on a read-only server, and the other columns are null if no
     * record matches.
     */
    String select(String columns, String condition) {
        return selectWithRole(columns) + " FROM (SELECT 1 AS n) one_row LEFT JOIN reactor_raft ON " + condition;
    }

    /**
     * Returns a query for the server's role, as in {@link #select}, and for the server's time in epoch milliseconds.
     * The result does not depend on the session's time zone.
     */
    String timeQuery() {
        return selectWithRole(
                switch (this) {
                    case POSTGRESQL -> "CAST(EXTRACT(EPOCH FROM clock_timestamp()) * 1000 AS BIGINT) AS millis";
                    case MYSQL ->
                        "TIMESTAMPDIFF(MICROSECOND, '1970-01-01 00:00:00', UTC_TIMESTAMP(3)) DIV 1000 AS millis";
                    case H2 -> "CAST(EXTRACT(EPOCH FROM CURRENT_TIMESTAMP) * 1000 AS BIGINT) AS millis";
                });
    }

    private String selectWithRole(String columns) {
        return "SELECT CASE WHEN " + isPrimary + " THEN 'primary' END AS server_role, " + columns;
    }

    /**
     * Returns a condition for each statement that writes. On PostgreSQL it is always true, and makes this one commit wait for the disks of
     * the primary and of its synchronous standby, also behind a pooler. It also lets the {@linkplain Warnings warning} of a
     * cancelled wait through. On MySQL it is false on a read-only server, to which a privileged user could still write.
     */
    String mayWrite() {
        return switch (this) {
            case POSTGRESQL ->
                "(CASE WHEN current_setting('synchronous_commit') IN ('on', 'remote_apply') THEN ''"
                        + " ELSE set_config('synchronous_commit', 'on', true) END"
                        + " || CASE WHEN current_setting('client_min_messages') <> 'error' THEN ''"
                        + " ELSE set_config('client_min_messages', 'warning', true) END) IS NOT NULL";
            case MYSQL -> isPrimary;
            case H2 -> "TRUE";
        };
    }

    /** Returns an insert of one row. Its parameters are the version, the content, the group and the name. */
    String insertRow() {
        return insert(ROW + (this == H2 ? " VALUES (?, ?, ?, ?)" : selectRow(this == MYSQL ? " FROM DUAL" : "")));
    }

    /**
     * The same, but only if other rows have the expected versions. Their locks keep them from changing until the commit. The further
     * parameters are the group, the name and the version of each. H2 has no shared locks.
     */
    String insertRowIf(int others) {
        return guardedInserts.computeIfAbsent(others, this::guardedInsert);
    }

    private String guardedInsert(int others) {
        List<String> tables = IntStream.range(0, others).mapToObj(i -> "r" + i).toList();
        return insert(ROW
                + selectRow(tables.stream()
                        .map(table -> "reactor_raft " + table)
                        .collect(Collectors.joining(", ", " FROM ", "")))
                + tables.stream()
                        .map(table -> " AND %1$s.group_name = ? AND %1$s.record_name = ? AND %1$s.version = ?"
                                .formatted(table))
                        .collect(Collectors.joining())
                + (this == MYSQL ? " LOCK IN SHARE MODE" : " FOR SHARE"));
    }

    private String selectRow(String from) {
        return " SELECT ?, ?, ?, ?" + from + " WHERE " + mayWrite();
    }

    /** Returns a query for a text that says why a crash could lose commits. The text is null if none could. */
    String lossQuery() {
        return switch (this) {
            case POSTGRESQL ->
                "SELECT CASE WHEN (SELECT relpersistence FROM pg_class WHERE oid = to_regclass('reactor_raft')) <> 'p'"
                        + " THEN 'the table reactor_raft is unlogged. Run ALTER TABLE reactor_raft SET LOGGED'"
                        // Neon's servers need no fsync, because a commit waits until other machines have flushed it.
                        + " WHEN current_setting('fsync') = 'off' AND COALESCE(current_setting('neon.timeline_id', true), '') = ''"
                        + " THEN 'commits are not flushed. Set fsync=on' END";
            // MariaDB's value 3 also flushes the commit itself, so that it does not depend on the binary log.
            case MYSQL ->
                "SELECT CASE WHEN @@global.innodb_flush_log_at_trx_commit NOT IN (1, 3)"
                        + " THEN 'commits are not flushed. Set innodb_flush_log_at_trx_commit=1'"
                        + " WHEN @@global.innodb_flush_log_at_trx_commit = 1 AND @@global.sync_binlog <> 1"
                        + " AND CONCAT(@@global.log_bin) IN ('1', 'ON') THEN 'the binary log is not flushed. Set sync_binlog=1'"
                        // A replica would run the condition of each write again, and is read-only.
                        + " WHEN CONCAT(@@global.log_bin) IN ('1', 'ON') AND @@session.binlog_format = 'STATEMENT'"
                        + " THEN 'replicas would skip the writes. Set binlog_format=ROW'"
                        + " WHEN EXISTS (SELECT 1 FROM information_schema.tables WHERE table_schema = DATABASE()"
                        + " AND table_name = 'reactor_raft' AND engine IN ('MyISAM', 'MEMORY'))"
                        + " THEN 'the table reactor_raft has no transactions. Run ALTER TABLE reactor_raft ENGINE=InnoDB' END";
            case H2 -> "SELECT CAST(NULL AS VARCHAR)";
        };
    }

    /**
     * Returns an insert of these rows. PostgreSQL gets an {@code ON CONFLICT} clause, because it would otherwise log
     * each lost race as an error. The clause names the key's columns, so it also fails on a table without the key.
     */
    String insert(String columnsAndRows) {
        String insert = "INSERT INTO reactor_raft " + columnsAndRows;
        return this == POSTGRESQL ? insert + " ON CONFLICT (group_name, record_name) DO NOTHING" : insert;
    }

    /**
     * Returns a query that yields a row if the table has its key. The result is empty if no query is needed, because
     * {@link #insert} fails without the key.
     */
    Optional<String> keyQuery() {
        String ofTheKey =
                " HAVING COUNT(*) = 2 AND SUM(CASE WHEN LOWER(column_name) IN ('group_name', 'record_name') THEN 1 END) = 2";
        return switch (this) {
            case POSTGRESQL -> Optional.empty();
            case MYSQL ->
                Optional.of("SELECT 1 FROM information_schema.statistics WHERE table_schema = DATABASE()"
                        + " AND table_name = 'reactor_raft' AND non_unique = 0 GROUP BY index_name" + ofTheKey);
            case H2 ->
                Optional.of("SELECT 1 FROM INFORMATION_SCHEMA.INDEX_COLUMNS WHERE LOWER(TABLE_NAME) = 'reactor_raft'"
                        // Another schema counts only if the table is found through the search path.
                        + " AND TABLE_SCHEMA = ALL (SELECT TABLE_SCHEMA FROM INFORMATION_SCHEMA.TABLES"
                        + " WHERE LOWER(TABLE_NAME) = 'reactor_raft' AND TABLE_SCHEMA = CURRENT_SCHEMA)"
                        + " AND IS_UNIQUE GROUP BY INDEX_SCHEMA, INDEX_NAME" + ofTheKey);
        };
    }

    /** Returns a query for the schemas in which the connection looks for tables, as one text. */
    String schemaQuery() {
        return switch (this) {
            case POSTGRESQL -> "SELECT array_to_string(current_schemas(false), ', ')";
            case MYSQL -> "SELECT DATABASE()";
            case H2 -> "SELECT CURRENT_SCHEMA";
        };
    }

    /** Converts a name to a parameter. MySQL gets bytes, so that the connection's character set does not matter. */
    Object encode(String name) {
        return this == MYSQL ? name.getBytes(StandardCharsets.UTF_8) : name;
    }

    Class<?> nameType() {
        return this == MYSQL ? byte[].class : String.class;
    }

    String decode(Object name) {
        return this == MYSQL ? new String((byte[]) name, StandardCharsets.UTF_8) : (String) name;
    }

    /**
     * Returns the statement that grants the store's rights. The user must be spelled as {@code CURRENT_USER} gives it.
     */
    String grant(String user) {
        int at = user.lastIndexOf('@');
        String grantee = this == MYSQL && at >= 0
                ? quote(user.substring(0, at)) + "@" + quote(user.substring(at + 1))
                : quote(user);
        return "GRANT SELECT, INSERT, UPDATE, DELETE ON reactor_raft TO " + grantee;
    }

    private String quote(String name) {
        String mark = this == MYSQL ? "`" : "\"";
        return mark + name.replace(mark, mark + mark) + mark;
    }

    /** Classifies an error by its SQLSTATE on PostgreSQL, and by the vendor's error code on the other databases. */
    Fault faultOf(@Nullable String sqlState, int code) {
        return switch (this) {
            case POSTGRESQL ->
                switch (String.valueOf(sqlState)) {
                    case "42P01" -> Fault.NO_TABLE;
                    case "42P10" -> Fault.NO_KEY;
                    case "42501" -> Fault.NO_RIGHT;
                    case "23505", "42P07", "42710" -> Fault.DUPLICATE;
                    case "40001", "40P01" -> Fault.CONFLICT;
                    case "25006" -> Fault.READ_ONLY;
                    case "0A000", "42601", "42704", "42883" -> Fault.NOT_UNDERSTOOD;
                    default -> Fault.OTHER;
                };
            case MYSQL ->
                switch (code) {
                    case 1146 -> Fault.NO_TABLE;
                    case 1142, 1143 -> Fault.NO_RIGHT;
                    case 1062 -> Fault.DUPLICATE;
                    case 1020, 1213 -> Fault.CONFLICT;
                    case 1290, 1792, 1836 -> Fault.READ_ONLY;
                    case 1064, 1193, 1235, 1305 -> Fault.NOT_UNDERSTOOD;
                    default -> Fault.OTHER;
                };
            case H2 ->
                switch (code) {
                    case 42102, 42103, 42104 -> Fault.NO_TABLE;
                    case 90096 -> Fault.NO_RIGHT;
                    case 23505, 42101 -> Fault.DUPLICATE;
                    case 40001, 90131 -> Fault.CONFLICT;
                    case 90097 -> Fault.READ_ONLY;
                    default -> Fault.OTHER;
                };
        };
    }
}
