package io.reactorraft.spring.boot.internal.monitoring;

import static io.reactorraft.spring.boot.internal.monitoring.EndpointAnswers.UNPROCESSABLE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.table.ShapeException;
import io.reactorraft.coordination.table.TablesAdmin;
import io.reactorraft.coordination.table.TablesAdmin.StoredRow;
import io.reactorraft.spring.boot.internal.properties.BackupProperties;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * One export or import of a table. They use files in the directory of the backups, because an actuator endpoint holds a request's whole body
 * in memory. For one thread, which may block.
 */
final class RowFiles {
    /** The largest row fits, also as Base64 or with blanks. */
    static final int MAX_LINE_BYTES = 1 << 20;

    /** An import commits after so many rows, or after {@link #BATCH_BYTES}. */
    static final int BATCH_ROWS = 500;

    private static final int BATCH_BYTES = 256 << 10;

    private final TablesAdmin admin;
    private final String table;
    private final Path directory;
    private final List<Line> batch = new ArrayList<>();
    private long batchBytes;
    private long line;
    private long rows;

    private record Line(long number, StoredRow row) {}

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
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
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

    private void putAll(InputStream in) throws IOException {
        for (long number = 1; ; number++) {
            try {
                String text = readLine(in);
                if (text == null) {
                    break;
                }
                if (!text.isEmpty()) {
                    batch.add(new Line(number, RowLines.read(text)));
                }
            } catch (IllegalArgumentException unreadable) {
                commit();
                line = number;
                throw unreadable;
            }
            if (batch.size() == BATCH_ROWS || batchBytes >= BATCH_BYTES) {
                commit();
            }
        }
        commit();
    }

    /** Returns the line without its byte order mark and blanks, or null at the end of the file. */
    private @Nullable String readLine(InputStream in) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int next = in.read();
        if (next < 0) {
            return null;
        }
        for (; next >= 0 && next != '\n'; next = in.read()) {
            if (bytes.size() == MAX_LINE_BYTES) {
                throw new IllegalArgumentException(
                        "it has more than " + MAX_LINE_BYTES + " bytes: put one row on each line");
            }
            bytes.write(next);
        }
        batchBytes += bytes.size();
        try {
            String text = UTF_8.newDecoder()
                    .decode(ByteBuffer.wrap(bytes.toByteArray()))
                    .toString();
            return (text.startsWith("\uFEFF") ? text.substring(1) : text).strip();
        } catch (CharacterCodingException other) {
            throw new IllegalArgumentException("it is not UTF-8: save the file with that encoding", other);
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
        line = lines.getFirst().number;
        try {
            admin.put(table, lines.stream().map(Line::row).toList()).block();
            rows += lines.size();
        } catch (RaftException.Rejected | IllegalArgumentException | ShapeException refused) {
            if (lines.size() == 1) {
                throw refused;
            }
            put(lines.subList(0, lines.size() / 2));
            put(lines.subList(lines.size() / 2, lines.size()));
        }
    }
}
