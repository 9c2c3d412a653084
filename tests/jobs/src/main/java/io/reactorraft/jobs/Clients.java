package io.reactorraft.jobs;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Entry;
import io.reactorraft.coordination.Grant;
import io.reactorraft.coordination.SharedMap;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Users of the shared map and of locks inside a {@link RaftReplica}. They write what they were told into its log. Times are those of {@link
 * System#nanoTime}, which all processes of a Linux machine share.
 */
class Clients {
    /** The first word of the questions. */
    static final String QUESTION = "clients";

    static final String BEGIN = QUESTION + " begin";
    static final String END = QUESTION + " end";
    static final String LET_GO = QUESTION + " free";

    /** The name of a lock follows. */
    static final String KEEP = QUESTION + " keep ";

    static final String KEEPS = QUESTION + " keeps ";

    /** A line of the log: the kind, the key, the value, the expected value, the two times, and the value that the key had afterwards. */
    static final String CALL = "call: ";

    /** A line of the log: the lock, the fencing token, and the times of the request and of the work's beginning and end. */
    static final String HOLD = "hold: ";

    static final String ABSENT = "-";
    static final String UNKNOWN = "?";

    private static final Duration PATIENCE = Duration.ofSeconds(1);
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final Coordination coordination;
    private final SharedMap<Long> map;
    private final AtomicLong values = new AtomicLong(ProcessHandle.current().pid() * 1_000_000);
    private final Map<String, String> seen = new ConcurrentHashMap<>();
    private final Set<String> kept = ConcurrentHashMap.newKeySet();
    private Sinks.Empty<Void> release = Sinks.empty();
    private Mono<Void> ended = Mono.empty();
    private volatile boolean goesOn;

    Clients(Coordination coordination) {
        this.coordination = coordination;
        this.map = coordination.map("registers", Codec.int64());
    }

    /** For the thread that reads the questions. */
    String obey(String order) {
        String[] words = order.split(" ", 2);
        switch (words[0]) {
            case "begin" -> begin();
            case "end" -> {
                goesOn = false;
                ended.block();
            }
            case "keep" -> keep(words[1]);
            case "keeps" -> {
                return Boolean.toString(kept.contains(words[1]));
            }
            case "free" -> {
                release.emitEmpty(Sinks.EmitFailureHandler.FAIL_FAST);
                release = Sinks.empty();
            }
            default -> throw new IllegalArgumentException(order);
        }
        return "done";
    }

    private void begin() {
        goesOn = true;
        ended = Mono.fromFuture(Mono.when(repeat(this::useMap), repeat(this::useMap), repeat(this::useLock))
                .toFuture());
    }

    private Flux<Long> repeat(Supplier<Mono<?>> step) {
        return Mono.defer(step).then(Mono.delay(PAUSE)).repeat(() -> goesOn);
    }

    private Mono<?> useMap() {
        String key = "key-" + ThreadLocalRandom.current().nextInt(3);
        long value = values.incrementAndGet();
        String expected = seen.getOrDefault(key, ABSENT);
        int choice = ThreadLocalRandom.current().nextInt(3);
        long asked = System.nanoTime();
        Mono<Long> call = switch (choice) {
            case 0 -> map.get(key).map(Entry::value);
            case 1 -> map.put(key, value).thenReturn(value);
            default ->
                map.update(
                                key,
                                old -> expected.equals(old == null ? ABSENT : old.toString())
                                        ? Long.valueOf(value)
                                        : old)
                        .map(Entry::value);
        };
        String kind = choice == 0 ? "GET" : choice == 1 ? "PUT" : "COMPARE_AND_SET";
        return call.map(String::valueOf)
                .defaultIfEmpty(ABSENT)
                .doOnNext(answer -> seen.put(key, answer))
                .timeout(PATIENCE)
                .onErrorReturn(Clients::isExpected, UNKNOWN)
                .doOnNext(answer -> say(CALL, kind, key, value, expected, asked, System.nanoTime(), answer));
    }

    /** There are several locks, since those of an instance that is cut off stay taken until its session ends. */
    private Mono<?> useLock() {
        String name = "lock-" + ThreadLocalRandom.current().nextInt(3);
        long asked = System.nanoTime();
        return coordination
                .lock(name)
                .within(PATIENCE)
                .hold(grant -> noted(name, grant, asked, Mono.delay(PAUSE)))
                .onErrorComplete(Clients::isExpected);
    }

    private void keep(String name) {
        long asked = System.nanoTime();
        Mono<Void> released = release.asMono();
        Mono<Void> work = Mono.using(() -> kept.add(name), added -> released, added -> kept.remove(name));
        coordination
                .lock(name)
                .hold(grant -> noted(name, grant, asked, work))
                .onErrorComplete(Clients::isExpected)
                .subscribe();
    }

    /** The end is noted before the lock is let go, and also when the work is cancelled because the lock was lost. */
    private static <T> Mono<T> noted(String name, Grant grant, long asked, Mono<T> work) {
        return Mono.using(
                System::nanoTime,
                began -> work,
                began -> say(HOLD, name, grant.fence(), asked, began, System.nanoTime()));
    }

    private static boolean isExpected(Throwable error) {
        return error instanceof RaftException || error instanceof TimeoutException;
    }

    private static void say(String prefix, Object... words) {
        System.out.println(Stream.of(words).map(String::valueOf).collect(Collectors.joining(" ", prefix, "")));
    }
}
