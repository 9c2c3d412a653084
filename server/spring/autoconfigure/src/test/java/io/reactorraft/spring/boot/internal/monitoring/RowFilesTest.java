package io.reactorraft.spring.boot.internal.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.table.TablesAdmin;
import io.reactorraft.coordination.table.TablesAdmin.StoredRow;
import io.reactorraft.coordination.table.TablesStatus;
import io.reactorraft.spring.boot.internal.properties.BackupProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.mock.env.MockEnvironment;
import reactor.core.publisher.Mono;

/** Imports into a table that stores its keys in lower case, and is full at 1,234 rows. */
@SuppressWarnings("NullAway.Init") // JUnit sets the directory
class RowFilesTest {
    private static final int ROOM = 1_234;

    @TempDir
    private Path directory;

    private final TablesAdmin admin = mock();
    private final List<StoredRow> table = new ArrayList<>();

    @BeforeEach
    void actAsTheTable() {
        when(admin.storedKeys(any(), any()))
                .then(call -> Mono.just(call.<List<List<String>>>getArgument(1).stream()
                        .map(key -> List.of(key.getFirst().toLowerCase(Locale.ROOT)))
                        .toList()));
        when(admin.put(any(), any())).then(call -> {
            List<StoredRow> rows = call.getArgument(1);
            return table.size() + rows.size() > ROOM
                    ? Mono.error(new RaftException.Overloaded("the tables are full: by their quota", Duration.ZERO))
                    : Mono.fromRunnable(() -> table.addAll(rows));
        });
    }

    private WebEndpointResponse<Map<String, Object>> importOf(Stream<String> keys) throws IOException {
        Files.write(
                directory.resolve("rows"),
                keys.map("{\"key\":[\"%s\"],\"value\":1}"::formatted).toList());
        var backups = BackupProperties.of(
                new MockEnvironment().withProperty(BackupProperties.DIRECTORY, directory.toString()));
        return new RowFiles(admin, "t", backups).importFrom("rows");
    }

    private static Stream<String> keys(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(number -> "k" + number);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, RowFiles.BATCH_ROWS, 2 * RowFiles.BATCH_ROWS + 7})
    void aKeyInAnotherSpellingIsRefusedWithBothLines(int before) throws IOException {
        var answer = importOf(Stream.concat(keys(before), Stream.of("K2", "last")));

        assertThat(answer.getStatus()).isEqualTo(422);
        assertThat(answer.getBody())
                .containsEntry("rows", (long) before)
                .containsEntry(
                        "reason",
                        "the import stopped at line " + (before + 1)
                                + ": the key [\"K2\"], which is stored as [\"k2\"], is in line 2 already");
        assertThat(table).hasSize(before);
    }

    @Test
    void fullTablesStopAnImportAtTheFirstRowThatDoesNotFit() throws IOException {
        var answer = importOf(keys(2_000));

        assertThat(answer.getStatus()).isEqualTo(503);
        assertThat(answer.getBody()).containsEntry("line", ROOM + 1).containsEntry("rows", (long) ROOM);
        assertThat(table).hasSize(ROOM);
    }

    @Test
    void keysAreRememberedUpToTheirLimit() {
        ImportedKeys imported = new ImportedKeys(5_000);
        IntStream.rangeClosed(1, 5_000).forEach(line -> imported.add(List.of("a", "" + line), line));

        assertThat(IntStream.rangeClosed(1, 5_000)).allMatch(line -> imported.lineOf(List.of("a", "" + line)) == line);
        assertThat(imported.lineOf(List.of("a1"))).isZero();
        imported.checkRoomFor(0);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> imported.checkRoomFor(1))
                .withMessageContaining("at most 5000 rows");
    }

    @Test
    void theKeyOfAnUnreadableRowIsShownOnlyToWhoMayReadRows() {
        var none = new TablesStatus.Backlog(0, 0, Duration.ZERO, 0, List.of());
        var row = new TablesStatus.UnreadableRow("t", List.of("ann"), "ann is unreadable");
        when(admin.status())
                .thenReturn(Mono.just(
                        new TablesStatus(0, 0, new TreeMap<>(), 0, 0, none, none, true, false, List.of(row))));

        assertThat(statusWith(EndpointAccess.Level.READ_ONLY).getBody())
                .containsEntry("isFull", true)
                .containsEntry("isHeapTooSmall", false)
                .containsEntry("unreadableRows", List.of(Map.of("table", "t")));
        assertThat(statusWith(EndpointAccess.Level.UNRESTRICTED).getBody())
                .containsEntry("unreadableRows", List.of(Map.of("table", "t", "key", row.key(), "error", row.error())));
    }

    private WebEndpointResponse<Map<String, Object>> statusWith(EndpointAccess.Level level) {
        return new TablesEndpoint(
                        () -> admin, new EndpointAccess("rafttables", level), new BackupProperties(null, null))
                .status();
    }
}
