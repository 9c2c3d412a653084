package io.reactorraft.coordination.internal.table;

import io.reactorraft.coordination.internal.commit.Quota;
import io.reactorraft.coordination.internal.rows.KeyBytes;
import io.reactorraft.coordination.internal.rows.Keyspace;
import io.reactorraft.coordination.internal.rows.RowSource;
import io.reactorraft.coordination.internal.rows.Span;
import io.reactorraft.coordination.internal.rows.Stored;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.proto.StoredMessage;
import io.reactorraft.coordination.table.TablesStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads the sizes and the troubles from the rows. Its cost grows with the number of tables and classes, and not with that of the rows. */
record StatusReader(RowSource rows) {

    static final int MAX_TROUBLES = 100;

    /** Work that has been due for so long is a trouble, even if no attempt has failed. */
    static final Duration MAX_DELAY = Duration.ofMinutes(1);

    TablesStatus read(Quota quota, long conflicts, List<TablesStatus.UnreadableRow> unreadable) {
        SortedTree tree = rows.snapshot().tree();
        SortedMap<String, Integer> sizes = new TreeMap<>();
        StoredNames.recorded(tree, Keyspace.ROWS)
                .forEach(name -> sizes.put(name, rows.count(Span.under(Keyspace.ROWS.key(name)))));
        return new TablesStatus(
                tree.bytes(),
                quota.bytes(rows.snapshot()),
                Collections.unmodifiableSortedMap(sizes),
                rows.count(Keyspace.ONCE.all()),
                conflicts,
                timers(),
                events(),
                quota.isFull(rows.snapshot()),
                quota.exceedsHeap(tree.bytes()),
                unreadable);
    }

    private TablesStatus.Backlog timers() {
        Set<String> troubled = new LinkedHashSet<>();
        for (StoreView.Entry failing : rows.list(Keyspace.FAILING_TIMERS.all(), MAX_TROUBLES, false)) {
            troubled.add(KeyBytes.readText(failing.key().substring(1).asReadOnlyByteBuffer()));
        }
        int due = 0;
        Duration longest = Duration.ZERO;
        for (String type : Keyspace.namesUnder(
                rows.snapshot().tree(), Keyspace.TIMERS.all().from())) {
            Span span = Timers.due(type, rows.now());
            due += rows.count(span);
            for (StoreView.Entry first : rows.list(span, 1, false)) {
                String id = Timers.idOf(type, first);
                Duration delay = delayOf(Timers.dueMillisOf(type, first));
                longest = delay.compareTo(longest) > 0 ? delay : longest;
                if (delay.compareTo(MAX_DELAY) >= 0) {
                    troubled.add(id);
                }
            }
        }
        return new TablesStatus.Backlog(
                rows.count(Keyspace.TIMER_IDS.all()),
                due,
                longest,
                rows.count(Keyspace.FAILING_TIMERS.all()),
                troubled.stream()
                        .flatMap(id -> Stream.ofNullable(Timers.find(rows, id)).map(timer -> trouble(id, timer)))
                        .toList());
    }

    /** Only the first event is ever tried. */
    private TablesStatus.Backlog events() {
        int size = rows.count(Keyspace.EVENTS.all());
        if (size == 0) {
            return new TablesStatus.Backlog(0, 0, Duration.ZERO, 0, List.of());
        }
        StoreView.Entry first = rows.list(Keyspace.EVENTS.all(), 1, false).getFirst();
        StoredMessage event = Stored.message(first.value().value());
        boolean isFailing = event.getFailures() > 0;
        return new TablesStatus.Backlog(
                size,
                size,
                delayOf(event.getDueMillis()),
                isFailing ? 1 : 0,
                isFailing || delayOf(event.getDueMillis()).compareTo(MAX_DELAY) >= 0
                        ? List.of(trouble(Outbox.idOf(first).toString(), event))
                        : List.of());
    }

    private Duration delayOf(long dueMillis) {
        Duration delay = Duration.between(Instant.ofEpochMilli(dueMillis), rows.now());
        return delay.isNegative() ? Duration.ZERO : delay;
    }

    private static TablesStatus.Trouble trouble(String id, StoredMessage message) {
        return new TablesStatus.Trouble(id, message.getType(), message.getFailures(), message.getError());
    }
}
