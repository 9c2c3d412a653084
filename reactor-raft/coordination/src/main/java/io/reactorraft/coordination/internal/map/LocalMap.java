package io.reactorraft.coordination.internal.map;

import com.google.protobuf.ByteString;
import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.Entry;
import io.reactorraft.coordination.MapChange;
import io.reactorraft.coordination.OnDelete;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.coordination.Transaction;
import io.reactorraft.coordination.TransactionResult;
import io.reactorraft.coordination.internal.backend.EncodingQueue;
import io.reactorraft.coordination.internal.backend.MapStore;
import io.reactorraft.coordination.internal.store.Versioned;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** The keys of one prefix as this process sees them. */
public final class LocalMap<V> implements SharedMap<V> {
    private final String prefix;
    private final Codec<V> codec;
    private final MapStore store;
    private final Scheduler signals;
    private final EncodingQueue encoding;
    private final UpdateQueues updates;
    private final Registrations registrations;

    public LocalMap(
            String prefix,
            Codec<V> codec,
            MapStore store,
            Scheduler signals,
            EncodingQueue encoding,
            UpdateQueues updates,
            Registrations registrations) {
        if (prefix.indexOf(MapStore.SEPARATOR) >= 0) {
            throw new IllegalArgumentException("the prefix of a map has a character 0");
        }
        this.prefix = prefix + MapStore.SEPARATOR;
        this.codec = codec;
        this.store = store;
        this.signals = signals;
        this.encoding = encoding;
        this.updates = updates;
        this.registrations = registrations;
    }

    @Override
    public Mono<Entry<V>> get(String key) {
        return stored(key).map(found -> decode(key, found.value()));
    }

    @Override
    public Mono<Long> put(String key, V value) {
        return encoding.inOrder(Mono.defer(() -> propose(key, value, null)));
    }

    @Override
    public Mono<Entry<V>> update(String key, Function<? super @Nullable V, ? extends @Nullable V> change) {
        return encoding.afterEarlier(updates.inTurn(
                        prefix + key, Mono.defer(() -> tryUpdate(key, change)).repeatWhenEmpty(conflicts -> conflicts)))
                .flatMap(Mono::justOrEmpty);
    }

    @Override
    public Mono<Void> remove(String key) {
        return encoding.afterEarlier(Mono.defer(() -> propose(key, null, null))).then();
    }

    /** Answers the entry, or that the key has no value now. Empty: somebody else was faster. */
    private Mono<Optional<Entry<V>>> tryUpdate(
            String key, Function<? super @Nullable V, ? extends @Nullable V> change) {
        Consumer<RaftException> failWaiting = why -> updates.failWaiting(prefix + key, why);
        return stored(key)
                .doOnError(RaftException.class, failWaiting)
                .map(Optional::of)
                .defaultIfEmpty(Optional.empty())
                .flatMap(stored -> {
                    // Not decodeResult: the value is written back, and would lose what that ignores.
                    Entry<V> before = stored.map(found -> decode(key, found.value(), codec::decode))
                            .orElse(null);
                    V next = change.apply(before == null ? null : before.value());
                    if (stored.map(found -> found.value().value())
                            .equals(Optional.ofNullable(next).map(this::encode))) {
                        return Mono.just(Optional.ofNullable(before));
                    }
                    return replace(key, next, stored.orElse(null))
                            .doOnError(RaftException.class, failWaiting)
                            .map(revision -> Optional.ofNullable(next).map(value -> new Entry<>(value, revision)));
                });
    }

    /** Only a key with a lifetime needs a transaction. All other updates work under every version of the rules. */
    private Mono<Long> replace(String key, @Nullable V value, MapStore.@Nullable Found before) {
        long revision = before == null ? 0 : before.value().revision();
        if (value == null || before == null || !before.hasLifetime()) {
            return propose(key, value, revision);
        }
        return transaction()
                .ifRevision(key, revision)
                .putKeepingLifetime(key, value)
                .commit()
                .filter(TransactionResult::applied)
                .map(TransactionResult::revision);
    }

    private Mono<Long> propose(String key, @Nullable V value, @Nullable Long revision) {
        return store.put(prefix + key, value == null ? null : encode(value), revision);
    }

    @Override
    public Flux<Map<String, Entry<V>>> watch() {
        return Flux.defer(() -> {
            DecodedMap<V> latest = new DecodedMap<>(ByteString.copyFromUtf8(prefix), this::decode);
            return store.follow(prefix).publishOn(signals, 1).<Map<String, Entry<V>>>handle((stored, next) -> {
                if (latest.follow(stored)) {
                    next.next(latest.entries());
                }
            });
        });
    }

    @Override
    public Transaction<V> transaction() {
        return new TransactionBuilder<>(codec, new MapWriter(store, prefix), encoding);
    }

    @Override
    public Flux<Long> register(String key, V value) {
        return register(key, value, OnDelete.LEAVE);
    }

    @Override
    public Flux<Long> register(String key, V value, OnDelete onDelete) {
        return registrations.register(new MapWriter(store, prefix), key, value, codec, onDelete);
    }

    @Override
    public Flux<MapChange<V>> changes() {
        return Flux.defer(() -> {
            ChangeBacklog<V> backlog = new ChangeBacklog<>(ByteString.copyFromUtf8(prefix), this::decode);
            return store.updates(prefix)
                    .doOnNext(backlog::add)
                    .map(update -> true)
                    .onBackpressureLatest()
                    .publishOn(signals, 1)
                    .concatMap(news -> backlog.take());
        });
    }

    private Mono<MapStore.Found> stored(String key) {
        return store.get(prefix + key);
    }

    private ByteString encode(V value) {
        return ByteString.copyFrom(codec.encode(value));
    }

    private Entry<V> decode(String key, Versioned stored) {
        return decode(key, stored, codec::decodeResult);
    }

    private Entry<V> decode(String key, Versioned stored, Function<ByteBuffer, V> decoder) {
        try {
            // A slice, because the value shares its array with the key.
            return new Entry<>(
                    decoder.apply(stored.value().asReadOnlyByteBuffer().slice()), stored.revision());
        } catch (RuntimeException unreadable) {
            throw new IllegalStateException(
                    "the value of '" + key + "' in the map '" + prefix.substring(0, prefix.length() - 1)
                            + "' cannot be decoded; put another value, or remove the key: " + unreadable,
                    unreadable);
        }
    }
}
