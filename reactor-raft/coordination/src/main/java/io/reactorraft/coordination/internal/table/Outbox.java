package io.reactorraft.coordination.internal.table;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.commit.Attempt;
import io.reactorraft.coordination.internal.commit.Quota;
import io.reactorraft.coordination.internal.rows.Keyspace;
import io.reactorraft.coordination.internal.rows.RowSource;
import io.reactorraft.coordination.internal.rows.Span;
import io.reactorraft.coordination.internal.rows.Stored;
import io.reactorraft.coordination.internal.rows.StreamId;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.state.RowTable;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.proto.StoredMessage;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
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

    /** A publisher can be cancelled, so one that hangs is. A method that blocks might go on, so it has no limit. */
    static final Duration MAX_DELIVERY = Duration.ofMinutes(10);

    /** Delivered events are removed together, after this many or after {@link #MAX_ROUND}. A crash repeats them. */
    static final int MAX_AT_ONCE = 1_000;

    private static final Duration MAX_ROUND = Duration.ofSeconds(1);
    private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);

    private final TableAccess access;
    private final Duties duties;
    private final Methods<BiFunction<Object, String, ? extends Publisher<?>>> methods;
    private final AtomicBoolean isStarted = new AtomicBoolean();

    /** The methods that have not returned, by the id of their event. They outlast a lost leadership. */
    private final Map<StreamId, Mono<Publisher<?>>> calls = new ConcurrentHashMap<>();

    Outbox(Duties duties, Codecs codecs, StoredNames names) {
        this.access = duties.access();
        this.duties = duties;
        this.methods =
                new Methods<>(Keyspace.EVENTS, "event", "add one with @OnEvent or Tables.onEvent", codecs, names);
    }

    Stream<RowType<Object>> types() {
        return methods.all().map(Methods.Bound::type);
    }

    void addMethod(Class<?> type, BiFunction<Object, String, ? extends Publisher<?>> method) {
        methods.add(type, method);
        start();
    }

    /** From now on, drops the events of retired classes, even if this release has no other. */
    void dropRetired(RowSnapshot rows) {
        if (StoredNames.recorded(rows.tree(), Keyspace.EVENTS).stream().anyMatch(methods::isRetired)) {
            start();
        }
    }

    private void start() {
        if (isStarted.compareAndSet(false, true)) {
            duties.start("outbox", this::deliverFirst);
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
        Span all = Keyspace.EVENTS.all();
        StoreView.Entry head = all.firstIn(rows.snapshot().tree());
        if (head == null) {
            return duties.await(all, null);
        }
        Instant now = rows.now();
        long pauseMillis = pauseMillisOf(head, now);
        if (pauseMillis > 0) {
            return duties.await(all, head, pauseMillis);
        }
        // A replica that lags still has events that another instance has delivered.
        return access.linearizable()
                .publishOn(access.workers().cancels())
                .map(current -> deliverDue(current, now))
                .onTerminateDetach() // a method that hangs must not keep the rows
                .flatMap(Function.identity());
    }

    private static long pauseMillisOf(StoreView.Entry event, Instant now) {
        long retryMillis = Stored.message(event.value().value()).getRetryMillis();
        return Stored.isOfWrongClock(retryMillis, now) ? 0 : retryMillis - now.toEpochMilli();
    }

    private Mono<Duties.Next> deliverDue(RowSnapshot rows, Instant now) {
        List<StoreView.Entry> stored = RowSource.list(Keyspace.EVENTS.all().in(rows.tree()), MAX_AT_ONCE, false);
        if (stored.isEmpty() || pauseMillisOf(stored.getFirst(), now) > 0) {
            return Mono.just(Duties.Next.ON_THIS_INSTANCE);
        }
        List<StoreView.Entry> events = stored.stream()
                .takeWhile(event ->
                        !isForLaterRelease(rows, Stored.message(event.value().value())))
                .toList();
        return events.isEmpty() ? Mono.just(Duties.Next.ON_ANOTHER_INSTANCE) : deliverAll(events);
    }

    /** Without its unknown properties, the event would say something else than it was emitted for. */
    private boolean isForLaterRelease(RowSnapshot rows, StoredMessage event) {
        var bound = methods.named(event.getType());
        return bound != null && bound.type().hasUnknown(rows, event.getPayload());
    }

    private Mono<Duties.Next> deliverAll(List<StoreView.Entry> events) {
        LongSupplier clock = access.workers().nanoTime();
        long began = clock.getAsLong();
        AtomicInteger delivered = new AtomicInteger();
        return Flux.fromIterable(events)
                .concatMap(event -> deliver(event).then(Mono.fromSupplier(delivered::incrementAndGet)))
                .takeUntil(count -> clock.getAsLong() - began >= MAX_ROUND.toNanos())
                .takeUntilOther(duties.after(MAX_ROUND).flatMap(_ -> awaitDrop(events, delivered.get())))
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

    /** While an event is slow, those before it are removed. So the status names the slow one, and an operator can drop it. */
    private Mono<Duties.Next> awaitDrop(List<StoreView.Entry> events, int delivered) {
        if (delivered == events.size()) {
            return Mono.never();
        }
        StoreView.Entry slow = events.get(delivered);
        return (delivered == 0
                        ? Mono.empty()
                        : settle(events, delivered, null)
                                .retryWhen(access.workers().retry()))
                .then(duties.await(Span.of(slow.key()), slow));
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

    private Mono<Void> deliver(StoreView.Entry entry) {
        StoredMessage event = Stored.message(entry.value().value());
        var bound = methods.named(event.getType());
        if (bound == null) {
            return methods.isRetired(event.getType())
                    ? Mono.empty()
                    : Mono.error(
                            new IllegalStateException("this release has no method for the event " + event.getType()));
        }
        return calls.computeIfAbsent(idOf(entry), id -> call(bound, event, id))
                .flatMap(delivery -> Flux.from(delivery)
                        .then()
                        .timeout(MAX_DELIVERY, access.workers().signals()))
                .contextWrite(context -> context.put(TableAccess.RESERVE, Quota.Reserve.EVENT));
    }

    /** Not {@code Mono.fromCallable}, which would let a JVM error of the method escape to its thread. */
    private Mono<Publisher<?>> call(
            Methods.Bound<BiFunction<Object, String, ? extends Publisher<?>>> bound, StoredMessage event, StreamId id) {
        return Mono.<Publisher<?>>create(sink -> {
                    try {
                        Object decoded = bound.type().decode(access.feeds().latest(), event.getPayload());
                        sink.success(Objects.requireNonNull(
                                ScopedValue.where(TableAccess.RESERVE, Quota.Reserve.EVENT)
                                        .call(() -> bound.method().apply(decoded, id.toString())),
                                "the method returned null"));
                    } catch (Throwable thrown) {
                        sink.error(thrown);
                    }
                })
                .subscribeOn(access.workers().cancels())
                .doOnTerminate(() -> calls.remove(id))
                .cache();
    }

    private Mono<Duties.Next> settle(List<StoreView.Entry> events, int delivered, @Nullable Throwable failure) {
        return access.transact(attempt -> {
            events.subList(0, delivered)
                    .forEach(event -> attempt.remove(event.key().toByteArray()));
            if (failure == null) {
                return Duties.Next.ON_THIS_INSTANCE;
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
