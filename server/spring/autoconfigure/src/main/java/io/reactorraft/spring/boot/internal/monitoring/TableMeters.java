package io.reactorraft.spring.boot.internal.monitoring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.reactorraft.coordination.table.TablesStatus;
import io.reactorraft.spring.boot.internal.tables.TablesWatch;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** Registers the meters of the tables with their first status, so an application without tables has none. Gets one status at a time. */
public final class TableMeters implements Consumer<TablesStatus> {
    /** Further tables have no meter of their rows. */
    static final int MAX_TABLES = 500;

    private final MeterRegistry registry;
    private final TablesWatch watch;
    private final Set<String> tables = new HashSet<>();
    private boolean isRegistered;
    private volatile long conflicts;

    public TableMeters(MeterRegistry registry, TablesWatch watch) {
        this.registry = registry;
        this.watch = watch;
    }

    @Override
    public void accept(TablesStatus status) {
        conflicts = status.conflicts();
        if (!isRegistered) {
            isRegistered = true;
            registerTotals();
            registerBacklog("timers", TablesStatus::timers);
            registerBacklog("events", TablesStatus::events);
        }
        for (String table : status.rows().keySet()) {
            if (tables.size() < MAX_TABLES && tables.add(table)) {
                gauge(
                                "rows",
                                "Rows of a table, for up to " + MAX_TABLES + " tables",
                                now -> now.rows().getOrDefault(table, 0))
                        .tag("table", table)
                        .register(registry);
            }
        }
    }

    private void registerTotals() {
        gauge("size", "Bytes of heap that count against the quota", TablesStatus::bytes)
                .baseUnit("bytes")
                .register(registry);
        gauge("quota", "Bytes of heap that the tables may take", TablesStatus::quotaBytes)
                .baseUnit("bytes")
                .register(registry);
        gauge("idempotency.keys", "Requests whose results are remembered", TablesStatus::idempotencyKeys)
                .register(registry);
        gauge(
                        "unreadable.rows",
                        "Rows that this instance has failed to read, up to 100",
                        now -> now.unreadableRows().size())
                .register(registry);
        gauge(
                        "heap.too.small",
                        "1 if the tables take more than half of this instance's heap",
                        now -> now.isHeapTooSmall() ? 1 : 0)
                .register(registry);
        FunctionCounter.builder("raft.tables.conflicts", this, meters -> meters.conflicts)
                .description("Functions of this instance that ran again, because what they read had changed")
                .register(registry);
    }

    private void registerBacklog(String kind, Function<TablesStatus, TablesStatus.Backlog> of) {
        gauge("backlog.size", "Stored timers or events", now -> of.apply(now).size())
                .tag("kind", kind)
                .register(registry);
        gauge(
                        "backlog.due",
                        "Timers or events that are due, which every event is",
                        now -> of.apply(now).due())
                .tag("kind", kind)
                .register(registry);
        gauge(
                        "backlog.failing",
                        "Timers or events whose latest attempt failed",
                        now -> of.apply(now).failing())
                .tag("kind", kind)
                .register(registry);
        gauge(
                        "backlog.delay",
                        "Seconds since the first timer or event became due",
                        now -> of.apply(now).delay().toMillis() / 1000.0)
                .baseUnit("seconds")
                .tag("kind", kind)
                .register(registry);
    }

    private Gauge.Builder<TablesWatch> gauge(String name, String description, ToDoubleFunction<TablesStatus> value) {
        return Gauge.builder("raft.tables." + name, watch, same -> {
                    TablesStatus status = same.latest();
                    return status == null ? Double.NaN : value.applyAsDouble(status);
                })
                .description(description);
    }
}
