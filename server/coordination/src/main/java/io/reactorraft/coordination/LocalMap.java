package io.reactorraft.coordination;

import com.google.protobuf.ByteString;
import io.reactorraft.Codec;
import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Put;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.proto.Result.Outcome;
import io.reactorraft.coordination.store.Versioned;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The keys of one prefix as this process sees them. */
final class LocalMap<V> implements SharedMap<V> {
    /** Ends a prefix. A prefix does not have it, so no key belongs to two maps. */
    static final char SEPARATOR = '\0';

    private final String prefix;
    private final Codec<V> codec;
    private final Group group;
    private final Views views;
    private final UpdateQueues updates;

    LocalMap(String prefix, Codec<V> codec, Group group, Views views, UpdateQueues updates) {
        if (prefix.indexOf(SEPARATOR) >= 0) {
            throw new IllegalArgumentException("the prefix of a map has a character 0");
        }
        this.prefix = prefix + SEPARATOR;
        this.codec = codec;
        this.group = group;
        this.views = views;
        this.updates = updates;
    }

    @Override
    public Mono<Entry<V>> get(String key) {
        return stored(key).map(stored -> decode(key, stored));
    }

    @Override
    public Mono<Long> put(String key, V value) {
        return Mono.defer(() -> propose(key, value, null)).map(Result::getNumber);
    }

    @Override
    public Mono<Entry<V>> update(String key, Function<? super @Nullable V, ? extends @Nullable V> change) {
        return updates.inTurn(
                        prefix + key, Mono.defer(() -> tryUpdate(key, change)).repeatWhenEmpty(conflicts -> conflicts))
                .flatMap(Mono::justOrEmpty);
    }

    @Override
    public Mono<Void> remove(String key) {
        return Mono.defer(() -> propose(key, null, null)).then();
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
                    Entry<V> before = stored.map(found -> decode(key, found)).orElse(null);
                    V next = change.apply(before == null ? null : before.value());
                    if (stored.map(Versioned::value)
                            .equals(Optional.ofNullable(next).map(this::encode))) {
                        return Mono.just(Optional.ofNullable(before));
                    }
                    return propose(key, next, before == null ? 0L : (Long) before.revision())
                            .doOnError(RaftException.class, failWaiting)
                            .filter(result -> result.getOutcome() != Outcome.CHANGED)
                            .map(result ->
                                    Optional.ofNullable(next).map(value -> new Entry<>(value, result.getNumber())));
                });
    }

    /** @param revision which the key must have; null: any */
    private Mono<Result> propose(String key, @Nullable V value, @Nullable Long revision) {
        Put.Builder put = Put.newBuilder().setKey(prefix + key);
        if (value != null) {
            put.setValue(encode(value));
        }
        if (revision != null) {
            put.setRevision(revision);
        }
        return group.propose(Command.newBuilder().setPut(put).build());
    }

    @Override
    public Flux<Map<String, Entry<V>>> watch() {
        return Flux.defer(() -> {
            DecodedMap<V> latest = new DecodedMap<>(ByteString.copyFromUtf8(prefix), this::decode);
            return views.ofMap(prefix).<Map<String, Entry<V>>>handle((stored, next) -> {
                if (latest.follow(stored)) {
                    next.next(latest.entries());
                }
            });
        });
    }

    private Mono<Versioned> stored(String key) {
        byte[] bytes = (prefix + key).getBytes(StandardCharsets.UTF_8);
        return group.read(Consistency.LINEARIZABLE, state -> state.entries().get(bytes));
    }

    private ByteString encode(V value) {
        return ByteString.copyFrom(codec.encodeCommand(value));
    }

    private Entry<V> decode(String key, Versioned stored) {
        try {
            // A slice, because the value shares its array with the key.
            return new Entry<>(
                    codec.decode(stored.value().asReadOnlyByteBuffer().slice()), stored.revision());
        } catch (RuntimeException unreadable) {
            throw new IllegalStateException(
                    "the value of '" + key + "' in the map '" + prefix.substring(0, prefix.length() - 1)
                            + "' cannot be decoded; put another value, or remove the key: " + unreadable,
                    unreadable);
        }
    }
}
