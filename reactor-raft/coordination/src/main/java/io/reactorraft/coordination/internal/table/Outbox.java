package io.reactorraft.coordination.internal.table;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.state.RowTable;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.proto.StoredMessage;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Stores and delivers events. Every instance that delivers begins at the first stored event, and an event is removed only after its
 * delivery. So no event is lost or overtaken, even while a deposed instance still delivers. Thread-safe.
 */
final class Outbox {

    static final Duration MAX_DELIVERY = Duration.ofMinutes(1);

    /** Delivered events are removed together, after this many or after {@link #MAX_ROUND}. A crash repeats them. */
    static final int MAX_AT_ONCE = 1_000;

    private static final Duration MAX_ROUND = Duration.ofSeconds(1);
    private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);

    private final TableAccess access;
    private final Duties duties;
    private final Methods<BiFunction<Object, String, ? extends Publisher<?>>> methods;
    private final AtomicBoolean isStarted = new AtomicBoolean();

    Outbox(TableAccess access, Duties duties, Codecs codecs) {
        this.access = access;
        this.duties = duties;
        this.methods = new Methods<>(Keyspace.EVENTS, "event", "add one with @OnEvent or Tables.onEvent", codecs);
    }

    Stream<RowType<Object>> types() {
        return methods.all().map(Methods.Bound::type);
    }

    void addMethod(Class<?> type, BiFunction<Object, String, ? extends Publisher<?>> method) {
        methods.add(type, method);
        if (isStarted.compareAndSet(false, true)) {
            duties.start("outbox", access.local().flatMap(this::deliverFirst));
        }
    }

    void emit(Attempt attempt, Object event) {
        Methods.Bound<?> bound = methods.of(event);
        attempt.append(
                Keyspace.EVENTS.all().from(),
                StoredMessage.newBuilder()
                        .setType(bound.name())
                        .setDueMillis(attempt.now().toEpochMilli())
                        .setPayload(bound.type().encode(attempt, event, null))
                        .build()
                        .toByteString());
    }

    /** With its epoch, an id is not given to another event after a restore. */
    static StreamId idOf(StoreView.Entry event) {
        ByteBuffer key = event.key().substring(1).asReadOnlyByteBuffer();
        long revision = key.getLong();
        return new StreamId(key.getLong(), revision);
    }

    static byte[] keyOf(StreamId id) {
        return Keyspace.EVENTS.key(ByteBuffer.allocate(RowTable.APPENDED_BYTES)
                .putLong(id.revision())
                .putLong(id.epoch())
                .array());
    }

    private Mono<Duties.Next> deliverFirst(RowSource rows) {
        if (!isFirstDue(rows)) {
            return Mono.just(Duties.Next.AFTER_PAUSE);
        }
        // A replica that lags still has events that another instance has delivered.
        return access.linearizable()
                .map(current -> new RowSource.Committed(current, rows.now()))
                .filter(Outbox::isFirstDue)
                .flatMap(this::deliverAll)
                .defaultIfEmpty(Duties.Next.AFTER_PAUSE);
    }

    private static boolean isFirstDue(RowSource rows) {
        return rows.list(Keyspace.EVENTS.all(), 1, false).stream()
                .anyMatch(first -> Stored.message(first.value().value()).getRetryMillis()
                        <= rows.now().toEpochMilli());
    }

    private Mono<Duties.Next> deliverAll(RowSource rows) {
        List<StoreView.Entry> events = rows.list(Keyspace.EVENTS.all(), MAX_AT_ONCE, false).stream()
                .takeWhile(event ->
                        !isForLaterRelease(rows, Stored.message(event.value().value())))
                .toList();
        if (events.isEmpty()) {
            return Mono.just(Duties.Next.ON_ANOTHER_INSTANCE);
        }
        LongSupplier clock = access.workers().nanoTime();
        long began = clock.getAsLong();
        AtomicInteger delivered = new AtomicInteger();
        return Flux.fromIterable(events)
                .concatMap(event -> deliver(rows.snapshot(), event).then(Mono.fromSupplier(delivered::incrementAndGet)))
                .takeUntil(count -> clock.getAsLong() - began >= MAX_ROUND.toNanos())
                .then(Mono.just(Optional.<Throwable>empty()))
                .onErrorResume(error -> Mono.just(Optional.of(error)))
                .flatMap(failure -> {
                    failure.ifPresent(error -> LOG.warn(
                            "The event {} was not delivered. It is tried again, and later events wait",
                            idOf(events.get(delivered.get())),
                            error));
                    return settle(events, delivered.get(), failure.orElse(null));
                });
    }

    private boolean isForLaterRelease(RowSource rows, StoredMessage event) {
        var bound = methods.named(event.getType());
        return bound != null && Duties.isForLaterRelease(bound.type(), rows, event.getPayload(), event.getDueMillis());
    }

    /** As {@link TableSchema#requireReadable}. */
    void requireReadable(RowSnapshot rows) {
        Keyspace.EVENTS.all().in(rows.tree()).ascending().forEach(entry -> {
            StoredMessage event = Stored.message(entry.value().value());
            var bound = methods.named(event.getType());
            if (bound != null && !bound.type().isRecorded(rows)) {
                bound.type().decode(rows, event.getPayload());
            }
        });
    }

    private Mono<Void> deliver(RowSnapshot rows, StoreView.Entry entry) {
        StoredMessage event = Stored.message(entry.value().value());
        var bound = methods.named(event.getType());
        if (bound == null) {
            return Mono.error(new IllegalStateException("this release has no method for the event " + event.getType()));
        }
        // Not Mono.defer, which would let a JVM error of the method escape to its thread.
        return Mono.<Publisher<?>>create(sink -> {
                    try {
                        Object decoded = bound.type().decode(rows, event.getPayload());
                        sink.success(Objects.requireNonNull(
                                bound.method().apply(decoded, idOf(entry).toString()), "the method returned null"));
                    } catch (Throwable thrown) {
                        sink.error(thrown);
                    }
                })
                .flatMapMany(Flux::from)
                .then()
                .subscribeOn(access.workers().cancels())
                .timeout(MAX_DELIVERY, access.workers().signals());
    }

    private Mono<Duties.Next> settle(List<StoreView.Entry> events, int delivered, @Nullable Throwable failure) {
        return access.transact(attempt -> {
            events.subList(0, delivered)
                    .forEach(event -> attempt.remove(event.key().toByteArray()));
            if (failure == null) {
                return Duties.Next.AT_ONCE;
            }
            byte[] key = events.get(delivered).key().toByteArray();
            ByteString stored = attempt.get(key);
            if (stored != null) {
                attempt.ignoreQuota();
                attempt.put(
                        key,
                        Stored.failed(Stored.message(stored), failure, attempt.now())
                                .toByteString());
            }
            return Duties.Next.ON_ANOTHER_INSTANCE;
        });
    }
}
