package io.reactorraft.coordination.internal.replica;

import com.google.protobuf.ByteString;
import io.reactorraft.Consistency;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.StateListener;
import io.reactorraft.coordination.internal.store.Change;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.threads.Workers;
import java.util.List;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;

/** Shows parts of the state as they change, on this replica. A slow subscriber skips to the latest. Signals on the owner's thread. */
final class Views implements StateListener {
    /** The topic of leaderships and instances. The topic of a map is its prefix, which ends with the separator. */
    private static final String NAMES = "";

    private static final String JOB = " (job)";

    private final Group group;
    private final Workers workers;
    private final Topics<String, Boolean> topics = new Topics<>();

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

    /** The same for a query about one job. Other jobs cost this subscriber nothing. */
    <T> Flux<T> ofJob(String id, Function<CoordinationState, T> query) {
        return of(id + JOB, query);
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
                .onBackpressureLatest();
        return group.ready()
                .retryWhen(workers.retry()) // a snapshot may still free a replica that has halted
                .then(group.read(Consistency.LINEARIZABLE, state -> true).onErrorComplete())
                .thenMany(answers)
                .onErrorComplete() // the owner's thread has ended
                .takeUntilOther(group.ended());
    }

    /** Emits once at the subscription, and then at each change. */
    private Flux<Boolean> changes(String topic) {
        return Flux.create(
                sink -> {
                    sink.onDispose(topics.add(topic, sink)::run);
                    sink.next(true);
                },
                FluxSink.OverflowStrategy.LATEST);
    }

    private void tell(String topic) {
        topics.tell(topic, true);
    }

    @Override
    public void changed() {
        tell(NAMES);
    }

    @Override
    public void jobChanged(String id) {
        tell(id + JOB);
    }

    @Override
    public void entriesChanged(List<Change> changes, SortedTree after) {
        changes.stream().map(MapFeeds::prefixOf).distinct().forEach(this::tell);
    }

    @Override
    public void replaced(CoordinationState state) {
        topics.followed().forEach(this::tell);
    }
}
