package io.reactorraft.benchmarks.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import javax.sql.DataSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Measures calls a second. Each caller begins its next call when the last one has ended. */
final class Callers {

    private Callers() {}

    /** Prepares the statements of one connection. */
    interface SqlCaller {
        SqlCall prepare(Connection connection) throws SQLException;
    }

    interface SqlCall {
        void run() throws SQLException;
    }

    static double rate(int callers, int seconds, IntFunction<Mono<?>> call) {
        return count(callers, seconds, call) / (double) seconds;
    }

    static long count(int callers, int seconds, IntFunction<Mono<?>> call) {
        long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
        return Flux.range(0, callers)
                .flatMap(
                        caller -> call.apply(caller)
                                .thenReturn(true)
                                .repeat(() -> System.nanoTime() - end < 0)
                                .count(),
                        callers)
                .reduce(0L, Long::sum)
                .blockOptional()
                .orElseThrow();
    }

    /** Each caller has a connection and a thread. The time begins once all are connected. */
    static double ofDatabase(DataSource database, int callers, int seconds, SqlCaller caller) {
        AtomicLong end = new AtomicLong();
        CyclicBarrier connected = new CyclicBarrier(
                callers,
                () -> end.set(System.nanoTime() + Duration.ofSeconds(seconds).toNanos()));
        Mono<Long> calls = Mono.fromCallable(() -> {
            try (Connection connection = database.getConnection()) {
                SqlCall call = caller.prepare(connection);
                connected.await();
                long count = 0;
                for (; System.nanoTime() - end.get() < 0; count++) {
                    call.run();
                }
                return count;
            }
        });
        Scheduler threads = Schedulers.newBoundedElastic(callers, callers, "caller");
        try {
            return Flux.range(0, callers)
                            .flatMap(each -> calls.subscribeOn(threads), callers)
                            .reduce(0L, Long::sum)
                            .blockOptional()
                            .orElseThrow()
                    / (double) seconds;
        } finally {
            threads.dispose();
        }
    }
}
