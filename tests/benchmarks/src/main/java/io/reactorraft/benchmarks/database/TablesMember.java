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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/** One of the three processes of {@link TablesCommand}, with the default settings and the starter's JSON. It answers each line of its input. */
public final class TablesMember {

    private static final int ROWS_AT_ONCE = 1_000;

    record Account(String owner, long balance) {}

    record Interest(int account) {}

    private final RaftNode<?, ?> node;
    private final BackgroundHash state;
    private final AtomicLong hashNanos = new AtomicLong();
    private final Tables tables;
    private final Table<Integer, Account> accounts;
    private final LongAdder heard = new LongAdder();
    private Disposable watchers = Disposables.disposed();

    private TablesMember(RaftNode<?, ?> node, BackgroundHash state) {
        this.node = node;
        this.state = state;
        tables = Coordination.of(node)
                .tables(TableSettings.DEFAULTS.withCodecs(JsonRows.codecs()).withQuotaBytes(256L << 20));
        accounts = tables.table("accounts", Integer.class, Account.class);
        tables.onTimer(Interest.class, (due, tx) -> deposit(tx, due.account));
    }

    /** The arguments are the id, the data directory, and the members. */
    public static void main(String[] args) throws IOException {
        StateMachine<?, ?> state = Coordination.state();
        RaftNode<Void, Void> node = RaftNode.builder(args[0])
                .dataDir(Path.of(args[1]))
                .members(Arrays.copyOfRange(args, 2, args.length))
                .part("coordination", state)
                .build();
        TablesMember member = new TablesMember(node, (BackgroundHash) state);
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

    private long answer(String command, int[] numbers) {
        return switch (command) {
            case "fill" ->
                inGroups(numbers[0], numbers[1], (tx, key) -> tx.put(accounts, key, new Account(ownerOf(key), 0)));
            case "write" ->
                Callers.count(numbers[0], numbers[1], caller -> Mono.defer(() -> deposit(random(numbers[2]))));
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
            default -> throw new IllegalArgumentException("unknown command: " + command);
        };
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
        Account account = tx.get(accounts, key).orElseThrow();
        tx.put(accounts, key, new Account(account.owner, account.balance + 1));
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
