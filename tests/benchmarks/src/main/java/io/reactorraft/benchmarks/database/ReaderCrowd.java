package io.reactorraft.benchmarks.database;

import io.reactorraft.coordination.table.Rows;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableChange;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.SignalType;
import reactor.core.scheduler.Schedulers;

/** The idle streams and the frozen readers of one member, which last as long as its process. Thread-safe. */
final class ReaderCrowd {
    private static final int RANGE_ROWS = 1_000;
    private static final int KINDS = 10;

    private final Table<Integer, ?> busy;
    private final Table<Integer, ?> quiet;
    private final int rows;
    private final Duration stay;
    private final AtomicLong idle = new AtomicLong();
    private final AtomicLong idleEnded = new AtomicLong();
    private final AtomicLong frozen = new AtomicLong();
    private final AtomicLong replaced = new AtomicLong();
    private volatile @Nullable String recentId;

    /**
     * @param busy has the keys from 0 to {@code rows}, which are rewritten
     * @param stay after this time, half of the frozen readers leave and are replaced. The others stay until they fail
     */
    ReaderCrowd(Table<Integer, ?> busy, Table<Integer, ?> quiet, int rows, Duration stay) {
        this.busy = busy;
        this.quiet = quiet;
        this.rows = rows;
        this.stay = stay;
    }

    /** Opens the readers in the background, at a steady pace over the time of one stay. */
    void arrive(int idleStreams, int frozenReaders) {
        busy.changes()
                .filter(change -> change.id() != null)
                .subscribe(change -> recentId = change.id(), _ -> idleEnded.incrementAndGet());
        for (int i = 0; i < idleStreams; i++) {
            int number = i;
            after(stay.multipliedBy(i).dividedBy(idleStreams), () -> openIdle(number));
        }
        for (int i = 0; i < frozenReaders; i++) {
            int number = i;
            after(stay.multipliedBy(i).dividedBy(frozenReaders), () -> openFrozen(number));
        }
    }

    /** Returns the open idle streams, the open frozen readers, the replaced frozen readers, and the idle streams that have ended. */
    List<Long> counts() {
        return List.of(idle.get() - idleEnded.get(), frozen.get(), replaced.get(), idleEnded.get());
    }

    /** Half of them never hear anything, and the others hear one row in each rewrite of all rows. */
    private void openIdle(int number) {
        Rows<Integer, ?> range = number % 2 == 0 ? quiet : busy.within(TablesMember.random(rows));
        idle.incrementAndGet();
        (number % 4 < 2 ? range.changes(null) : range.changes())
                .subscribe(_ -> {}, _ -> idleEnded.incrementAndGet(), idleEnded::incrementAndGet);
    }

    /** A reader that freezes in a listing holds a snapshot, and one that freezes later holds changes. */
    private void openFrozen(int number) {
        int from = TablesMember.random(rows);
        Predicate<TableChange<?, ?>> isSynced = change -> change.kind() == TableChange.Kind.SYNCED;
        Predicate<TableChange<?, ?>> isRow = change -> change.kind() == TableChange.Kind.PUT;
        switch (number % KINDS) {
            case 0 -> freeze(number, busy.list(), _ -> true);
            case 1, 2 -> freeze(number, busy.changes(), isRow);
            case 3, 4 -> freeze(number, busy.changes(null), isRow);
            case 5, 6 ->
                freeze(number, busy.from(from).before(from + RANGE_ROWS).changes(), isSynced);
            default -> freeze(number, busy.changes(recentId), change -> change.id() != null);
        }
    }

    private <T> void freeze(int number, Flux<T> elements, Predicate<? super T> isLast) {
        frozen.incrementAndGet();
        // A reader that the budget has dropped hears nothing until it asks again. So without leavers, soon none would
        // hold anything.
        (number / KINDS % 2 == 0 ? elements.take(stay) : elements).subscribe(new BaseSubscriber<T>() {
            @Override
            protected void hookOnSubscribe(Subscription subscription) {
                request(1);
            }

            @Override
            protected void hookOnNext(T element) {
                if (!isLast.test(element)) {
                    request(1);
                }
            }

            @Override
            protected void hookOnError(Throwable expected) {}

            @Override
            protected void hookFinally(SignalType signal) {
                replaced.incrementAndGet();
                frozen.decrementAndGet();
                after(Duration.ofMillis(TablesMember.random(200)), () -> openFrozen(number));
            }
        });
    }

    private static void after(Duration delay, Runnable task) {
        Schedulers.single().schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }
}
