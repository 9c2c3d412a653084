package io.reactorraft.spring.boot.internal.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.table.TablesStatus;
import io.reactorraft.coordination.table.TablesStatus.UnreadableRow;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The alarms of the tables, which the public may read. */
class TablesWatchTest {
    private static List<String> alarms(boolean isFull, boolean isHeapTooSmall, UnreadableRow... rows) {
        TablesStatus.Backlog none = new TablesStatus.Backlog(0, 0, Duration.ZERO, 0, List.of());
        return TablesWatch.alarmsOf(
                new TablesStatus(9, 9, new TreeMap<>(), 0, 0, none, none, isFull, isHeapTooSmall, List.of(rows)));
    }

    @Test
    void aLackOfRoomIsNamedWithoutSizes() {
        assertThat(alarms(false, false)).isEmpty();
        assertThat(alarms(true, false))
                .singleElement()
                .asString()
                .contains("full")
                .doesNotContainPattern("\\d");
        assertThat(alarms(false, true))
                .singleElement()
                .asString()
                .contains("heap")
                .doesNotContainPattern("\\d");
    }

    @Test
    void unreadableRowsAreNamedByTheirTablesAlone() {
        assertThat(alarms(
                        false,
                        false,
                        new UnreadableRow("users", List.of("ann"), "secret"),
                        new UnreadableRow("lots", List.of("vase"), "secret"),
                        new UnreadableRow("users", List.of("bob"), "secret")))
                .singleElement()
                .asString()
                .contains("[lots, users]")
                .doesNotContain("vase", "bob", "secret");
    }
}
