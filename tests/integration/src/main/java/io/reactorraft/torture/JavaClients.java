package io.reactorraft.torture;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.client.Change;
import io.reactorraft.client.Keys;
import io.reactorraft.client.RaftClient;
import io.reactorraft.client.RevisionUnavailableException;
import io.reactorraft.coordination.Grant;
import io.reactorraft.torture.WatchLog.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * The Java clients of a run. Each is given one address, watches all keys with one subscription, and competes for a lock and a leadership.
 * Used on one thread.
 */
final class JavaClients implements AutoCloseable {
    private static final String NAMESPACE = "torture";
    private static final String LOCK = "lock";
    private static final String LEADERSHIP = "leadership";

    /** The shortest there is, so that sessions run out. */
    private static final Duration SESSION = Duration.ofSeconds(5);

    /** Outlasts a session. Work that is cancelled too late then overlaps with the next. */
    private static final Duration LONG_WORK = Duration.ofSeconds(15);

    private static final Duration SOON = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final Finding finding;
    private final WatchTruth truth;
    private final Holders holders;
    private final List<RaftClient> clients = new ArrayList<>();
    private final List<WatchLog> logs = new ArrayList<>();
    private final Disposable.Composite running = Disposables.composite();
    private final AtomicInteger losses = new AtomicInteger();

    /** The highest revision that a watch was told is forgotten. */
    private final AtomicLong forgotten = new AtomicLong();

    JavaClients(Finding finding, WatchTruth truth) {
        this.finding = finding;
        this.truth = truth;
        this.holders = new Holders(finding);
    }

    /** Starts one more, and returns its way to the store. */
    Store start(String address, SplittableRandom random) {
        RaftClient client = RaftClient.builder(address)
                .namespace(NAMESPACE)
                .id("Java client " + clients.size())
                .sessionTime(SESSION)
                .build();
        clients.add(client);
        client.ready().block(SOON);
        Keys<String> keys = client.keys(Codec.utf8());
        WatchLog log = new WatchLog("the watch of " + client.id(), "");
        logs.add(log);
        run(log.toString(), watch(keys, log));
        run("the lock of " + client.id(), lock(client, random.split()));
        run("the leadership of " + client.id(), lead(client, random.split()));
        return new JavaStore(keys, truth::acknowledged);
    }

    /** Adds rivals that a cut of the RSocket ports does not stop. */
    void startRivals(Supplier<List<String>> urls, SplittableRandom random) {
        for (String name : List.of(LOCK, LEADERSHIP)) {
            String path = name + "s/" + NAMESPACE + "/" + name;
            Thread rival =
                    new Thread(new HttpHolder(name, path, urls, random.split(), holders), "torture-rival-" + name);
            rival.setDaemon(true);
            running.add(rival::interrupt);
            rival.start();
        }
    }

    private void run(String what, Publisher<?> forEver) {
        running.add(Flux.from(forEver)
                .subscribe(
                        next -> {},
                        error -> finding.report(new ViolationException(what + " failed: " + error)),
                        () -> finding.report(new ViolationException(what + " ended by itself"))));
    }

    private Flux<?> watch(Keys<String> keys, WatchLog log) {
        Mono<?> readAnew = Mono.fromRunnable(() -> forgotten.accumulateAndGet(log.until() + 1, Math::max))
                .then(keys.revision()
                        .flatMap(revision -> keys.range("", revision)
                                .map(entry -> Event.of(entry.revision(), entry.key(), entry.value()))
                                .collectList()
                                .doOnNext(entries -> log.restart(revision, entries)))
                        .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, PAUSE)
                                .filter(error -> !(error instanceof ViolationException))));
        return Flux.defer(() -> keys.watch("", log.until() + 1))
                .doOnNext(change -> log.told(event(change)))
                .retryWhen(Retry.from(failures ->
                        failures.concatMap(failure -> failure.failure() instanceof RevisionUnavailableException
                                ? readAnew
                                : Mono.error(failure.failure()))));
    }

    private static Event event(Change<String> change) {
        return Event.of(change.revision(), change.key(), change.value());
    }

    private Flux<?> lock(RaftClient client, SplittableRandom random) {
        return client.coordination()
                .lock(LOCK)
                .hold(grant -> work(LOCK, client, grant, random))
                .doOnError(RaftException.OutcomeUnknown.class, lost -> losses.incrementAndGet())
                .onErrorComplete(RaftException.OutcomeUnknown.class)
                .repeat();
    }

    private Flux<?> lead(RaftClient client, SplittableRandom random) {
        return client.coordination()
                .leadership(LEADERSHIP)
                .whileLeader(grant -> work(LEADERSHIP, client, grant, random))
                .take(1)
                .repeat();
    }

    /** Its end is noted before the client hears of it. */
    private Mono<Long> work(String name, RaftClient client, Grant grant, SplittableRandom random) {
        return Mono.defer(() -> {
            Holders.Work work = holders.begin(name, client.id(), grant.fence());
            Duration time = random.nextInt(20) == 0 ? LONG_WORK : Duration.ofMillis(random.nextInt(300));
            return Mono.delay(time).doOnNext(over -> work.end()).doOnCancel(work::end);
        });
    }

    /** Nothing is wrong any more, and nobody writes: the watches have to get to the content, and the lock has to be granted. */
    void judge(StoreClient.Content content, long compacted) throws InterruptedException {
        for (WatchLog log : logs) {
            Watchers.awaitTold(log, content.revision(), finding);
            requireWrittenOnce(log);
        }
        truth.judge(logs, content.revision(), content.entries());
        if (forgotten.get() > compacted) {
            throw new ViolationException("a Java client was told that revision " + forgotten
                    + " is forgotten, and all that is are those up to " + compacted);
        }
        for (RaftClient client : clients) {
            client.coordination()
                    .lock("last")
                    .hold(Mono.just(true))
                    .retryWhen(Retry.indefinitely().filter(RaftException.OutcomeUnknown.class::isInstance))
                    .timeout(
                            SOON,
                            Mono.error(() ->
                                    new ViolationException(client.id() + " gets no lock though nothing is wrong")))
                    .block();
        }
    }

    /** No caller writes a value to a register twice, so a second change is a write that was applied twice. */
    static void requireWrittenOnce(WatchLog log) {
        Map<String, Event> first = new HashMap<>();
        log.stretches().stream()
                .flatMap(stretch -> stretch.events.stream())
                .filter(event -> event.key().startsWith(Registers.PREFIX))
                .forEach(event -> {
                    Event former = first.putIfAbsent(event.key() + "=" + event.value(), event);
                    if (former != null) {
                        throw new ViolationException("a write was applied twice: " + former + " and " + event);
                    }
                });
    }

    /** How it goes, in a few words. */
    String told() {
        return String.format(
                Locale.ROOT,
                "%d Java clients, %d connections, %d events, %d grants, %d locks lost",
                clients.size(),
                clients.stream().mapToLong(client -> client.status().connects()).sum(),
                logs.stream().mapToLong(WatchLog::events).sum(),
                holders.grants(),
                losses.get());
    }

    /** All that they held and were told, for people. */
    String story() {
        return logs.stream().map(WatchLog::story).collect(Collectors.joining("\n", holders.story() + "\n", ""));
    }

    @Override
    public void close() {
        running.dispose();
        Flux.fromIterable(clients).flatMap(RaftClient::close).blockLast(SOON);
    }
}
