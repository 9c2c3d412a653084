package io.reactorraft.benchmarks;

import io.reactorraft.benchmarks.load.BenchmarkException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongBiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Times the features through the blocking calls of one interface, and checks the answers. Creating a value and
 * checking an answer are not timed.
 *
 * @param seconds how long each cell is measured
 * @param results receives the name of each cell, and the nanoseconds of its calls
 */
record Features(double seconds, BiConsumer<String, Histogram> results) {
    static final int SMALL_BYTES = 256;
    static final int LARGE_BYTES = 512 << 10;

    /** The entries under each prefix. The store must have them before {@link #lists} runs. */
    static final Map<String, Map<String, String>> LISTS =
            Map.of("short/", entries("short/", 10), "long/", entries("long/", 5_000));

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final int MIN_CALLS = 3;

    void putAndGet(int bytes, BiConsumer<String, String> put, UnaryOperator<String> get) {
        putAndGet(bytes < 1024 ? bytes + " B" : bytes / 1024 + " KiB", () -> text(bytes), put, get);
    }

    void putAndGet(String kind, Supplier<String> values, BiConsumer<String, String> put, UnaryOperator<String> get) {
        AtomicReference<String> last = new AtomicReference<>("");
        repeat("put " + kind, () -> {
            String value = last.updateAndGet(previous -> values.get());
            return nanosOf(() -> put.accept("value", value));
        });
        repeat("get " + kind, () -> nanosOfRead(() -> get.apply("value"), last.get()));
    }

    void lists(Function<String, Map<String, String>> list) {
        for (String prefix : new String[] {"short/", "long/"}) {
            Map<String, String> stored = LISTS.getOrDefault(prefix, Map.of());
            repeat("list " + stored.size() + " keys", () -> nanosOfRead(() -> list.apply(prefix), stored));
        }
    }

    void transactions(Consumer<Map<String, String>> commit, UnaryOperator<String> get) {
        for (int puts : new int[] {2, 100}) {
            Map<String, String> last = new HashMap<>();
            repeat("transaction, " + puts + " puts", () -> {
                last.putAll(entries("changed/", puts));
                return nanosOf(() -> commit.accept(last));
            });
            last.forEach((key, value) -> check(value.equals(get.apply(key)), "a transaction did not put " + key));
        }
    }

    /** The supplier acquires and releases a lock, and returns the fencing token. */
    void locks(LongSupplier lockAndUnlock) {
        AtomicLong fence = new AtomicLong();
        repeat("lock and unlock", () -> {
            long previous = fence.get();
            long nanos = nanosOf(() -> fence.set(lockAndUnlock.getAsLong()));
            check(fence.get() > previous, "the fencing token did not increase");
            return nanos;
        });
    }

    /** The put returns its revision. The watch emits the values of a key, starting at a revision. */
    void watches(ToLongBiFunction<String, String> put, BiFunction<String, Long, Flux<String>> watch) {
        long first = put.applyAsLong("watched", "first");
        // An event is stamped when it arrives, which may be before the put returns.
        Flux<Map.Entry<String, Long>> stamped = watch.apply("watched", first)
                .map(value -> Map.entry(value, System.nanoTime()))
                .timeout(PATIENCE);
        try (Stream<Map.Entry<String, Long>> stream = stamped.toStream()) {
            var events = stream.iterator();
            check(events.next().getKey().equals("first"), "a watch missed its first revision");
            repeat("put to watch event", () -> {
                String value = text(SMALL_BYTES);
                long begun = System.nanoTime();
                check(put.applyAsLong("watched", value) > first, "a put did not get a new revision");
                Map.Entry<String, Long> event = events.next();
                check(event.getKey().equals(value), "a watch event differs from its put");
                return event.getValue() - begun;
            });
        }
    }

    private void repeat(String cell, LongSupplier timedCall) {
        Histogram nanos = new Histogram(3);
        long end = System.nanoTime() + (long) (seconds * 1e9);
        while (nanos.getTotalCount() < MIN_CALLS || System.nanoTime() - end < 0) {
            nanos.recordValue(timedCall.getAsLong());
        }
        results.accept(cell, nanos);
    }

    private static long nanosOf(Runnable call) {
        long begun = System.nanoTime();
        call.run();
        return System.nanoTime() - begun;
    }

    private static long nanosOfRead(Supplier<?> read, @Nullable Object expected) {
        long begun = System.nanoTime();
        Object answer = read.get();
        long nanos = System.nanoTime() - begun;
        check(answer.equals(expected), "a read did not return what was put");
        return nanos;
    }

    private static Map<String, String> entries(String prefix, int count) {
        Map<String, String> entries = new HashMap<>();
        for (int key = 0; key < count; key++) {
            entries.put(prefix + key, text(SMALL_BYTES));
        }
        return entries;
    }

    /** Random text, so that a stale answer is noticed. */
    private static String text(int length) {
        byte[] random = new byte[length / 2];
        ThreadLocalRandom.current().nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    static <T> T await(Mono<T> answer) {
        return answer.blockOptional(PATIENCE).orElseThrow(() -> new BenchmarkException("an answer was empty"));
    }

    static void check(boolean correct, String otherwise) {
        if (!correct) {
            throw new BenchmarkException(otherwise);
        }
    }
}
