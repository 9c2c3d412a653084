package io.reactorraft.coordination.internal.table;

import com.google.protobuf.ByteString;
import io.reactorraft.Consistency;
import io.reactorraft.coordination.internal.replica.Group;
import io.reactorraft.coordination.internal.replica.Topics;
import io.reactorraft.coordination.internal.rows.Keyspace;
import io.reactorraft.coordination.internal.rows.Span;
import io.reactorraft.coordination.internal.rows.StreamId;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.state.RowUpdate;
import io.reactorraft.coordination.internal.state.StateListener;
import io.reactorraft.coordination.internal.store.Change;
import io.reactorraft.coordination.internal.store.KeyTable;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.internal.threads.Workers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * Tells each subscriber what this replica applies to its range. A change costs nothing for the subscribers of other ranges. Signals on the
 * apply thread.
 */
final class RowFeeds implements StateListener {

    /** A stream resumes only while this many removals cover its gap. Rows that were put show that by their revisions. */
    static final int MAX_REMOVALS = 10_000;

    private final Group group;
    private final Workers workers;
    private final ReaderBudget budget;
    private final Consumer<RowUpdate> committer;
    private final List<HeadWatch> heads = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isConfirming = new AtomicBoolean();
    private final Topics<ByteString, News> topics = new Topics<>();
    private final BitSet topicLengths = new BitSet();
    private final Deque<Change> removals = new ArrayDeque<>();
    private long removalsKnownAfter;
    private volatile @Nullable KeyTable replica;
    private volatile RowSnapshot latest = new RowSnapshot(SortedTree.empty(), 0, 0);

    /** The latest rows, unless the replica has gone back to an older state, as it does while it rejoins. */
    private volatile @Nullable RowSnapshot known;

    /** What a subscriber hears. The rows are those after the news. */
    sealed interface News {
        RowSnapshot rows();
    }

    /** The way to these rows is not known. */
    record Whole(RowSnapshot rows) implements News {}

    /** The subscriber has the rows of this revision, and these were removed since. */
    record Resumed(RowSnapshot rows, long revision, List<ByteString> removed) implements News {}

    /** The changes of one entry. Some may lie outside the subscriber's range. */
    record Changed(RowSnapshot rows, ReaderBudget.Changes changes, NavigableSet<byte[]> keys) implements News {

        Changed(RowSnapshot rows, List<Change> changes) {
            this(rows, new ReaderBudget.Changes(StreamId.of(rows), changes), new TreeSet<>(Arrays::compareUnsigned));
        }

        /** The keys are sorted once, and only for a range that is narrower than its topic. On the apply thread. */
        boolean touches(Span span) {
            if (keys.isEmpty()) {
                if (span.has(changes.list().getFirst().key().toByteArray())) {
                    return true;
                }
                changes.list().forEach(change -> keys.add(change.key().toByteArray()));
            }
            byte[] next = keys.ceiling(span.from());
            return next != null && span.has(next);
        }
    }

    /** The replica has another state, which may be older than what subscribers have seen, or empty. It reaches no subscriber. */
    private record Replaced(RowSnapshot rows) implements News {}

    private record HeadWatch(Span span, long revision, MonoSink<Void> sink) {

        void check(RowSnapshot rows) {
            StoreView.Entry head = span.firstIn(rows.tree());
            if ((head == null ? 0 : head.value().revision()) != revision) {
                sink.success();
            }
        }
    }

    RowFeeds(Group group, Workers workers, ReaderBudget budget, Consumer<RowUpdate> committer) {
        this.group = group;
        this.workers = workers;
        this.budget = budget;
        this.committer = committer;
    }

    /** Begins to listen, unless it does so already. */
    Mono<Boolean> attach() {
        return group.read(Consistency.STALE, state -> {
            attach(state);
            return true;
        });
    }

    private void attach(CoordinationState state) {
        if (replica == null) {
            state.listen(this);
            replaced(state);
        }
    }

    /** Any thread. */
    RowSnapshot latest() {
        return latest;
    }

    /** Emits the newest rows that this process has had. It asks the group only if it has had none. */
    Mono<RowSnapshot> lastKnown() {
        return own().switchIfEmpty(Mono.defer(() -> group.read(Consistency.LINEARIZABLE, _ -> latest)));
    }

    /** Like {@link #lastKnown}, but completes empty instead of asking. */
    Mono<RowSnapshot> own() {
        Mono<RowSnapshot> own = Mono.fromSupplier(() -> known);
        return own.switchIfEmpty(Mono.defer(this::attach).then(own));
    }

    /** Completes once the range no longer begins with this row, unchanged. With null, completes once it has a row. */
    Mono<Void> headChange(Span span, StoreView.@Nullable Entry head) {
        long revision = head == null ? 0 : head.value().revision();
        return Mono.create(sink -> {
            HeadWatch watch = new HeadWatch(span, revision, sink);
            heads.add(watch);
            sink.onDispose(() -> heads.remove(watch));
            watch.check(latest);
        });
    }

    /** Any thread. */
    long firstDeadlineMillis() {
        KeyTable keys = replica;
        return keys == null ? KeyTable.NO_DEADLINE : keys.firstDeadlineMillis();
    }

    /**
     * Begins with a linearizable read, and completes when the state is replaced. Fails if that read does. The subscriber must ask for
     * everything, and must not block.
     */
    Flux<News> follow(Span span, @Nullable StreamId last) {
        ByteString topic = ByteString.copyFrom(span.commonPrefix());
        return Flux.<News>create(
                        sink -> {
                            Disposable.Composite subscription = Disposables.composite();
                            sink.onDispose(subscription);
                            // The read and the subscription are one step of the apply thread, so no change falls
                            // between them.
                            subscription.add(group.read(Consistency.LINEARIZABLE, state -> {
                                        attach(state);
                                        sink.next(start(topic, last));
                                        topicLengths.set(topic.size());
                                        Runnable leave = topics.add(topic, sink);
                                        if (!subscription.add(leave::run)) {
                                            leave.run();
                                        }
                                        return true;
                                    })
                                    .subscribe(done -> {}, sink::error));
                        },
                        FluxSink.OverflowStrategy.ERROR)
                .takeWhile(news -> !(news instanceof Replaced));
    }

    private News start(ByteString topic, @Nullable StreamId last) {
        RowSnapshot rows = latest;
        if (last == null
                || last.epoch() == 0
                || last.epoch() != rows.epoch()
                || last.revision() < removalsKnownAfter
                || last.revision() > rows.revision()) {
            return new Whole(rows);
        }
        return new Resumed(
                rows,
                last.revision(),
                removals.reversed().stream()
                        .takeWhile(removal -> removal.revision() > last.revision())
                        .map(Change::key)
                        .filter(key -> key.startsWith(topic))
                        .distinct()
                        .toList());
    }

    @Override
    public void rowsChanged(RowUpdate update) {
        RowSnapshot rows = update.after();
        long outdatedBytes = Math.max(0, latest.tree().bytes() - rows.tree().bytes());
        setLatest(rows);
        committer.accept(update);
        Map<ByteString, List<Change>> byTopic = new LinkedHashMap<>();
        for (Change change : update.changes()) {
            outdatedBytes += change.weight();
            if (Keyspace.ROWS.has(change.key())) {
                remember(change);
                addToTopics(change, byTopic);
            }
        }
        budget.rowsChanged(
                rows, outdatedBytes); // first, so that no entry by itself drops the readers that are up to date
        byTopic.forEach((topic, changes) -> topics.tell(topic, new Changed(rows, changes)));
    }

    private void setLatest(RowSnapshot rows) {
        latest = rows;
        RowSnapshot before = known;
        if (rows.revision() >= (before == null ? 1 : before.revision())) {
            known = rows;
        } else if (before != null && isConfirming.compareAndSet(false, true)) {
            confirmOlderRows();
        }
        heads.forEach(watch -> watch.check(rows));
    }

    /** After a restore, the older rows are the right ones. */
    private void confirmOlderRows() {
        Mono.defer(() -> group.read(Consistency.LINEARIZABLE, _ -> {
                    known = latest;
                    isConfirming.set(false);
                    return true;
                }))
                .subscribeOn(workers.signals())
                .retryWhen(workers.retry())
                .takeUntilOther(group.ended())
                .subscribe(_ -> {}, _ -> isConfirming.set(false));
    }

    private void remember(Change change) {
        if (change.isDelete()) {
            removals.add(change);
            if (removals.size() > MAX_REMOVALS) {
                removalsKnownAfter = removals.remove().revision();
            }
        }
    }

    private void addToTopics(Change change, Map<ByteString, List<Change>> byTopic) {
        int length = topicLengths.previousSetBit(change.key().size());
        for (; length >= 0; length = topicLengths.previousSetBit(length - 1)) {
            ByteString topic = change.key().substring(0, length);
            if (topics.isFollowed(topic)) {
                byTopic.computeIfAbsent(topic, first -> new ArrayList<>()).add(change);
            }
        }
    }

    @Override
    public void replaced(CoordinationState state) {
        replica = state.rows().keys();
        rowsReplaced(state.rows().snapshot());
    }

    @Override
    public void rowsReplaced(RowSnapshot rows) {
        long outdatedBytes = latest.tree().bytes();
        setLatest(rows);
        budget.rowsChanged(rows, outdatedBytes);
        removals.clear();
        removalsKnownAfter = rows.revision();
        topics.followed().forEach(topic -> topics.tell(topic, new Replaced(rows)));
    }
}
