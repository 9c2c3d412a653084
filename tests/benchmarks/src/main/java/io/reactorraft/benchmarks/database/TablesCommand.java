package io.reactorraft.benchmarks.database;

import static io.reactorraft.benchmarks.database.TablesGroup.ask;

import io.reactorraft.benchmarks.load.BenchmarkException;
import io.reactorraft.benchmarks.processes.RunScope;
import io.reactorraft.harness.DatabaseServer;
import java.io.IOException;
import java.io.PrintStream;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Measures tables in three processes with callers on all of them, and the same calls in one PostgreSQL. One runs at a time. */
@Command(name = "tables", mixinStandardHelpOptions = true, description = "Measures tables beside PostgreSQL.")
public final class TablesCommand implements Callable<Integer> {

    private static final long QUOTA_BYTES = 256L << 20;
    private static final int MANY = 64;
    private static final int FEW_ROWS = 1_000;
    private static final int ROWS = 100_000;
    private static final int MILLION = 1_000_000;
    private static final int WATCHERS = 10_000;
    private static final int HASHES = 8;

    /** In the order in which the table grows. */
    enum Measurement {
        HOT,
        WRITES,
        READS,
        WATCHERS,
        TIMERS,
        HASHES,
        MILLION
    }

    @Option(names = "--seconds", description = "the length of each measurement (${DEFAULT-VALUE})")
    private int seconds = 6;

    @Option(names = "--warm", description = "the length of the warm-up (${DEFAULT-VALUE})")
    private int warmSeconds = 90;

    @Option(names = "--heap", description = "the largest heap of a member, in MiB (${DEFAULT-VALUE})")
    private int heapMebibytes = 512;

    @Parameters(description = "any of ${COMPLETION-CANDIDATES}; by default all")
    private Set<Measurement> measurements = EnumSet.allOf(Measurement.class);

    private final PGSimpleDataSource database = new PGSimpleDataSource();
    private final PrintStream out;
    private @Nullable TablesGroup group;
    private long acknowledged;
    private double rateWithFewRows;
    private boolean hasAMillion;

    public TablesCommand(PrintStream out) {
        this.out = out;
    }

    @Override
    public Integer call() throws IOException, InterruptedException, SQLException {
        try (RunScope scope = new RunScope()) {
            group = TablesGroup.start(scope, heapMebibytes, QUOTA_BYTES);
            DatabaseServer server = DatabaseServer.postgres(group.folder());
            scope.atEnd(server::close);
            prepare(server);
            measure();
            group.requireDeposits(acknowledged, out);
        }
        return 0;
    }

    private TablesGroup group() {
        return Objects.requireNonNull(group);
    }

    private void prepare(DatabaseServer server) throws SQLException {
        database.setURL(server.jdbcUrl());
        database.setUser(server.user());
        database.setPassword(server.password());
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE accounts (id int PRIMARY KEY, owner text, balance bigint);"
                    + "INSERT INTO accounts SELECT id, 'the owner of account ' || id, 0 FROM generate_series(0, " + ROWS
                    + ") id; ANALYZE accounts");
        }
    }

    private void measure() throws InterruptedException {
        ask(group().first(), "fill 0 " + FEW_ROWS);
        load("write", MANY, warmSeconds, FEW_ROWS);
        rateWithFewRows = writeRate(FEW_ROWS);
        out.printf("1,000 rows: %.0f writes a second%n", rateWithFewRows);
        ask(group().first(), "fill " + FEW_ROWS + " " + ROWS);
        for (Measurement measurement : EnumSet.copyOf(measurements)) {
            switch (measurement) {
                case HOT -> compare("write", MANY, 1);
                case WRITES -> {
                    compare("write", MANY, ROWS);
                    compare("write", TablesGroup.SIZE, ROWS);
                }
                case READS -> compare("read", MANY, ROWS);
                case WATCHERS -> watchers();
                case TIMERS -> timers();
                case HASHES -> hashes();
                case MILLION -> million();
            }
        }
    }

    /** Returns the calls of each member. */
    private LongSummaryStatistics load(String kind, int callers, int length, int rows) throws InterruptedException {
        LongSummaryStatistics calls = LongStream.of(group().askAll(
                                i -> kind + " " + (callers + i) / TablesGroup.SIZE + " " + length + " " + rows + " 0"))
                .summaryStatistics();
        acknowledged += kind.equals("write") ? calls.getSum() : 0;
        return calls;
    }

    private double writeRate(int rows) throws InterruptedException {
        return load("write", MANY, seconds, rows).getSum() / (double) seconds;
    }

    private void compare(String kind, int callers, int rows) throws InterruptedException {
        load(kind, callers, seconds, rows);
        LongSummaryStatistics calls = load(kind, callers, seconds, rows);
        Callers.SqlCaller caller = connection -> sqlCall(connection, kind.equals("write"), rows);
        Callers.ofDatabase(database, Math.min(callers, 16), Math.min(seconds, 2), caller);
        double own = calls.getSum() / (double) seconds;
        double ofDatabase = Callers.ofDatabase(database, callers, seconds, caller);
        out.printf(
                "%ss of %d rows, %d in flight: %.0f a second, PostgreSQL %.0f, ratio %.2f; the smallest share is %d %%%n",
                kind, rows, callers, own, ofDatabase, own / ofDatabase, 100 * calls.getMin() / calls.getSum());
    }

    private static Callers.SqlCall sqlCall(Connection connection, boolean writes, int rows) throws SQLException {
        connection.setAutoCommit(!writes);
        PreparedStatement select = connection.prepareStatement(
                "SELECT owner, balance FROM accounts WHERE id = ?" + (writes ? " FOR UPDATE" : ""));
        PreparedStatement update = connection.prepareStatement("UPDATE accounts SET balance = ? WHERE id = ?");
        return () -> {
            int key = TablesMember.random(rows);
            select.setInt(1, key);
            try (ResultSet row = select.executeQuery()) {
                row.next();
                TablesMember.Account account = new TablesMember.Account(row.getString(1), row.getLong(2));
                if (writes) {
                    update.setLong(1, account.balance() + 1);
                    update.setInt(2, key);
                    update.executeUpdate();
                    connection.commit();
                }
            }
        };
    }

    /** The two take turns, because the rate drifts by more than the difference. The first turn warms up. */
    private void watchers() throws InterruptedException {
        double without = 0;
        double with = 0;
        long heard = 0;
        for (int turn = 0; turn < 4; turn++) {
            group().askAll(i -> "watch " + i * WATCHERS / 3 + " " + (i + 1) * WATCHERS / 3);
            double watched = writeRate(ROWS);
            heard += LongStream.of(group().askAll(i -> "unwatch")).sum();
            with += turn == 0 ? 0 : watched;
            without += turn == 0 ? 0 : writeRate(ROWS);
        }
        out.printf("10,000 watchers: %.2f of the rate without them; they heard %d changes%n", with / without, heard);
    }

    private void timers() throws InterruptedException {
        long millisLeft = ask(group().first(), "timers " + ROWS + " 10");
        if (millisLeft < 0) {
            throw new BenchmarkException("the timers were due before all of them were set");
        }
        Thread.sleep(millisLeft);
        long began = System.nanoTime();
        group().first().send("await-timers");
        long writes = 0;
        while (group().first().poll("done", Duration.ZERO) == null) {
            writes += ask(group().last(), "write 8 1 " + ROWS + " 0");
        }
        double took = (System.nanoTime() - began) / 1e9;
        acknowledged += ROWS + writes;
        out.printf(
                "100,000 timers: all ran within %.0f s, beside %.0f writes a second of 8 callers%n",
                took, writes / took);
    }

    /** Only once, because filling resets the balances. */
    private void growToAMillion() throws InterruptedException {
        if (!hasAMillion) {
            hasAMillion = true;
            rateWithFewRows = Math.max(rateWithFewRows, writeRate(FEW_ROWS));
            ask(group().first(), "fill " + ROWS + " " + MILLION);
            load("write", MANY, 2 * seconds, MILLION); // the snapshot of the new rows is written meanwhile
        }
    }

    /**
     * One comparison a minute would be lost in the noise. So all members hash their state in every other window, in the order with,
     * without, without, with, which cancels a drift. The loss is then scaled to a minute.
     */
    private void hashes() throws InterruptedException {
        growToAMillion();
        double with = 0;
        double without = 0;
        for (int window = 0; window < 2 * HASHES; window++) {
            if (window % 4 == 0 || window % 4 == 3) {
                group().askAll(_ -> "hash");
                with += writeRate(MILLION);
            } else {
                without += writeRate(MILLION);
            }
        }
        long millis = LongStream.of(group().askAll(_ -> "hash-time")).sum() / TablesGroup.SIZE / HASHES;
        out.printf(
                "a hash of a million rows takes %d ms of CPU time; one in %d s leaves %.3f of the write rate, so one a minute costs %.1f %%%n",
                millis, seconds, with / without, (1 - with / without) * 100 * seconds / 60);
    }

    private void million() throws InterruptedException {
        growToAMillion();
        double rate = (writeRate(MILLION) + writeRate(MILLION)) / 2;
        out.printf(
                "a million rows: %.0f writes a second, %.2f of the rate with 1,000; %d MiB of heap are live%n",
                rate, rate / rateWithFewRows, ask(group().last(), "heap") >> 20);
        out.printf(
                "after a kill, a member is ready again in %.1f s%n",
                group().restartLast().toMillis() / 1e3);
    }
}
