package io.reactorraft.coordination.internal.replica;

import com.google.protobuf.ByteString;
import io.reactorraft.Consistency;
import io.reactorraft.coordination.backend.MapStore;
import io.reactorraft.coordination.backend.MapUpdate;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.StateListener;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.store.Change;
import io.reactorraft.coordination.store.KeyTable;
import io.reactorraft.coordination.store.SortedTree;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;

/** Tells the subscribers of each map what this replica applies to the map. Signals on the apply thread. */
final class MapFeeds implements StateListener {
    private final Group group;
    private final Workers workers;
    private final Topics<String, MapUpdate> maps = new Topics<>();
    private volatile @Nullable KeyTable replica;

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
        Flux<MapUpdate> updates = Flux.create(
                sink -> {
                    Disposable.Composite subscription = Disposables.composite();
                    sink.onDispose(subscription);
                    // The read and the subscription are one step of the apply thread, so no change falls between them.
                    subscription.add(group.read(Consistency.STALE, state -> {
                                sink.next(MapUpdate.whole(state.entries()));
                                Runnable leave = maps.add(topic, sink);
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
                .onErrorResume(neverReady -> Mono.never())
                .thenMany(updates)
                .takeUntilOther(group.ended());
    }

    /** As {@link KeyTable#firstDeadlineMillis}. On any thread. */
    long firstDeadlineMillis() {
        KeyTable keys = replica;
        return keys == null ? KeyTable.NO_DEADLINE : keys.firstDeadlineMillis();
    }

    @Override
    public void entriesChanged(List<Change> changes, SortedTree after) {
        if (!maps.followed().isEmpty()) {
            changes.stream()
                    .collect(Collectors.groupingBy(MapFeeds::prefixOf))
                    .forEach((prefix, ofMap) -> maps.tell(prefix, new MapUpdate(after, ofMap)));
        }
    }

    @Override
    public void replaced(CoordinationState state) {
        replica = state.keys();
        maps.followed().forEach(prefix -> maps.tell(prefix, MapUpdate.whole(state.entries())));
    }
}
