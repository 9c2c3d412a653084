package io.reactorraft.simulation.tables;

import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.coordination.table.TablesStatus;
import java.time.Duration;
import reactor.core.publisher.Mono;

/** Fills the tables of a {@link Workload} with large rows. Only one thread may run at a time. */
public final class Ballast {
    /** The workload needs about half of this in the longest runs. One row can exceed it. */
    public static final int QUOTA_BYTES = 192 << 10;

    private static final int RESERVE_BYTES = 2 * (512 << 10);
    private static final int TIMER_BYTES = 96 << 10;

    /** The timers are due one after the other, so few of their rows are in flight at once. */
    private static final int MAX_BYTES = QUOTA_BYTES + RESERVE_BYTES + 2 * TIMER_BYTES;

    private static final int TIMERS_THAT_FIT = 3;
    private static final int TOO_MANY_TIMERS = 16;
    private static final long FILL_MILLIS = 1_000;
    private static final long TIMER_GAP_MILLIS = 100;

    /** What a row counts beside its value, rounded up. */
    private static final int ROW_OVERHEAD = 150;

    private final Calls calls;
    private final Tables tables;
    private final Table<String, String> rows;
    private boolean isCalm;

    public Ballast(Workload workload) {
        this.calls = workload.calls();
        this.tables = calls.tables();
        this.rows = tables.table("ballast", String.class, String.class);
        tables.onTimer(Long.class, (number, tx) -> tx.put(rows, "timer-" + number, "x".repeat(TIMER_BYTES)));
        tables.onEvent(Long.class, (_, _) -> calls.pause(FILL_MILLIS).then(rows.put("event", "x".repeat(1_000))));
    }

    /** Fills the tables and makes room again, until {@link #calmDown}. It completes once the ballast is gone. */
    public Mono<Void> run() {
        return Mono.defer(() -> calls.pause(calls.below(4_000))
                        .filter(_ -> !isCalm)
                        .flatMap(_ -> overrun().then(fill()).then(calls.pause(calls.below(800))))
                        .then(clear()))
                .repeat(() -> !isCalm)
                .then();
    }

    /** Fills the tables no more. */
    public void calmDown() {
        isCalm = true;
    }

    /**
     * For after the callers of all processes have ended. Timers and an event write rows while the tables are full. If their rows fit into
     * the reserve, they must drain although nobody makes room. Otherwise they must stop at the end of the reserve, and drain once there is room.
     */
    public Mono<Void> drainWhileFull(boolean fits) {
        int timers = fits ? TIMERS_THAT_FIT : TOO_MANY_TIMERS;
        Mono<Boolean> set = tables.transact(tx -> {
            for (long number = 0; number < timers; number++) {
                tx.after(Duration.ofMillis(FILL_MILLIS + number * TIMER_GAP_MILLIS), "ballast-" + number, number);
            }
            tx.emit(0L);
            return true;
        });
        Mono<TablesStatus> drained =
                status().filter(now -> now.timers().size() + now.events().size() == 0);
        Mono<?> ending = fits
                ? calls.untilAnswered(drained)
                        .filter(now -> now.bytes() > QUOTA_BYTES)
                        .doOnNext(_ -> calls.reached("timers and events that drain into the reserve"))
                : calls.pause(FILL_MILLIS + (timers + 2) * TIMER_GAP_MILLIS)
                        .then(status())
                        .filter(now -> now.bytes() > QUOTA_BYTES && now.timers().size() > 0)
                        .doOnNext(_ -> calls.reached("timers that wait at the end of the reserve"))
                        .then(calls.untilAnswered(status().then(clear()).then(drained)));
        return calls.untilAnswered(calls.aside(set)).then(fill()).then(ending).then();
    }

    /** This row can never fit, and a refusal must not store it. */
    private Mono<?> overrun() {
        String key = calls.nextId();
        return calls.aside(rows.put(key, "x".repeat(QUOTA_BYTES))
                .then(Mono.just(""))
                .onErrorResume(Calls::isFull, _ -> rows.get(key))
                .doOnNext(_ -> calls.wrong("a request has stored a row that exceeds the quota")));
    }

    /** Leaves less room than any transaction of the workload needs, unless others write meanwhile. */
    private Mono<?> fill() {
        return status().map(now -> (int) (QUOTA_BYTES - now.bytes() - ROW_OVERHEAD))
                .filter(room -> room > 0)
                .flatMap(room -> calls.aside(rows.put(calls.nextId(), "x".repeat(room))
                        .thenReturn(false)
                        .onErrorReturn(Calls::isFull, true)))
                .repeat(3)
                .takeWhile(isRefused -> isRefused)
                .then();
    }

    private Mono<?> clear() {
        return calls.untilAnswered(calls.aside(tables.admin().clear(rows.name())));
    }

    /** The read makes this replica current. */
    private Mono<TablesStatus> status() {
        return calls.aside(rows.get("").then(tables.admin().status())).doOnNext(now -> {
            if (now.bytes() > MAX_BYTES) {
                calls.wrong("the tables have " + now.bytes() + " bytes, which exceeds their quota and their reserve");
            }
        });
    }
}
