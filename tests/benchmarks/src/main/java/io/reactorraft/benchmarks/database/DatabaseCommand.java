package io.reactorraft.benchmarks.database;

import static io.reactorraft.benchmarks.database.Callers.rate;

import io.reactorraft.coordination.Coordination;
import java.io.PrintStream;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.IntFunction;
import org.postgresql.ds.PGSimpleDataSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Measures a group in a PostgreSQL database that serves nothing else. */
@Command(name = "database", mixinStandardHelpOptions = true, description = "Measures a group in PostgreSQL.")
public final class DatabaseCommand implements Callable<Integer> {

    private static final int KEYS = 1_000;
    private static final int VALUE_BYTES = 100;
    private static final int MANY = 64;
    private static final int MEBIBYTE = 1 << 20;

    enum Measurement {
        WRITES,
        LOCKS,
        LOG,
        LONG_TRANSACTION,
        LARGE_STATE
    }

    @Option(names = "--url", required = true, description = "the JDBC URL, with the user and the password")
    private String url = "";

    @Option(names = "--seconds", description = "the length of each measurement (${DEFAULT-VALUE})")
    private int seconds = 10;

    @Option(names = "--instances", description = "1, 2 or 3 (${DEFAULT-VALUE})")
    private int instances = 3;

    @Option(names = "--mebibytes", description = "the size of the large state (${DEFAULT-VALUE})")
    private int mebibytes = 200;

    @Parameters(arity = "1..*", description = "any of ${COMPLETION-CANDIDATES}")
    private List<Measurement> measurements = List.of();

    private final PGSimpleDataSource database = new PGSimpleDataSource();
    private final PrintStream out;

    public DatabaseCommand(PrintStream out) {
        this.out = out;
    }

    @Override
    public Integer call() throws SQLException {
        database.setURL(url);
        for (Measurement measurement : measurements) {
            try (DatabaseGroup group = new DatabaseGroup(database, instances)) {
                switch (measurement) {
                    case WRITES -> writes(group);
                    case LOCKS -> locks(group);
                    case LOG -> log(group);
                    case LONG_TRANSACTION -> besideALongTransaction(group);
                    case LARGE_STATE -> largeState(group);
                }
            }
        }
        return 0;
    }

    private static IntFunction<Mono<?>> smallWrites(DatabaseGroup group) {
        return caller ->
                Mono.defer(() -> group.write(ThreadLocalRandom.current().nextInt(KEYS), VALUE_BYTES));
    }

    private void writes(DatabaseGroup group) throws SQLException {
        run("CREATE TABLE IF NOT EXISTS counters AS SELECT generate_series(0, " + KEYS + ") id, ''::bytea content");
        run("CREATE UNIQUE INDEX IF NOT EXISTS counters_id ON counters (id)");
        rate(MANY, 2 * seconds, smallWrites(group));
        rate(1, 2 * seconds, smallWrites(group));
        transactions(MANY, true);
        for (int callers : List.of(MANY, 1)) {
            double own = rate(callers, seconds, smallWrites(group));
            double ofDatabase = transactions(callers, true);
            out.printf(
                    "%d in flight: %.0f writes a second, %.0f transactions, ratio %.2f%n",
                    callers, own, ofDatabase, own / ofDatabase);
        }
        out.printf("a commit of the database takes %.3f ms%n", 1_000 / transactions(1, false));
    }

    /** With {@code locksFirst}, each transaction selects its row for update. Otherwise it is a single update. */
    private double transactions(int callers, boolean locksFirst) {
        return Callers.ofDatabase(database, callers, seconds, connection -> {
            connection.setAutoCommit(!locksFirst);
            PreparedStatement select =
                    connection.prepareStatement("SELECT content FROM counters WHERE id = ? FOR UPDATE");
            PreparedStatement update = connection.prepareStatement("UPDATE counters SET content = ? WHERE id = ?");
            return () -> {
                int key = ThreadLocalRandom.current().nextInt(KEYS);
                if (locksFirst) {
                    select.setInt(1, key);
                    select.executeQuery().close();
                }
                update.setBytes(1, new byte[VALUE_BYTES]);
                update.setInt(2, key);
                update.executeUpdate();
                if (locksFirst) {
                    connection.commit();
                }
            };
        });
    }

    private void locks(DatabaseGroup group) {
        Coordination coordination = Coordination.of(group.leader());
        IntFunction<Mono<?>> hold =
                caller -> coordination.lock("lock " + caller).hold(grant -> Mono.just(true));
        rate(MANY, 2 * seconds, hold);
        for (int callers : List.of(MANY, 1)) {
            out.printf("%d callers: %.0f locks a second%n", callers, rate(callers, seconds, hold));
        }
    }

    private void log(DatabaseGroup group) throws SQLException {
        fill(group, 2);
        Duration second = Duration.ofSeconds(1);
        Mono<?> change = group.write(0, 8);
        Flux.interval(second).take(15).concatMap(tick -> change).blockLast();
        String written = "SELECT pg_current_wal_insert_lsn() - '0/0'";
        long before = number(written);
        Flux.interval(second).take(seconds).concatMap(tick -> change).blockLast();
        out.printf(
                "one change a second in 2 MiB: %.0f MB of database log a day%n",
                (number(written) - before) * 0.0864 / seconds);
    }

    private static void fill(DatabaseGroup group, int mebibytes) {
        Flux.range(KEYS, 4 * mebibytes)
                .concatMap(key -> group.write(key, MEBIBYTE / 4))
                .blockLast();
    }

    private void besideALongTransaction(DatabaseGroup group) throws SQLException {
        int window = Math.min(seconds, 15);
        rate(MANY, window, smallWrites(group));
        double alone = rate(MANY, window, smallWrites(group));
        String size = "SELECT pg_total_relation_size('reactor_raft')";
        long before = number(size);
        try (Connection dump = database.getConnection();
                Statement statement = dump.createStatement()) {
            statement.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM reactor_raft");
            double mean = rate(MANY, seconds, smallWrites(group));
            double atTheEnd = rate(MANY, window, smallWrites(group));
            out.printf(
                    "%.0f writes a second alone, %.0f beside the transaction, %.0f at its end; the table grew by %d MB%n",
                    alone, mean, atTheEnd, (number(size) - before) / 1_000_000);
        }
    }

    /** Large writes make a snapshot due. Small writes then show the pauses while it is stored. */
    private void largeState(DatabaseGroup group) {
        fill(group, mebibytes);
        LongAccumulator longest = new LongAccumulator(Math::max, 0);
        Disposable probe =
                group.write(0, VALUE_BYTES).elapsed().repeat().subscribe(timed -> longest.accumulate(timed.getT1()));
        Flux.range(0, Integer.MAX_VALUE)
                .concatMap(each -> group.write(KEYS, MEBIBYTE / 4).delayElement(Duration.ofMillis(10)))
                .takeUntil(written -> group.savedBytes() >= (long) mebibytes * MEBIBYTE)
                .blockLast(DatabaseGroup.PATIENCE);
        probe.dispose();
        out.printf("storing %d MiB: the longest write took %d ms%n", mebibytes, longest.get());

        group.abandon();
        Mono.delay(Duration.ofSeconds(25)).block();
        long began = System.nanoTime();
        group.start();
        long ready = System.nanoTime();
        group.write(0, VALUE_BYTES).retry().block(DatabaseGroup.PATIENCE);
        out.printf(
                "after the lease, a takeover is ready in %.1f s, and takes its first write in %.1f s%n",
                (ready - began) / 1e9, (System.nanoTime() - began) / 1e9);
    }

    private void run(String sql) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private long number(String query) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery(query)) {
            result.next();
            return result.getLong(1);
        }
    }
}
