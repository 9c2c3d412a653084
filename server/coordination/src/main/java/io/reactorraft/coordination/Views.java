package io.reactorraft.coordination;

import com.google.protobuf.ByteString;
import io.reactorraft.Consistency;
import io.reactorraft.coordination.HeldNames.Request;
import io.reactorraft.coordination.store.SortedTree;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;

/** Shows parts of the state as they change, on this replica. A subscriber that is slow skips to the latest. */
final class Views implements StateListener {
    /** The topic of leaderships and instances. The topic of a map is its prefix, which ends with the separator. */
    private static final String NAMES = "";

    private final Group group;
    private final Workers workers;
    private final Map<String, Set<FluxSink<Boolean>>> subscribers = new ConcurrentHashMap<>(); // by topic

    Views(Group group, Workers workers) {
        this.group = group;
        this.workers = workers;
    }

    /**
     * Emits what a query about leaderships or instances answers: now, then after changes, also if it is the same again. The first answer reflects everything that was
     * acknowledged before, if the group can say so. Completes when the node has ended, and never fails.
     */
    <T> Flux<T> of(Function<CoordinationState, T> query) {
        return of(NAMES, query);
    }

    /** The same for the entries of all maps, after changes of the map with this prefix. Other maps cost this subscriber nothing. */
    Flux<SortedTree> ofMap(String prefix) {
        return of(ByteString.copyFromUtf8(prefix).toStringUtf8(), CoordinationState::entries); // as the log spells it
    }

    private <T> Flux<T> of(String topic, Function<CoordinationState, T> query) {
        Flux<T> answers = changes(topic)
                .publishOn(workers.owner(), 1)
                // The owner learns of a loss on that thread before this shows the loss.
                .concatMap(
                        change -> group.read(Consistency.STALE, query)
                                .retryWhen(workers.retry()) // it fails while this replica has halted
                                .publishOn(workers.owner()),
                        1)
                .onBackpressureLatest()
                .publishOn(workers.signals(), 1);
        return group.ready()
                .then(group.read(Consistency.LINEARIZABLE, state -> true).onErrorComplete())
                .thenMany(answers)
                .onErrorComplete() // the node never became ready
                .takeUntilOther(group.ended());
    }

    /** Emits once at the subscription, and then at each change. */
    private Flux<Boolean> changes(String topic) {
        return Flux.create(
                sink -> {
                    subscribers.compute(topic, (same, others) -> {
                        Set<FluxSink<Boolean>> all = others == null ? ConcurrentHashMap.newKeySet() : others;
                        all.add(sink);
                        return all;
                    });
                    sink.onDispose(() -> subscribers.computeIfPresent(topic, (same, all) -> {
                        all.remove(sink);
                        return all.isEmpty() ? null : all;
                    }));
                    sink.next(true);
                },
                FluxSink.OverflowStrategy.LATEST);
    }

    private void tell(String topic) {
        subscribers.getOrDefault(topic, Set.of()).forEach(sink -> sink.next(true));
    }

    @Override
    public void granted(Request request, long fence) {}

    @Override
    public void ended(long session) {}

    @Override
    public void changed() {
        tell(NAMES);
    }

    @Override
    public void entryChanged(String key) {
        int end = key.indexOf(LocalMap.SEPARATOR);
        if (end >= 0) {
            tell(key.substring(0, end + 1));
        }
    }

    @Override
    public void replaced(CoordinationState state) {
        subscribers.keySet().forEach(this::tell);
    }
}
