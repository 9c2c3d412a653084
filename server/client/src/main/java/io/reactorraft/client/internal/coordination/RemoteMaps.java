package io.reactorraft.client.internal.coordination;

import com.google.protobuf.ByteString;
import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.client.Commit;
import io.reactorraft.client.RevisionUnavailableException;
import io.reactorraft.client.Written;
import io.reactorraft.client.internal.calls.Calls;
import io.reactorraft.client.internal.keys.RemoteKeys;
import io.reactorraft.client.internal.keys.RemoteTransactions;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.RemoteCoordination;
import io.reactorraft.coordination.internal.backend.KeyState;
import io.reactorraft.coordination.internal.backend.MapStore;
import io.reactorraft.coordination.internal.backend.MapUpdate;
import io.reactorraft.coordination.internal.store.Change;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.Transactions;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.internal.store.proto.Cause;
import io.reactorraft.coordination.internal.store.proto.KeyTransaction;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.coordination.internal.store.proto.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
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
    private final RemoteTransactions transactions;
    private final Calls calls;
    private final Scheduler loop;
    private final String root;

    public RemoteMaps(
            Calls calls,
            RemoteTransactions transactions,
            Supplier<Coordination> coordination,
            Scheduler loop,
            Namespace namespace) {
        this.keys = new RemoteKeys<>(calls, transactions, coordination, BYTES);
        this.transactions = transactions;
        this.calls = calls;
        this.loop = loop;
        this.root = "maps/" + namespace.prefix();
    }

    @Override
    public Mono<Found> get(String key) {
        return keys.find(stored(key));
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

    @Override
    public Mono<Result> commit(KeyTransaction transaction) {
        KeyTransaction renamed = Transactions.renamed(transaction, this::stored, this::storedPrefix);
        KeyTransaction.Builder whole = renamed.toBuilder().clearSteps();
        for (Step step : renamed.getStepsList()) {
            whole.addSteps(step);
            // The keys "." and ".." are spelt in a way of their own, so these two prefixes have a second spelling.
            String key = step.getKey().toStringUtf8();
            if (step.getKind() == Step.Kind.DELETE_PREFIX && (key.endsWith("/.") || key.endsWith("/.."))) {
                int start = key.lastIndexOf('/') + 1;
                whole.addSteps(Transactions.deletePrefix(
                        ByteString.copyFromUtf8(key.substring(0, start) + Namespace.escape(key.substring(start)))));
            }
        }
        return transactions.commit(whole.build());
    }

    @Override
    public Flux<KeyState> statesAfter(String key, long revision) {
        return transactions.statesAfter(stored(key), revision);
    }

    @Override
    public Flux<SortedTree> follow(String prefix) {
        return updates(prefix).map(MapUpdate::tree).onBackpressureLatest();
    }

    /** Reads the map, and applies each later transaction. Reads the map anew if the servers have forgotten a change. */
    @Override
    public Flux<MapUpdate> updates(String prefix) {
        String folder = folder(prefix.substring(0, prefix.length() - 1));
        Function<String, ByteString> named =
                stored -> ByteString.copyFromUtf8(prefix + Namespace.unescape(stored.substring(folder.length())));
        return keys.revision()
                .flatMapMany(revision -> keys.range(folder, revision)
                        .reduce(
                                SortedTree.empty(),
                                (tree, each) -> tree.with(
                                        named.apply(each.key()), new Versioned(each.value(), each.revision())))
                        .flatMapMany(first -> keys.commits(folder, revision + 1)
                                .scan(MapUpdate.whole(first), (before, commit) -> apply(before.tree(), commit, named))))
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, RETRY_DELAY)
                        .scheduler(loop)
                        .filter(error ->
                                RaftException.retryable(error) || error instanceof RevisionUnavailableException))
                .transform(calls::untilClosed);
    }

    private static MapUpdate apply(SortedTree before, Commit<ByteString> commit, Function<String, ByteString> named) {
        SortedTree tree = before;
        List<Change> changes = new ArrayList<>();
        Cause cause = Cause.valueOf(commit.cause().name());
        for (var each : commit.changes()) {
            ByteString key = named.apply(each.key());
            ByteString bytes = each.value();
            Versioned value = bytes == null ? null : new Versioned(bytes, each.revision());
            tree = value == null ? tree.without(key.toByteArray()) : tree.with(key, value);
            changes.add(new Change(each.revision(), key, value, cause, Change.LAST));
        }
        return new MapUpdate(tree, changes);
    }

    private String storedPrefix(String prefix) {
        int end = prefix.indexOf(SEPARATOR);
        return folder(prefix.substring(0, end)) + Namespace.escapeCharacters(prefix.substring(end + 1));
    }

    private String stored(String key) {
        int end = key.indexOf(SEPARATOR);
        return folder(key.substring(0, end)) + Namespace.escape(key.substring(end + 1));
    }

    private String folder(String map) {
        return root + Namespace.escape(map) + "/";
    }
}
