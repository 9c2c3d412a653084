package io.reactorraft.coordination.internal.replica;

import com.google.protobuf.ByteString;
import io.reactorraft.Consistency;
import io.reactorraft.coordination.internal.backend.KeyState;
import io.reactorraft.coordination.internal.backend.MapStore;
import io.reactorraft.coordination.internal.backend.MapUpdate;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.StateListener;
import io.reactorraft.coordination.internal.store.Change;
import io.reactorraft.coordination.internal.store.KeyTable;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.internal.store.proto.Cause;
import io.reactorraft.coordination.internal.threads.Workers;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;

/** Tells the subscribers of each map or key what this replica applies to it. Signals on the apply thread. */
final class MapFeeds implements StateListener {
    private final Group group;
    private final Workers workers;
    private final Topics<String, MapUpdate> maps = new Topics<>();
    private final Topics<ByteString, KeyNews> keys = new Topics<>();
    private volatile @Nullable KeyTable replica;

    private record KeyNews(long revision, KeyState state) {}

    MapFeeds(Group group, Workers workers) {
        this.group = group;
        this.workers = workers;
    }

    /** The name of the key's map, and the separator. */
    static String prefixOf(Change change) {
        String key = change.key().toStringUtf8();
        return key.substring(0, key.indexOf(MapStore.SEPARATOR) + 1);
    }

    /** As {@link MapStore#updates}. */
    Flux<MapUpdate> of(String prefix) {
        String topic = ByteString.copyFromUtf8(prefix).toStringUtf8(); // as the log spells it
        return follow(maps, topic, state -> MapUpdate.whole(state.entries()));
    }

    /** As {@link MapStore#statesAfter}. This replica may not have applied the put yet. A delete has the revision of the latest put. */
    Flux<KeyState> statesAfter(String key, long revision) {
        ByteString topic = ByteString.copyFromUtf8(key);
        return follow(keys, topic, state -> newsOf(topic, state))
                .filter(news -> news.revision >= revision)
                .map(KeyNews::state);
    }

    private static KeyNews newsOf(ByteString key, CoordinationState state) {
        return new KeyNews(state.numbers().latest(), stateOf(state.entries().get(key.toByteArray()), KeyState.MISSING));
    }

    private static KeyState stateOf(@Nullable Versioned value, KeyState ifAbsent) {
        return value == null
                ? ifAbsent
                : KeyState.present(
                        value.lifetime() == null ? 0 : value.lifetime().session());
    }

    private <K, T> Flux<T> follow(Topics<K, T> topics, K topic, Function<CoordinationState, T> first) {
        Flux<T> updates = Flux.create(
                sink -> {
                    Disposable.Composite subscription = Disposables.composite();
                    sink.onDispose(subscription);
                    // The read and the subscription are one step of the apply thread, so no change falls between them.
                    subscription.add(group.read(Consistency.STALE, state -> {
                                sink.next(first.apply(state));
                                Runnable leave = topics.add(topic, sink);
                                if (!subscription.add(leave::run)) {
                                    leave.run();
                                }
                                return true;
                            })
                            .retryWhen(workers.retry()) // it fails while this replica has halted
                            .subscribe(done -> {}, sink::error));
                },
                FluxSink.OverflowStrategy.ERROR);
        return group.ready()
                .retryWhen(workers.retry()) // a snapshot may still free a replica that has halted
                .thenMany(updates)
                .takeUntilOther(group.ended());
    }

    /** As {@link KeyTable#firstDeadlineMillis}. On any thread. */
    long firstDeadlineMillis() {
        KeyTable table = replica;
        return table == null ? KeyTable.NO_DEADLINE : table.firstDeadlineMillis();
    }

    @Override
    public void entriesChanged(List<Change> changes, SortedTree after) {
        if (!maps.followed().isEmpty()) {
            changes.stream()
                    .collect(Collectors.groupingBy(MapFeeds::prefixOf))
                    .forEach((prefix, ofMap) -> maps.tell(prefix, new MapUpdate(after, ofMap)));
        }
        if (!keys.followed().isEmpty()) {
            for (Change change : changes) {
                KeyState ifAbsent = change.cause() == Cause.WRITTEN ? KeyState.DELETED : KeyState.ENDED;
                keys.tell(change.key(), new KeyNews(change.revision(), stateOf(change.value(), ifAbsent)));
            }
        }
    }

    @Override
    public void replaced(CoordinationState state) {
        replica = state.keys();
        keys.followed().forEach(key -> keys.tell(key, newsOf(key, state)));
        maps.followed().forEach(prefix -> maps.tell(prefix, MapUpdate.whole(state.entries())));
    }
}
