package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.client.Change;
import io.reactorraft.client.Commit;
import io.reactorraft.client.KeyValue;
import io.reactorraft.client.Keys;
import io.reactorraft.client.RaftClient;
import io.reactorraft.coordination.Transaction;
import io.reactorraft.coordination.TransactionResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * An application that transfers money between accounts and audits the accounts, in a process of its own. Its arguments are the servers'
 * addresses, a seed, and a file whose appearance ends the transfers. It prints {@code leader ID} at each change of leaders, and {@code
 * transferred} for each acknowledged transfer. A failed check ends the process with exit code 1.
 */
final class Bank {
    private static final String PREFIX = "accounts/";
    private static final int ACCOUNTS = 12;
    private static final int BALANCE = 10;
    private static final int TELLERS = 4;

    /** Keeps a whole run within the default history. */
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final Keys<String> keys;
    private final Queue<Long> acknowledged = new ConcurrentLinkedQueue<>();
    private final AtomicLong conflicts = new AtomicLong();

    /** The accounts after each commit that the watch has told, by the commit's revision. */
    private final NavigableMap<Long, Map<String, String>> watched = new ConcurrentSkipListMap<>();

    private Bank(Keys<String> keys) {
        this.keys = keys;
    }

    public static void main(String[] arguments) {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> fail(failure));
        // A write outlasts every fault, so that the outcome of each transfer is known.
        RaftClient client = RaftClient.builder(List.of(arguments[0].split(",")))
                .requestTimeout(SOON)
                .build();
        client.leadership()
                .filter(now -> now.leaderId() != null)
                .subscribe(now -> System.out.println("leader " + now.leaderId()), Bank::fail);
        new Bank(client.keys(Codec.utf8())).run(Long.parseLong(arguments[1]), Path.of(arguments[2]));
        System.exit(0);
    }

    private static void fail(Throwable failure) {
        failure.printStackTrace();
        System.exit(1);
    }

    private void run(long seed, Path stop) {
        Transaction<String> opening = keys.transaction();
        IntStream.range(0, ACCOUNTS).forEach(i -> opening.put(PREFIX + i, Integer.toString(BALANCE)));
        opening.commit().doOnNext(this::note).block();
        keys.commits(PREFIX, 1).subscribe(this::follow, Bank::fail);
        // This watch reads each revision as soon as it exists, also in the middle of a transaction.
        keys.watch(PREFIX, 1)
                .flatMap(change -> balancesAt(change.revision()))
                .subscribe(balances -> assertSum(balances.values()), Bank::fail);

        Flux.range(0, TELLERS)
                .map(teller -> new SplittableRandom(seed * TELLERS + teller))
                .flatMap(random -> keys.range(PREFIX)
                        .collectList()
                        .flatMap(accounts -> transfer(accounts, random))
                        .doOnNext(this::note)
                        .delayElement(PAUSE, Schedulers.boundedElastic())
                        .repeat(() -> !Files.exists(stop)))
                .blockLast();
        audit();
    }

    /** An empty account is deleted, so that transactions also create and delete keys. */
    private Mono<TransactionResult> transfer(List<KeyValue<String>> accounts, SplittableRandom random) {
        assertSum(accounts.stream().map(KeyValue::value).toList());
        KeyValue<String> from = accounts.get(random.nextInt(accounts.size()));
        int number = Integer.parseInt(from.key().substring(PREFIX.length()));
        String target = PREFIX + (number + random.nextInt(1, ACCOUNTS)) % ACCOUNTS;
        KeyValue<String> to = accounts.stream()
                .filter(account -> account.key().equals(target))
                .findAny()
                .orElse(new KeyValue<>(target, "0", Keys.ABSENT));
        int balance = Integer.parseInt(from.value());
        int amount = 1 + random.nextInt(balance);
        Transaction<String> credit = keys.transaction()
                .ifRevision(from.key(), from.revision())
                .ifRevision(to.key(), to.revision())
                .put(to.key(), Integer.toString(Integer.parseInt(to.value()) + amount));
        return (amount == balance
                        ? credit.delete(from.key())
                        : credit.put(from.key(), Integer.toString(balance - amount)))
                .commit();
    }

    private void note(TransactionResult result) {
        if (result.applied()) {
            acknowledged.add(result.revision());
            System.out.println("transferred");
        } else {
            conflicts.incrementAndGet();
        }
    }

    private void follow(Commit<String> commit) {
        long revision = watched.isEmpty() ? 0 : watched.lastKey();
        Map<String, String> balances = new HashMap<>(watched.getOrDefault(revision, Map.of()));
        for (Change<String> change : commit.changes()) {
            assertThat(change.revision()).isEqualTo(++revision);
            balances.compute(change.key(), (key, before) -> change.value());
        }
        assertSum(balances.values());
        watched.put(commit.revision(), balances);
    }

    /** By now the servers have read much of their history back from snapshots. */
    private void audit() {
        long last = requireNonNull(keys.revision().block());
        TooSlow.await("last commit", SOON, List.of(), () -> watched.containsKey(last));
        assertThat(acknowledged.stream().sorted().toList()).isEqualTo(List.copyOf(watched.keySet()));
        Flux.range(1, Math.toIntExact(last))
                .flatMap(revision -> balancesAt(revision)
                        .doOnNext(balances -> assertThat(balances)
                                .as("at revision %d", revision)
                                .isEqualTo(watched.ceilingEntry((long) revision).getValue())))
                .blockLast();
        System.out.println("audited " + last + " revisions of " + watched.size() + " transactions; " + conflicts
                + " more were refused");
    }

    private Mono<Map<String, String>> balancesAt(long revision) {
        return keys.range(PREFIX, revision).collectMap(KeyValue::key, KeyValue::value);
    }

    private static void assertSum(Collection<String> balances) {
        assertThat(balances.stream().mapToInt(Integer::parseInt).sum())
                .as("the sum of %s", balances)
                .isEqualTo(ACCOUNTS * BALANCE);
    }
}
