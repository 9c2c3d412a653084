package io.reactorraft.coordination.internal.table;

import com.google.protobuf.ByteString;
import io.reactorraft.Consistency;
import io.reactorraft.coordination.internal.replica.Group;
import io.reactorraft.coordination.internal.replica.Topics;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.state.RowUpdate;
import io.reactorraft.coordination.internal.state.StateListener;
import io.reactorraft.coordination.internal.store.Change;
import io.reactorraft.coordination.internal.store.KeyTable;
import io.reactorraft.coordination.internal.store.SortedTree;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;

/**
 * Tells each subscriber what this replica applies to its range. A change costs nothing for the subscribers of other ranges. Signals on the
 * apply thread.
 */
final class RowFeeds implements StateListener {

    /** A stream resumes only while this many removals cover its gap. Rows that were put show that by their revisions. */
    static final int MAX_REMOVALS = 10_000;

    private final Group group;
    private final Consumer<RowUpdate> committer;
    private final Topics<ByteString, News> topics = new Topics<>();
    private final BitSet topicLengths = new BitSet();
    private final Deque<Change> removals = new ArrayDeque<>();
    private long removalsKnownAfter;
    private volatile @Nullable KeyTable replica;
    private volatile RowSnapshot latest = new RowSnapshot(SortedTree.empty(), 0, 0);

    /** What a subscriber hears. The rows are those after the news. */
    sealed interface News {
        RowSnapshot rows();
    }

    /** The way to these rows is not known. */
    record Whole(RowSnapshot rows) implements News {}

    /** The subscriber has the rows of this revision, and these were removed since. */
    record Resumed(RowSnapshot rows, long revision, List<ByteString> removed) implements News {}

    /** The changes of one entry. Some may lie outside the subscriber's range. */
    record Changed(RowSnapshot rows, List<Change> changes) implements News {}

    /** The replica has another state, which may be older than what subscribers have seen, or empty. It reaches no subscriber. */
    private record Replaced(RowSnapshot rows) implements News {}

    RowFeeds(Group group, Consumer<RowUpdate> committer) {
        this.group = group;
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

    /** Any thread. */
    long firstDeadlineMillis() {
        KeyTable keys = replica;
        return keys == null ? KeyTable.NO_DEADLINE : keys.firstDeadlineMillis();
    }

    /**
     * Begins with a linearizable read, and again after each replacement of the state. Fails if such a read does. The subscriber must ask
     * for everything, and must not block.
     */
    Flux<News> follow(Span span, @Nullable StreamId last) {
        return untilReplaced(span, last).concatWith(untilReplaced(span, null).repeat());
    }

    private Flux<News> untilReplaced(Span span, @Nullable StreamId last) {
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
                        .toList());
    }

    @Override
    public void rowsChanged(RowUpdate update) {
        latest = update.after();
        committer.accept(update);
        Map<ByteString, List<Change>> byTopic = new LinkedHashMap<>();
        for (Change change : update.changes()) {
            if (Keyspace.ROWS.has(change.key())) {
                remember(change);
                addToTopics(change, byTopic);
            }
        }
        byTopic.forEach((topic, changes) -> topics.tell(topic, new Changed(update.after(), changes)));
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
        latest = rows;
        removals.clear();
        removalsKnownAfter = rows.revision();
        topics.followed().forEach(topic -> topics.tell(topic, new Replaced(rows)));
    }
}
