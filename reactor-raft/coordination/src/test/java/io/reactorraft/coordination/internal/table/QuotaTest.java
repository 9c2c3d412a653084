package io.reactorraft.coordination.internal.table;

import static io.reactorraft.coordination.internal.table.TestTables.complete;
import static io.reactorraft.coordination.internal.table.TestTables.refused;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.commit.Quota;
import io.reactorraft.coordination.internal.rows.Keyspace;
import io.reactorraft.coordination.internal.rows.RowSource;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.coordination.table.TablesStatus;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** The default quota follows the heaps, and full tables still drain. */
class QuotaTest {

    private static final long MIB = 1 << 20;

    @AutoClose
    private final TestTables group = new TestTables();

    private RowSnapshot rows = new RowSnapshot(SortedTree.empty(), 1, 1);

    /** Lets a member with this heap look at its peers, and returns the quota that it then uses. */
    private long quotaMibAt(String member, long heapMib, String... peers) {
        Quota quota = new Quota(TableSettings.QUOTA_BY_HEAPS, heapMib * MIB, () -> 0);
        quota.changesFor(new RowSource.Committed(rows), member, Set.of(peers))
                .forEach((key, value) -> rows = new RowSnapshot(
                        value.isEmpty()
                                ? rows.tree().without(key)
                                : rows.tree().with(ByteString.copyFrom(key), new Versioned(value, 1)),
                        1,
                        1));
        assertThat(quota.changesFor(new RowSource.Committed(rows), member, Set.of(peers)))
                .isEmpty();
        return quota.bytes(rows) / MIB;
    }

    @Test
    void theDefaultIsAQuarterOfTheSmallestHeapAndNeverShrinks() {
        assertThat(quotaMibAt("a", 128)).isEqualTo(64);
        assertThat(quotaMibAt("a", 4_096, "b")).isEqualTo(64);
        assertThat(quotaMibAt("b", 1_024, "a")).isEqualTo(256);
        assertThat(quotaMibAt("c", 256, "a", "b")).isEqualTo(256);
        assertThat(quotaMibAt("d", 2_048, "a")).isEqualTo(512);
        assertThat(Keyspace.HEAPS.all().in(rows.tree()).count()).isEqualTo(2);

        Quota small = new Quota(TableSettings.QUOTA_BY_HEAPS, 256 * MIB, () -> 0);
        assertThat(small.exceedsHeap(small.bytes(rows))).isTrue();
        small.setBesideOldMember(true);
        assertThat(small.bytes(rows)).isEqualTo(64 * MIB);
    }

    @Test
    void timersAndEventsWriteIntoAReserveThatIsBounded() {
        Tables full = group.instance(TableSettings.DEFAULTS.withQuotaBytes(1));
        Table<Integer, String> texts = full.table("texts", Integer.class, String.class);
        String large = "x".repeat(200_000);
        full.onTimer(Long.class, (number, tx) -> tx.put(texts, number.intValue(), large));
        full.onEvent(String.class, (how, id) -> {
            if (how.equals("blocking")) {
                texts.put(-1, large).block();
                return Mono.empty();
            }
            return Mono.delay(Duration.ZERO).then(texts.put(-2, large));
        });
        Tables roomy = ((TableSource) group.coordination).tables(TableSettings.DEFAULTS, new TableHost() {
            @Override
            public Mono<Void> workBegins() {
                return Mono.never();
            }
        });
        roomy.onTimer(Long.class, (_, _) -> {});
        roomy.onEvent(String.class, (_, _) -> Mono.empty());

        complete(roomy.execute(tx -> LongStream.range(0, 3).forEach(i -> tx.after(Duration.ZERO, "t" + i, i))));
        assertThat(group.awaitStatus(status -> status.timers().failing() == 1
                                && status.timers().size() == 1)
                        .timers()
                        .troubles())
                .singleElement()
                .matches(trouble -> trouble.error().contains("the tables are full"));
        complete(roomy.execute(tx -> List.of("blocking", "reactive").forEach(tx::emit)));
        assertThat(group.awaitStatus(status -> status.events().size() == 0).rows())
                .containsEntry("texts", 4);
        refused(texts.put(9, ""), RaftException.Overloaded.class, "the tables are full");
    }

    @Test
    void failingTimersLeaveNearlyFullTablesTheirRoom() {
        int timers = 1_000;
        Tables small = group.instance(TableSettings.DEFAULTS.withQuotaBytes(235_000));
        Set<Long> tried = ConcurrentHashMap.newKeySet();
        small.onTimer(Long.class, (number, tx) -> {
            tried.add(number);
            throw new RaftException.NotLeader("x".repeat(300), null);
        });
        complete(small.execute(
                tx -> LongStream.range(0, timers).forEach(i -> tx.after(Duration.ofMinutes(1), "order/" + i, i))));
        assertThat(group.status().bytes()).isBetween(190_000L, 200_000L);
        group.raft.advanceTime(Duration.ofMinutes(1));
        TablesStatus status =
                group.awaitStatus(now -> tried.size() == timers && now.timers().due() == 0);
        assertThat(status.timers().troubles())
                .hasSize(StatusReader.MAX_TROUBLES)
                .allMatch(trouble -> trouble.error().contains("NotLeader"));
        complete(TestTables.numbersOf(small).put(1, 1L));
    }
}
