package io.reactorraft.coordination.internal.table;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.commit.Attempt;
import io.reactorraft.coordination.internal.rows.KeyBytes;
import io.reactorraft.coordination.internal.rows.Keyspace;
import io.reactorraft.coordination.internal.rows.RowSource;
import io.reactorraft.coordination.internal.rows.Span;
import io.reactorraft.coordination.internal.rows.Stored;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.proto.StoredMessage;
import java.time.Instant;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores timers. They are sorted by their class and then by their time, so a class without a method holds up no other. A
 * {@link TimerQueue} runs those of one class. Thread-safe.
 */
final class Timers {

    private static final Instant LATEST = Instant.parse("9999-12-31T23:59:59Z");
    private static final String ID = "the id of a timer";

    /** Failures are listed while the tables take less than so many percent of their quota, which is where their alert begins. */
    private static final int PERCENT_WITH_ROOM = 80;

    private final Duties duties;
    private final Methods<BiConsumer<Object, Attempt>> methods;
    private final Set<String> dropping = ConcurrentHashMap.newKeySet();

    Timers(Duties duties, Codecs codecs, StoredNames names) {
        this.duties = duties;
        this.methods =
                new Methods<>(Keyspace.TIMERS, "timer", "add one with @OnTimer or Tables.onTimer", codecs, names);
    }

    Stream<RowType<Object>> types() {
        return methods.all().map(Methods.Bound::type);
    }

    void addMethod(Class<?> type, BiConsumer<Object, Attempt> method) {
        methods.add(type, method).forEach(bound -> new TimerQueue(duties, bound.name(), bound).start());
    }

    /** From now on, drops the timers of retired classes when they are due. */
    void dropRetired(RowSnapshot rows) {
        StoredNames.recorded(rows.tree(), Keyspace.TIMERS).stream()
                .filter(name -> methods.isRetired(name) && dropping.add(name))
                .forEach(name -> new TimerQueue(duties, name, null).start());
    }

    void set(Attempt attempt, Instant time, String id, Object payload) {
        Methods.Bound<?> bound = methods.of(payload);
        if (time.isBefore(Instant.EPOCH) || time.isAfter(LATEST)) {
            throw new RaftException.Rejected("the time of a timer must be in the years 1970 to 9999, got " + time);
        }
        ByteString encoded = bound.type().encode(attempt, payload, null);
        // Rounded up, so that a timer never runs early.
        long dueMillis = time.plusNanos(TimeUnit.MILLISECONDS.toNanos(1) - 1).toEpochMilli();
        StoredMessage replaced = find(attempt, id);
        if (replaced != null && !replaced.getType().equals(bound.name()) && !methods.isRetired(replaced.getType())) {
            throw new IllegalArgumentException(
                    "the id of this timer of the class " + bound.name() + " belongs to a timer of the class "
                            + replaced.getType() + ": give each its own id, or call tx.cancel first");
        }
        StoredMessage timer = StoredMessage.newBuilder()
                .setType(bound.name())
                .setDueMillis(dueMillis)
                .build();
        attempt.atomically(() -> {
            cancel(attempt, id);
            put(attempt, id, timer, encoded);
        });
    }

    private static void put(Attempt attempt, String id, StoredMessage timer, ByteString payload) {
        attempt.put(keyOf(id, timer), payload);
        attempt.put(Keyspace.TIMER_IDS.key(id), timer.toByteString());
    }

    static boolean cancel(Attempt attempt, String id) {
        StoredMessage timer = find(attempt, id);
        if (timer != null) {
            attempt.atomically(() -> {
                attempt.remove(keyOf(id, timer));
                attempt.remove(Keyspace.TIMER_IDS.key(id));
                if (timer.getFailures() > 0) {
                    attempt.remove(Keyspace.FAILING_TIMERS.key(id));
                }
            });
        }
        return timer != null;
    }

    /** Removes the timer that has this key, and returns its payload. Returns null if it has run, or was set again for another time. */
    static @Nullable ByteString take(Attempt attempt, byte[] key, String id) {
        ByteString payload = attempt.get(key);
        StoredMessage timer = payload == null ? null : find(attempt, id);
        if (timer == null || !Arrays.equals(key, keyOf(id, timer))) {
            attempt.remove(key); // release 0.8 has left this half of a timer that it refused
            return null;
        }
        cancel(attempt, id);
        return payload;
    }

    /** Counts a failure of the timer that has this key, and moves it behind a pause. That takes next to no room from the application. */
    static void postpone(Attempt attempt, byte[] key, String id, Throwable error) {
        StoredMessage timer = find(attempt, id);
        ByteString payload = take(attempt, key, id);
        if (timer == null || payload == null) {
            return;
        }
        byte[] failingKey = Keyspace.FAILING_TIMERS.key(id);
        Span failing = Keyspace.FAILING_TIMERS.all();
        SortedTree rows = attempt.unnotedRows();
        boolean isListed = rows.bytes() < attempt.quotaBytes() / 100 * PERCENT_WITH_ROOM
                || rows.get(failingKey) != null
                || failing.in(rows).count() < StatusReader.MAX_TROUBLES;
        StoredMessage.Builder failed = Stored.failed(timer, error, attempt.now()).toBuilder();
        if (!isListed || failing.until(failingKey).in(rows).count() >= StatusReader.MAX_TROUBLES) {
            failed.clearError(); // no status would show it
        }
        attempt.ignoreQuota();
        put(
                attempt,
                id,
                failed.setDueMillis(failed.getRetryMillis()).clearRetryMillis().build(),
                payload);
        if (isListed) {
            attempt.put(failingKey, ByteString.EMPTY);
        }
    }

    /** Makes a failing timer due, unless it has changed. */
    static void endPause(Attempt attempt, byte[] key, String id) {
        StoredMessage timer = find(attempt, id);
        ByteString payload = attempt.get(key);
        if (timer != null && payload != null) {
            attempt.remove(key);
            put(
                    attempt,
                    id,
                    timer.toBuilder().setDueMillis(attempt.now().toEpochMilli()).build(),
                    payload);
        }
    }

    static @Nullable StoredMessage find(RowSource rows, String id) {
        ByteString stored = rows.get(Keyspace.TIMER_IDS.keyOfId(ID, id));
        return stored == null ? null : Stored.message(stored);
    }

    private static byte[] keyOf(String id, StoredMessage timer) {
        return KeyBytes.concat(keyAt(timer.getType(), timer.getDueMillis()), KeyBytes.of(id));
    }

    private static byte[] keyAt(String type, long millis) {
        return KeyBytes.concat(Keyspace.TIMERS.key(type), KeyBytes.of(millis));
    }

    static Span due(String type, Instant now) {
        return new Span(Keyspace.TIMERS.key(type), keyAt(type, now.toEpochMilli() + 1));
    }

    static String idOf(String type, StoreView.Entry timer) {
        return KeyBytes.readText(timer.key().substring(keyAt(type, 0).length).asReadOnlyByteBuffer());
    }

    static long dueMillisOf(String type, StoreView.Entry timer) {
        return KeyBytes.readNumber(
                timer.key().substring(Keyspace.TIMERS.key(type).length).asReadOnlyByteBuffer());
    }

    /** As {@link TableSchema#requireReadable}. */
    void requireReadable(RowSnapshot rows) {
        methods.all()
                .filter(bound -> !bound.type().isRecorded(rows))
                .forEach(bound -> Span.under(Keyspace.TIMERS.key(bound.name()))
                        .in(rows.tree())
                        .ascending()
                        .forEach(
                                timer -> bound.type().decode(rows, timer.value().value())));
    }
}
