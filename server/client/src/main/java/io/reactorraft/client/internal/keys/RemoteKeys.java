package io.reactorraft.client.internal.keys;

import com.google.protobuf.ByteString;
import io.reactorraft.Codec;
import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.client.Change;
import io.reactorraft.client.Commit;
import io.reactorraft.client.KeyValue;
import io.reactorraft.client.Keys;
import io.reactorraft.client.Written;
import io.reactorraft.client.internal.calls.Call;
import io.reactorraft.client.internal.calls.Calls;
import io.reactorraft.client.internal.connection.Document;
import io.reactorraft.client.internal.connection.Failure;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.OnDelete;
import io.reactorraft.coordination.RemoteCoordination;
import io.reactorraft.coordination.Transaction;
import io.reactorraft.coordination.internal.backend.MapStore;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.coordination.internal.store.Versioned;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The keys of the servers, with values of one codec. */
public final class RemoteKeys<V> implements Keys<V> {
    /** Keys that the client asks for at a time. Servers also bound the bytes of a page. */
    static final int PAGE = 1_000;

    private final Calls calls;
    private final Writes writes;
    private final RemoteTransactions transactions;
    private final Supplier<Coordination> coordination;
    private final Codec<V> codec;

    /** @param coordination is asked for only when a key is registered, because it opens a session */
    public RemoteKeys(
            Calls calls, RemoteTransactions transactions, Supplier<Coordination> coordination, Codec<V> codec) {
        this.calls = calls;
        this.writes = transactions.writes();
        this.transactions = transactions;
        this.coordination = coordination;
        this.codec = codec;
    }

    @Override
    public Mono<KeyValue<V>> get(String key, Consistency consistency) {
        return read(key, consistency).map(this::entry);
    }

    /** As {@link MapStore#get}. */
    public Mono<MapStore.Found> find(String key) {
        return read(key, Consistency.LINEARIZABLE)
                .map(entry -> new MapStore.Found(
                        new Versioned(entry.bytes("value"), entry.number("revision")),
                        entry.has("expiresAt") || entry.has("session")));
    }

    private Mono<Document> read(String key, Consistency consistency) {
        return Mono.fromSupplier(() ->
                        request(key).with("consistency", consistency.name().toLowerCase(Locale.ROOT)))
                .flatMap(request -> calls.read(connection ->
                        connection.request("kv.get", request).onErrorComplete(Failure.ofType(Failure.NOT_FOUND))));
    }

    @Override
    public Mono<Long> put(String key, V value) {
        return put(key, value, request -> request).map(Written::revision);
    }

    @Override
    public Mono<Written> putIf(String key, V value, long revision) {
        requireRevision(revision, ABSENT);
        return put(
                key,
                value,
                request -> revision == ABSENT ? request.with("ifNoneMatch", "*") : request.with("ifMatch", revision));
    }

    private Mono<Written> put(String key, V value, UnaryOperator<Document> condition) {
        return writes.encoding().inOrder(Mono.defer(() -> {
            byte[] bytes = encode(key, value);
            return writes.send(
                    "kv.put",
                    key.length() + bytes.length,
                    () -> condition.apply(request(key).with("value", bytes)),
                    RemoteKeys::written);
        }));
    }

    @Override
    public Mono<Boolean> delete(String key) {
        return delete(key, () -> request(key), answer -> answer.map(deleted -> deleted.number("deleted") > 0));
    }

    /** As {@link #delete}; answers the store's revision afterwards. */
    public Mono<Long> deleteForRevision(String key) {
        return delete(key, () -> request(key), RemoteKeys::written).map(Written::revision);
    }

    @Override
    public Mono<Written> deleteIf(String key, long revision) {
        requireRevision(revision, 1);
        return delete(key, () -> request(key).with("ifMatch", revision), RemoteKeys::written);
    }

    private <T> Mono<T> delete(String key, Supplier<Document> request, Function<Mono<Document>, Mono<T>> reading) {
        return writes.encoding().afterEarlier(writes.send("kv.delete", key.length(), request, reading));
    }

    /** The servers remember a failed condition as the write's result. So it is an answer, also after a try with an unknown outcome. */
    private static Mono<Written> written(Mono<Document> answer) {
        return answer.map(done -> new Written(true, done.number("revision")))
                .onErrorResume(
                        Failure.ofType(Failure.PRECONDITION),
                        failed -> Mono.just(new Written(false, ((Failure) failed).revision())));
    }

    @Override
    public Transaction<V> transaction() {
        return RemoteCoordination.transaction(transactions, codec, writes.encoding());
    }

    @Override
    public Flux<Long> register(String key, V value) {
        return Flux.defer(() -> RemoteCoordination.register(coordination.get(), transactions, key, value, codec));
    }

    @Override
    public Flux<Long> register(String key, V value, OnDelete onDelete) {
        return Flux.defer(
                () -> RemoteCoordination.register(coordination.get(), transactions, key, value, codec, onDelete));
    }

    @Override
    public Mono<Long> compact() {
        return calls.inTurn(
                        Call.Effect.REPEATABLE,
                        0,
                        (connection, call) -> call.sending(connection.request("kv.compact", new Document())))
                .map(answer -> answer.number("compactedRevision"));
    }

    @Override
    public Mono<Long> revision() {
        return page(Key.UNUSED_PREFIX, null, null).map(page -> page.number("revision"));
    }

    @Override
    public Flux<KeyValue<V>> range(String prefix) {
        return pages(prefix, null);
    }

    @Override
    public Flux<KeyValue<V>> range(String prefix, long revision) {
        requireRevision(revision, 0);
        return pages(prefix, revision);
    }

    /** Fetches a page when the subscriber has taken all of the page before. */
    private Flux<KeyValue<V>> pages(String prefix, @Nullable Long revision) {
        return Flux.defer(() -> {
                    AtomicReference<@Nullable Mono<Document>> next =
                            new AtomicReference<>(page(requirePrefix(prefix), null, revision));
                    return Mono.defer(() -> Objects.requireNonNull(next.get()))
                            .doOnNext(page -> next.set(pageAfter(prefix, page)))
                            .flatMapMany(page -> Flux.fromIterable(page.objects("entries")))
                            .repeat(() -> next.get() != null);
                })
                .map(this::entry);
    }

    private @Nullable Mono<Document> pageAfter(String prefix, Document page) {
        List<Document> entries = page.objects("entries");
        return page.isTrue("more")
                ? page(prefix, entries.get(entries.size() - 1).text("key"), page.number("revision"))
                : null;
    }

    private Mono<Document> page(String prefix, @Nullable String after, @Nullable Long revision) {
        Document request = new Document()
                .with("prefix", prefix)
                .with("after", after)
                .with("revision", revision)
                .with("limit", PAGE);
        return calls.read(connection -> connection.request("kv.range", request));
    }

    @Override
    public Flux<Change<V>> watch(String prefix) {
        return events(prefix, Watch.FROM_NOW_ON).map(this::change);
    }

    @Override
    public Flux<Change<V>> watch(String prefix, long from) {
        requireRevision(from, 1);
        return events(prefix, from).map(this::change);
    }

    @Override
    public Flux<Commit<V>> commits(String prefix) {
        return together(events(prefix, Watch.FROM_NOW_ON));
    }

    @Override
    public Flux<Commit<V>> commits(String prefix, long from) {
        requireRevision(from, 1);
        return together(events(prefix, from));
    }

    private Flux<Commit<V>> together(Flux<Watch.Event> events) {
        return events.bufferUntil(event -> !event.more()).handle((all, commits) -> {
            Watch.Event last = all.get(all.size() - 1);
            if (!last.more()) { // else the client was closed in the middle of a transaction
                commits.next(new Commit<>(
                        all.stream().map(this::change).toList(), last.change().revision(), last.cause()));
            }
        });
    }

    private Flux<Watch.Event> events(String prefix, long from) {
        return Flux.defer(() -> calls.watch(new Watch(requirePrefix(prefix), from)::on));
    }

    private Change<V> change(Watch.Event event) {
        Change<ByteString> change = event.change();
        ByteString value = change.value();
        return new Change<>(change.key(), value == null ? null : decode(change.key(), value), change.revision());
    }

    private KeyValue<V> entry(Document entry) {
        String key = entry.text("key");
        return new KeyValue<>(key, decode(key, entry.bytes("value")), entry.number("revision"));
    }

    /** A server closes the connection for a request that is far too large. So the client checks sizes itself. */
    private static Document request(String key) {
        return new Document().with("key", checked(key, Key::of));
    }

    private static String requirePrefix(String prefix) {
        return checked(prefix, Key::prefix);
    }

    private static String checked(String text, Consumer<String> rule) {
        try {
            rule.accept(text);
            return text;
        } catch (IllegalArgumentException wrong) {
            throw new RaftException.Rejected(String.valueOf(wrong.getMessage()));
        }
    }

    private static void requireRevision(long revision, long least) {
        if (revision < least) {
            throw new IllegalArgumentException("the revision must be at least " + least + ", got " + revision);
        }
    }

    private byte[] encode(String key, V value) {
        ByteBuffer encoded = codec.encode(value);
        if (encoded.remaining() > Commands.MAX_VALUE_BYTES) {
            throw new RaftException.Rejected("the value of '" + key + "' has " + encoded.remaining()
                    + " bytes, and may have " + Commands.MAX_VALUE_BYTES);
        }
        byte[] bytes = new byte[encoded.remaining()];
        encoded.get(bytes);
        return bytes;
    }

    private V decode(String key, ByteString value) {
        try {
            return codec.decodeResult(value.asReadOnlyByteBuffer());
        } catch (RuntimeException unreadable) {
            throw new IllegalStateException("the value of '" + key + "' cannot be decoded: " + unreadable, unreadable);
        }
    }
}
