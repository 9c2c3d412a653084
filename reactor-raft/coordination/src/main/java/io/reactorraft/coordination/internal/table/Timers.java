package io.reactorraft.coordination.internal.table;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.proto.StoredMessage;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Sets and runs timers. They are sorted by their class and then by their time, so a class without a method holds up no other. The
 * transaction that runs a timer deletes it, so a second instance that runs it too meets a conflict. Thread-safe.
 */
final class Timers {

    /** So many due timers of a class are in flight, which leaves room for the application's own transactions. */
    static final int MAX_AT_ONCE = 256;

    private static final Logger LOG = LoggerFactory.getLogger(Timers.class);
    private static final Instant LATEST = Instant.parse("9999-12-31T23:59:59Z");
    private static final String ID = "the id of a timer";

    private final TableAccess access;
    private final Duties duties;
    private final Set<String> running = ConcurrentHashMap.newKeySet();
    private final Methods<BiConsumer<Object, Attempt>> methods;

    Timers(TableAccess access, Duties duties, Codecs codecs) {
        this.access = access;
        this.duties = duties;
        this.methods = new Methods<>(Keyspace.TIMERS, "timer", "add one with @OnTimer or Tables.onTimer", codecs);
    }

    Stream<RowType<Object>> types() {
        return methods.all().map(Methods.Bound::type);
    }

    void addMethod(Class<?> type, BiConsumer<Object, Attempt> method) {
        methods.add(type, method).forEach(bound -> duties.start("timers." + bound.name(), runDue(bound)));
    }

    void set(Attempt attempt, Instant time, String id, Object payload) {
        Methods.Bound<?> bound = methods.of(payload);
        if (time.isBefore(Instant.EPOCH) || time.isAfter(LATEST)) {
            throw new RaftException.Rejected("the time of a timer must be in the years 1970 to 9999, got " + time);
        }
        ByteString encoded = bound.type().encode(attempt, payload, null);
        // Rounded up, so that a timer never runs early.
        long dueMillis = time.plusNanos(TimeUnit.MILLISECONDS.toNanos(1) - 1).toEpochMilli();
        cancel(attempt, id);
        put(
                attempt,
                id,
                StoredMessage.newBuilder()
                        .setType(bound.name())
                        .setDueMillis(dueMillis)
                        .build(),
                encoded);
    }

    private static void put(Attempt attempt, String id, StoredMessage timer, ByteString payload) {
        attempt.put(keyOf(id, timer), payload);
        attempt.put(Keyspace.TIMER_IDS.key(id), timer.toByteString());
        if (timer.getFailures() > 0) {
            attempt.put(Keyspace.FAILING_TIMERS.key(id), ByteString.EMPTY);
        }
    }

    static boolean cancel(Attempt attempt, String id) {
        StoredMessage timer = find(attempt, id);
        if (timer != null) {
            attempt.remove(keyOf(id, timer));
            attempt.remove(Keyspace.TIMER_IDS.key(id));
            if (timer.getFailures() > 0) {
                attempt.remove(Keyspace.FAILING_TIMERS.key(id));
            }
        }
        return timer != null;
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

    private static long dueMillisOf(String type, StoreView.Entry timer) {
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

    private Mono<Duties.Next> runDue(Methods.Bound<BiConsumer<Object, Attempt>> bound) {
        return access.local().flatMap(rows -> {
            List<StoreView.Entry> due = rows.list(due(bound.name(), rows.now()), MAX_AT_ONCE, false);
            List<StoreView.Entry> own = due.stream()
                    .filter(timer -> !Duties.isForLaterRelease(
                            bound.type(), rows, timer.value().value(), dueMillisOf(bound.name(), timer)))
                    .toList();
            Duties.Next next = own.size() < due.size() ? Duties.Next.ON_ANOTHER_INSTANCE : Duties.Next.AT_ONCE;
            AtomicBoolean isLogged = new AtomicBoolean();
            return Flux.fromIterable(own)
                    .flatMapDelayError(timer -> run(bound, timer, isLogged), MAX_AT_ONCE, 1)
                    .then(Mono.just(due.isEmpty() ? Duties.Next.AFTER_PAUSE : next));
        });
    }

    private Mono<Void> run(
            Methods.Bound<BiConsumer<Object, Attempt>> bound, StoreView.Entry timer, AtomicBoolean isLogged) {
        byte[] key = timer.key().toByteArray();
        String id = idOf(bound.name(), timer);
        return access.<Void>transact(attempt -> {
                    ByteString payload = attempt.get(key);
                    // The group's time is an estimate, which may have stepped back since the timer was listed.
                    boolean isDue = due(bound.name(), attempt.now()).has(key);
                    if (isDue && payload != null && cancel(attempt, id)) {
                        runAlone(
                                id,
                                () -> bound.method().accept(bound.type().decode(attempt.snapshot(), payload), attempt));
                    }
                    return null;
                })
                .onErrorResume(Timers::isOfTimer, error -> {
                    if (isLogged.compareAndSet(false, true)) {
                        LOG.warn("A timer of the class {} has failed, and is tried again", bound.name(), error);
                    }
                    return postpone(key, id, error);
                });
    }

    /** An outage of the group is no failure of a timer. */
    private static boolean isOfTimer(Throwable error) {
        return error instanceof RaftException.Rejected || !(error instanceof RaftException);
    }

    /** A method that loops would otherwise take one more thread at each attempt, until no transaction could run. */
    private void runAlone(String id, Runnable method) {
        if (!running.add(id)) {
            throw new IllegalStateException("the method has not returned from its earlier attempt");
        }
        try {
            method.run();
        } finally {
            running.remove(id);
        }
    }

    /** If the timer has run after all, or was set again for another time, its key is gone. */
    private Mono<Void> postpone(byte[] key, String id, Throwable error) {
        return access.transact(attempt -> {
            ByteString payload = attempt.get(key);
            StoredMessage timer = find(attempt, id);
            if (payload != null && timer != null) {
                StoredMessage failed = Stored.failed(timer, error, attempt.now());
                attempt.ignoreQuota();
                attempt.remove(key);
                put(
                        attempt,
                        id,
                        failed.toBuilder().setDueMillis(failed.getRetryMillis()).build(),
                        payload);
            }
            return null;
        });
    }
}
