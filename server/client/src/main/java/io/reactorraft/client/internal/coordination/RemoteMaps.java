package io.reactorraft.client.internal.coordination;

import com.google.protobuf.ByteString;
import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.client.RevisionUnavailableException;
import io.reactorraft.client.Written;
import io.reactorraft.client.internal.calls.Calls;
import io.reactorraft.client.internal.keys.RemoteKeys;
import io.reactorraft.client.internal.keys.Writes;
import io.reactorraft.coordination.RemoteCoordination;
import io.reactorraft.coordination.backend.MapStore;
import io.reactorraft.coordination.store.SortedTree;
import io.reactorraft.coordination.store.Versioned;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.util.retry.Retry;

/** Keeps the shared maps of a namespace in the servers' store, under {@code maps/NAMESPACE/MAP/KEY}. */
public final class RemoteMaps implements MapStore {
    private static final Codec<ByteString> BYTES = Codec.of(ByteString::asReadOnlyByteBuffer, ByteString::copyFrom);
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private final RemoteKeys<ByteString> keys;
    private final Calls calls;
    private final Scheduler loop;
    private final String root;

    public RemoteMaps(Calls calls, Writes writes, Scheduler loop, Namespace namespace) {
        this.keys = new RemoteKeys<>(calls, writes, BYTES);
        this.calls = calls;
        this.loop = loop;
        this.root = "maps/" + namespace.prefix();
    }

    @Override
    public Mono<Versioned> get(String key) {
        return keys.get(stored(key)).map(found -> new Versioned(found.value(), found.revision()));
    }

    /** Has the limits of the embedded map, so that an application can change from one form to the other. */
    @Override
    public Mono<Long> put(String key, @Nullable ByteString value, @Nullable Long revision) {
        if (key.length() > RemoteCoordination.MAX_KEY) {
            return rejected("a key, with the prefix of its map, has 1 to " + RemoteCoordination.MAX_KEY
                    + " characters, got " + key.length());
        }
        if (value != null && value.size() > RemoteCoordination.MAX_VALUE_BYTES) {
            return rejected(
                    "the value has " + value.size() + " bytes, and may have " + RemoteCoordination.MAX_VALUE_BYTES);
        }
        String stored = stored(key);
        if (revision == null) {
            return value == null ? keys.deleteForRevision(stored) : keys.put(stored, value);
        }
        return (value == null ? keys.deleteIf(stored, revision) : keys.putIf(stored, value, revision))
                .filter(Written::applied)
                .map(Written::revision);
    }

    private static Mono<Long> rejected(String why) {
        return Mono.error(new RaftException.Rejected(why));
    }

    /** Reads the map, and applies each later change. Reads the map anew if the servers have forgotten a change. */
    @Override
    public Flux<SortedTree> follow(String prefix) {
        String folder = folder(prefix.substring(0, prefix.length() - 1));
        Function<String, ByteString> named =
                stored -> ByteString.copyFromUtf8(prefix + Namespace.unescape(stored.substring(folder.length())));
        return keys.revision()
                .flatMapMany(revision -> keys.range(folder, revision)
                        .reduce(
                                SortedTree.empty(),
                                (tree, each) -> changed(tree, named.apply(each.key()), each.value(), each.revision()))
                        .flatMapMany(first -> keys.watch(folder, revision + 1)
                                .scan(
                                        first,
                                        (tree, each) ->
                                                changed(tree, named.apply(each.key()), each.value(), each.revision()))))
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, RETRY_DELAY)
                        .scheduler(loop)
                        .filter(error ->
                                RaftException.retryable(error) || error instanceof RevisionUnavailableException))
                .transform(calls::untilClosed)
                .onBackpressureLatest();
    }

    private static SortedTree changed(SortedTree tree, ByteString key, @Nullable ByteString value, long revision) {
        return value == null ? tree.without(key.toByteArray()) : tree.with(key, new Versioned(value, revision));
    }

    private String stored(String key) {
        int end = key.indexOf(SEPARATOR);
        return folder(key.substring(0, end)) + Namespace.escape(key.substring(end + 1));
    }

    private String folder(String map) {
        return root + Namespace.escape(map) + "/";
    }
}
