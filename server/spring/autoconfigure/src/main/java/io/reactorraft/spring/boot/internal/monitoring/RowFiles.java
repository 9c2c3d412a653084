package io.reactorraft.spring.boot.internal.monitoring;

import static io.reactorraft.spring.boot.internal.monitoring.EndpointAnswers.UNPROCESSABLE;
import static java.util.Objects.requireNonNull;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.table.LocalTables;
import io.reactorraft.coordination.table.ShapeException;
import io.reactorraft.coordination.table.TablesAdmin;
import io.reactorraft.coordination.table.TablesAdmin.StoredRow;
import io.reactorraft.spring.boot.internal.monitoring.RowParser.Line;
import io.reactorraft.spring.boot.internal.properties.BackupProperties;
import java.io.IOException;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * One export or import of a table. They use files in the directory of the backups, because an actuator endpoint holds a request's whole body
 * in memory. For one thread, which may block.
 */
final class RowFiles {
    /** An import commits after so many rows, or after {@link #BATCH_BYTES}. */
    static final int BATCH_ROWS = 500;

    private static final int BATCH_BYTES = 256 << 10;

    private final TablesAdmin admin;
    private final String table;
    private final Path directory;
    private final List<Line> batch = new ArrayList<>();
    private final ImportedKeys imported = new ImportedKeys(ImportedKeys.MAX_KEYS);
    private long batchBytes;
    private int line;
    private long rows;

    RowFiles(TablesAdmin admin, String table, BackupProperties backups) {
        this.admin = admin;
        this.table = table;
        this.directory = backups.directoryPath()
                .orElseThrow(() -> new IllegalArgumentException(
                        "set " + BackupProperties.DIRECTORY + " to the directory for the files of exports and imports"))
                .toAbsolutePath()
                .normalize();
    }

    /** Only a complete export gets its name. By then the group has confirmed the table's name, so that name is no path. */
    WebEndpointResponse<Map<String, Object>> export() throws IOException {
        Path partial = Files.createTempFile(Files.createDirectories(directory), "export", ".partial");
        try {
            try (Writer out = Files.newBufferedWriter(partial);
                    Stream<StoredRow> all = admin.export(table, List.of()).toStream()) {
                for (Iterator<StoredRow> each = all.iterator(); each.hasNext(); rows++) {
                    out.write(RowLines.write(each.next()) + "\n");
                }
            }
            String name = "table-" + table + "-" + BackupOperation.TIME.format(Instant.now()) + ".jsonl";
            Path file = Files.move(partial, directory.resolve(name));
            return new WebEndpointResponse<>(Map.of("file", file.toString(), "rows", rows));
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    /** All rows ahead of the line that stops an import are in the table. */
    WebEndpointResponse<Map<String, Object>> importFrom(String name) throws IOException {
        Path file = directory.resolve(name).normalize();
        if (!directory.equals(file.getParent()) || !Files.isRegularFile(file)) {
            return EndpointAnswers.refusal(UNPROCESSABLE, "'" + name + "' is no file in " + directory);
        }
        try (FileChannel in = FileChannel.open(file)) {
            putAll(in);
            return new WebEndpointResponse<>(Map.of("file", file.toString(), "rows", rows));
        } catch (RaftException | IllegalArgumentException | ShapeException stopped) {
            return new WebEndpointResponse<>(
                    Map.of(
                            "reason",
                            "the import stopped at line " + line + ": " + stopped.getMessage(),
                            "line",
                            line,
                            "rows",
                            rows),
                    stopped instanceof ShapeException ? UNPROCESSABLE : EndpointAnswers.status(stopped));
        }
    }

    private void putAll(FileChannel in) throws IOException {
        try {
            RowParser.read(in, this::add);
        } catch (RowParser.UnreadableException unreadable) {
            commit();
            line = unreadable.line;
            throw unreadable;
        }
        commit();
    }

    private void add(Line next) {
        batch.add(next);
        batchBytes += next.row().value().remaining();
        batchBytes += next.row().key().stream().mapToInt(String::length).sum();
        if (batch.size() == BATCH_ROWS || batchBytes >= BATCH_BYTES) {
            commit();
        }
    }

    private void commit() {
        if (!batch.isEmpty()) {
            put(batch);
        }
        batch.clear();
        batchBytes = 0;
    }

    /** A refused transaction has changed nothing, so its halves are tried until one line is left to blame. */
    private void put(List<Line> lines) {
        line = lines.getFirst().number();
        try {
            List<List<String>> keys = newKeysOf(lines);
            admin.put(table, lines.stream().map(Line::row).toList()).block();
            for (int i = 0; i < lines.size(); i++) {
                imported.add(keys.get(i), lines.get(i).number());
            }
            rows += lines.size();
        } catch (RaftException.Rejected
                | RaftException.Overloaded
                | IllegalArgumentException
                | ShapeException refused) {
            boolean isBusy = refused instanceof RaftException.Overloaded && !LocalTables.isFull(refused);
            if (lines.size() == 1 || isBusy) {
                throw refused;
            }
            put(lines.subList(0, lines.size() / 2));
            put(lines.subList(lines.size() / 2, lines.size()));
        }
    }

    /** Returns the keys as they will be stored. A repeated key is refused, because its row would replace the earlier one unnoticed. */
    private List<List<String>> newKeysOf(List<Line> lines) {
        imported.checkRoomFor(lines.size());
        List<List<String>> typed = lines.stream().map(each -> each.row().key()).toList();
        List<List<String>> keys = requireNonNull(admin.storedKeys(table, typed).block());
        if (new HashSet<>(keys).size() < keys.size()) {
            throw new IllegalArgumentException("a key is repeated"); // The halves will show where.
        }
        for (int i = 0; i < keys.size(); i++) {
            List<String> key = keys.get(i);
            int first = imported.lineOf(key);
            if (first != 0) {
                throw new IllegalArgumentException("the key " + RowLines.writeKey(typed.get(i))
                        + (key.equals(typed.get(i)) ? "" : ", which is stored as " + RowLines.writeKey(key) + ",")
                        + " is in line " + first + " already");
            }
        }
        return keys;
    }
}
