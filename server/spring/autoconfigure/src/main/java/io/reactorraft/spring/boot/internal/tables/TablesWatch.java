package io.reactorraft.spring.boot.internal.tables;

import io.reactorraft.coordination.internal.table.LocalTables;
import io.reactorraft.coordination.table.TablesStatus;
import io.reactorraft.spring.boot.internal.form.HealthAlarms;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Keeps the latest status of the tables, because neither the health nor a meter may wait for it. Thread-safe. */
public final class TablesWatch implements HealthAlarms {
    private static final Logger LOG = LoggerFactory.getLogger(TablesWatch.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(10);

    private volatile @Nullable TablesStatus latest;
    private volatile BooleanSupplier isRefused = () -> false;
    private volatile Consumer<TablesStatus> listener = status -> {};

    void follow(LocalTables tables, BooleanSupplier isRefused, Mono<Void> begin, Mono<Void> end) {
        this.isRefused = isRefused;
        begin.thenMany(Flux.interval(Duration.ZERO, POLL_INTERVAL).onBackpressureDrop())
                .filter(poll -> !tables.isUnused())
                .concatMap(poll -> poll(tables), 0)
                .takeUntilOther(end)
                .subscribe(null, failed -> LOG.error("The tables have no meters and alarms any more", failed));
    }

    /** The node reports by itself why it cannot be read. An old status would hide that. */
    private Mono<TablesStatus> poll(LocalTables tables) {
        return tables.admin()
                .status()
                .timeout(POLL_TIMEOUT)
                .doOnNext(status -> {
                    latest = status;
                    listener.accept(status);
                })
                .doOnError(failed -> {
                    latest = null;
                    LOG.debug("The status of the tables cannot be read", failed);
                })
                .onErrorComplete();
    }

    /** Sets the one listener, which gets each status, one at a time. */
    public void listen(Consumer<TablesStatus> each) {
        listener = each;
    }

    /** Returns null if the application uses no tables, or their status cannot be read. */
    public @Nullable TablesStatus latest() {
        return latest;
    }

    /** Names only classes and tables, and no sizes. Keys, ids and error texts may quote users' data, and a health page is often public. */
    @Override
    public List<String> alarms() {
        List<String> alarms = new ArrayList<>();
        if (isRefused.getAsBoolean()) {
            alarms.add("the group has refused the tables of this release: see the log");
        }
        TablesStatus status = latest;
        if (status != null) {
            alarms.addAll(alarmsOf(status));
        }
        return alarms;
    }

    static List<String> alarmsOf(TablesStatus status) {
        List<String> alarms = new ArrayList<>();
        if (status.isFull()) {
            alarms.add("the tables are full: remove rows, or raise reactor-raft.tables.quota");
        }
        if (status.isHeapTooSmall()) {
            alarms.add("the heap of this instance is too small for the tables: raise -Xmx, or remove rows");
        }
        List<String> unreadable = status.unreadableRows().stream()
                .map(TablesStatus.UnreadableRow::table)
                .distinct()
                .sorted()
                .toList();
        if (!unreadable.isEmpty()) {
            alarms.add(
                    "the tables " + unreadable + " have rows that this release cannot read: see /actuator/rafttables");
        }
        addAlarm(alarms, "timers", status.timers());
        addAlarm(alarms, "events", status.events());
        return alarms;
    }

    private static void addAlarm(List<String> alarms, String kind, TablesStatus.Backlog backlog) {
        List<String> types = backlog.troubles().stream()
                .map(TablesStatus.Trouble::type)
                .distinct()
                .toList();
        if (!types.isEmpty()) {
            alarms.add(kind + " of the classes " + types + " are failing or overdue: see /actuator/rafttables");
        }
    }
}
