package io.reactorraft.benchmarks.database;

import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.coordination.table.Tx;
import io.reactorraft.spi.internal.BackgroundHash;
import io.reactorraft.spring.JsonRows;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ObjIntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/** A process of a {@link TablesGroup}, with the default settings and the starter's JSON. It answers each line of its input with numbers. */
public final class TablesMember {

    private static final int ROWS_AT_ONCE = 1_000;

    record Account(String owner, long balance) {
        Account afterDeposit() {
            return new Account(owner, balance + 1);
        }
    }

    record Interest(int account) {}

    private final RaftNode<?, ?> node;
    private final BackgroundHash state;
    private final AtomicLong hashNanos = new AtomicLong();
    private final Tables tables;
    private final Table<Integer, Account> accounts;
    private final Table<Integer, Account> quiet;
    private final LongAdder heard = new LongAdder();
    private Disposable watchers = Disposables.disposed();
    private @Nullable Contention rivals;
    private @Nullable Contention slow;
    private @Nullable ReaderCrowd crowd;
    private int nextRewritten;

    private TablesMember(RaftNode<?, ?> node, BackgroundHash state, long quotaBytes) {
        this.node = node;
        this.state = state;
        tables = Coordination.of(node)
                .tables(TableSettings.DEFAULTS.withCodecs(JsonRows.codecs()).withQuotaBytes(quotaBytes));
        accounts = tables.table("accounts", Integer.class, Account.class);
        quiet = tables.table("quiet", Integer.class, Account.class);
        tables.onTimer(Interest.class, (due, tx) -> deposit(tx, due.account));
    }

    /** The arguments are the id, the data directory, the quota, and the members. */
    public static void main(String[] args) throws IOException {
        StateMachine<?, ?> state = Coordination.state();
        RaftNode<Void, Void> node = RaftNode.builder(args[0])
                .dataDir(Path.of(args[1]))
                .members(Arrays.copyOfRange(args, 3, args.length))
                .part("coordination", state)
                .build();
        TablesMember member = new TablesMember(node, (BackgroundHash) state, Long.parseLong(args[2]));
        node.start()
                .then(node.ready())
                .then(member.tables.verify().retryWhen(Retry.max(10).filter(RaftException::retryable)))
                .block();
        System.out.println("@ready");
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ", -1);
            try {
                System.out.println("@done "
                        + member.answer(
                                words[0],
                                Stream.of(words)
                                        .skip(1)
                                        .mapToInt(Integer::parseInt)
                                        .toArray()));
            } catch (RuntimeException failed) {
                System.out.println("@error " + failed);
            }
        }
        System.exit(0);
    }

    private Object answer(String command, int[] numbers) {
        return switch (command) {
            case "fill" ->
                inGroups(numbers[0], numbers[1], (tx, key) -> tx.put(accounts, key, new Account(ownerOf(key), 0)));
            case "write" ->
                Callers.count(
                        numbers[0], numbers[1], caller -> Mono.defer(() -> deposit(numbers[3] + random(numbers[2]))));
            case "read" ->
                Callers.count(
                        numbers[0],
                        numbers[1],
                        caller -> Mono.defer(
                                () -> accounts.get(random(numbers[2])).single()));
            case "watch" -> watch(numbers[0], numbers[1]);
            case "unwatch" -> {
                watchers.dispose();
                yield heard.sumThenReset();
            }
            case "timers" -> setTimers(numbers[0], numbers[1]);
            case "await-timers" -> awaitTimers();
            case "total" ->
                accounts.list()
                        .reduce(0L, (sum, row) -> sum + row.value().balance)
                        .blockOptional()
                        .orElseThrow();
            case "hash" -> hashSoon();
            case "hash-time" -> TimeUnit.NANOSECONDS.toMillis(hashNanos.getAndSet(0));
            case "heap" -> {
                System.gc();
                yield Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
            }
            case "size" -> size();
            case "rewrite" -> rewrite(numbers[0], numbers[1]);
            default -> answerOfBackground(command, numbers);
        };
    }

    /** These commands begin, count or end work that continues while the member answers others. */
    private Object answerOfBackground(String command, int[] numbers) {
        switch (command) {
            case "contend" -> rivals = Contention.ofRivals(() -> deposit(random(numbers[0])));
            case "contend-end" -> {
                List<Long> results = Objects.requireNonNull(rivals).end();
                long refused = Collections.frequency(results, Contention.FAILED);
                return textOf(List.of(results.size() - refused, refused));
            }
            case "slow" ->
                slow = Contention.ofSlowTransactions(
                        tables, accounts, numbers[0], Duration.ofMillis(numbers[1]), numbers[2] == 1);
            case "slow-end" -> {
                return textOf(Objects.requireNonNull(slow).end());
            }
            case "crowd" -> {
                crowd = new ReaderCrowd(accounts, quiet, numbers[2], Duration.ofSeconds(numbers[3]));
                crowd.arrive(numbers[0], numbers[1]);
            }
            case "crowd-counts" -> {
                return textOf(Objects.requireNonNull(crowd).counts());
            }
            default -> throw new IllegalArgumentException("unknown command: " + command);
        }
        return 0;
    }

    private static String textOf(List<Long> numbers) {
        return numbers.stream().map(String::valueOf).collect(Collectors.joining(" "));
    }

    /** Returns the bytes of the tables, and their quota. The read makes this replica current. */
    private String size() {
        return accounts.get(0)
                .then(tables.admin().status())
                .map(status -> textOf(List.of(status.bytes(), status.quotaBytes())))
                .blockOptional()
                .orElseThrow();
    }

    /** Deposits into one row after the other, and continues where the last call has ended. Returns the number of deposits. */
    private long rewrite(int seconds, int rows) {
        long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
        long deposits = 0;
        while (System.nanoTime() - end < 0) {
            int until = Math.min(rows, nextRewritten + ROWS_AT_ONCE);
            deposits += inGroups(nextRewritten, until, this::deposit);
            nextRewritten = until % rows;
        }
        return deposits;
    }

    /** Does the work of one comparison of replicas, once the next load has begun. */
    private int hashSoon() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        Mono.delay(Duration.ofSeconds(1))
                .then(node.read(Consistency.STALE, state::captureHash))
                .publishOn(Schedulers.boundedElastic())
                .subscribe(
                        captured -> {
                            long began = threads.getCurrentThreadCpuTime();
                            long _ = captured.getAsLong();
                            hashNanos.addAndGet(threads.getCurrentThreadCpuTime() - began);
                        },
                        failed -> System.out.println("@error " + failed));
        return 0;
    }

    static String ownerOf(int key) {
        return "the owner of account " + key;
    }

    static int random(int rows) {
        return ThreadLocalRandom.current().nextInt(rows);
    }

    /** The key is chosen outside the function, so that a conflict is not avoided by choosing another. */
    private Mono<Void> deposit(int key) {
        return tables.execute(tx -> deposit(tx, key));
    }

    private void deposit(Tx tx, int key) {
        tx.put(accounts, key, tx.get(accounts, key).orElseThrow().afterDeposit());
    }

    private int inGroups(int from, int until, ObjIntConsumer<Tx> work) {
        Flux.range(0, Math.ceilDiv(until - from, ROWS_AT_ONCE))
                .map(group -> from + group * ROWS_AT_ONCE)
                .concatMap(first -> tables.execute(tx -> IntStream.range(first, Math.min(until, first + ROWS_AT_ONCE))
                        .forEach(key -> work.accept(tx, key))))
                .blockLast();
        return until - from;
    }

    /** Returns once each watcher has its first value. */
    private int watch(int from, int until) {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        AtomicInteger waiting = new AtomicInteger(until - from);
        Disposable.Composite all = Disposables.composite();
        for (int key = from; key < until; key++) {
            all.add(accounts.watch(key)
                    .index()
                    .subscribe(
                            value -> {
                                if (value.getT1() > 0) {
                                    heard.increment();
                                } else if (waiting.decrementAndGet() == 0) {
                                    begun.complete(null);
                                }
                            },
                            begun::completeExceptionally));
        }
        watchers = all;
        begun.join();
        return until - from;
    }

    /** Returns the milliseconds until they are due. */
    private long setTimers(int count, int seconds) {
        Instant due = Instant.now().plusSeconds(seconds);
        inGroups(0, count, (tx, key) -> tx.at(due, "interest/" + key, new Interest(key)));
        return Duration.between(Instant.now(), due).toMillis();
    }

    private long awaitTimers() {
        return Flux.interval(Duration.ofMillis(50))
                .onBackpressureDrop()
                .concatMap(poll -> tables.admin().status())
                .takeUntil(status -> status.timers().size() == 0)
                .count()
                .blockOptional()
                .orElseThrow();
    }
}
