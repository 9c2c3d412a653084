package io.reactorraft.coordination.internal.table;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.commit.Attempt;
import io.reactorraft.coordination.internal.commit.Committer;
import io.reactorraft.coordination.internal.commit.Quota;
import io.reactorraft.coordination.internal.rows.Keyspace;
import io.reactorraft.coordination.internal.rows.RowSource;
import io.reactorraft.coordination.internal.rows.Span;
import io.reactorraft.coordination.internal.rows.Stored;
import io.reactorraft.coordination.internal.rows.StreamId;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.StoreView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Runs the due timers of one class. It has a {@link Committer} of its own, so neither many timers nor slow ones hold up a request or another
 * class. The transaction that runs a timer deletes it, so a second instance that runs it too meets a conflict. Thread-safe.
 */
final class TimerQueue {

    /** So many due timers are under way. */
    static final int MAX_AT_ONCE = 256;

    private static final Logger LOG = LoggerFactory.getLogger(TimerQueue.class);

    /** After this time, further timers begin beside the slow ones. */
    private static final Duration MAX_ROUND = Duration.ofMillis(250);

    private final Duties duties;
    private final TableAccess access;
    private final String name;
    private final Methods.@Nullable Bound<BiConsumer<Object, Attempt>> bound;
    private final Span all;
    private final Committer committer;
    private final Set<String> underWay = ConcurrentHashMap.newKeySet();
    private final Set<String> running = ConcurrentHashMap.newKeySet();

    /** The timers that were found to wait for a later release, so that each is decoded once. */
    private final Set<StreamId> passedOver = ConcurrentHashMap.newKeySet();

    private volatile long pausesCheckedMillis;

    /** An exception of the group that the method has thrown, which is no outage of this transaction. */
    private static final class MethodFailed extends RuntimeException {
        private static final long serialVersionUID = 1;

        MethodFailed(RaftException cause) {
            super(cause);
        }
    }

    /** @param bound null if the class is retired */
    TimerQueue(Duties duties, String name, Methods.@Nullable Bound<BiConsumer<Object, Attempt>> bound) {
        this.duties = duties;
        this.access = duties.access();
        this.name = name;
        this.bound = bound;
        this.all = Span.under(Keyspace.TIMERS.key(name));
        this.committer = access.newWriter("/" + name);
    }

    void start() {
        duties.start("timers." + name, rows -> endPausesOfWrongClock(rows).then(runDue(rows)));
    }

    private Mono<Duties.Next> runDue(RowSource rows) {
        SortedTree tree = rows.snapshot().tree();
        Span due = Timers.due(name, rows.now());
        List<StoreView.Entry> own = new ArrayList<>();
        boolean isAnyPassedOver = false;
        Iterator<StoreView.Entry> timers = due.in(tree).ascending().iterator();
        while (own.size() + underWay.size() < MAX_AT_ONCE && timers.hasNext()) {
            StoreView.Entry timer = timers.next();
            if (isForLaterRelease(rows.snapshot(), timer)) {
                isAnyPassedOver = true;
            } else if (!underWay.contains(Timers.idOf(name, timer))) {
                own.add(timer);
            }
        }
        if (!isAnyPassedOver && !timers.hasNext()) {
            passedOver.clear();
        }
        if (isAnyPassedOver && !timers.hasNext()) {
            return runAll(own).thenReturn(Duties.Next.ON_ANOTHER_INSTANCE);
        }
        if (!own.isEmpty()) {
            return runAll(own).thenReturn(Duties.Next.ON_THIS_INSTANCE);
        }
        StoreView.Entry head = all.firstIn(tree);
        StoreView.Entry next = all.from(due.until()).firstIn(tree);
        return head == null
                ? duties.await(all, null)
                : duties.await(
                        all,
                        head,
                        next == null
                                ? Long.MAX_VALUE
                                : Timers.dueMillisOf(name, next) - rows.now().toEpochMilli());
    }

    /** Without its unknown properties, the timer would do something else than it was set for. */
    private boolean isForLaterRelease(RowSnapshot rows, StoreView.Entry timer) {
        StreamId version = new StreamId(rows.epoch(), timer.value().revision());
        return passedOver.contains(version)
                || (bound != null && bound.type().hasUnknown(rows, timer.value().value()) && passedOver.add(version));
    }

    private Mono<Void> runAll(List<StoreView.Entry> timers) {
        AtomicBoolean isLogged = new AtomicBoolean();
        return Flux.fromIterable(timers)
                .flatMapDelayError(timer -> run(timer, isLogged), MAX_AT_ONCE, 1)
                .then()
                .takeUntilOther(access.host().workEnds())
                .cache() // slow timers go on after the round
                .take(MAX_ROUND, access.workers().signals());
    }

    private Mono<Void> run(StoreView.Entry timer, AtomicBoolean isLogged) {
        byte[] key = timer.key().toByteArray();
        String id = Timers.idOf(name, timer);
        underWay.add(id);
        return access.<Void>transact(committer, Quota.Reserve.TIMER, attempt -> {
                    runIfDue(attempt, key, id);
                    return null;
                })
                .onErrorResume(TimerQueue::isOfTimer, failure -> {
                    Throwable error =
                            failure instanceof MethodFailed ? Objects.requireNonNull(failure.getCause()) : failure;
                    if (isLogged.compareAndSet(false, true)) {
                        LOG.warn("A timer of the class {} has failed, and is tried again", name, error);
                    }
                    return access.transact(attempt -> {
                        Timers.postpone(attempt, key, id, error);
                        return null;
                    });
                })
                .doOnTerminate(() -> underWay.remove(id));
    }

    /** Since the timer was listed, the group's time may have stepped back, and a later release may have set it again. */
    private void runIfDue(Attempt attempt, byte[] key, String id) {
        if (!Timers.due(name, attempt.now()).has(key)
                || (bound != null && bound.type().hasUnknown(attempt.snapshot(), attempt.get(key)))) {
            return;
        }
        ByteString payload = Timers.take(attempt, key, id);
        if (payload == null || bound == null) {
            return;
        }
        // A method that loops would otherwise take one more thread at each attempt, until no timer of its class could
        // run.
        if (!running.add(id)) {
            throw new IllegalStateException("the method has not returned from its earlier attempt");
        }
        try {
            bound.method().accept(bound.type().decode(attempt.snapshot(), payload), attempt);
        } catch (RaftException thrown) {
            throw new MethodFailed(thrown);
        } finally {
            running.remove(id);
        }
    }

    /** An outage of the group is no failure of a timer. */
    private static boolean isOfTimer(Throwable error) {
        return error instanceof RaftException.Rejected || !(error instanceof RaftException) || Quota.isRefusal(error);
    }

    /** The pause of a failing timer is its due time. So while timers fail, those that are far ahead are looked at once a minute. */
    private Mono<Void> endPausesOfWrongClock(RowSource rows) {
        long now = rows.now().toEpochMilli();
        if (Math.abs(now - pausesCheckedMillis) < Stored.MAX_PAUSE.toMillis()
                || rows.count(Keyspace.FAILING_TIMERS.all()) == 0) {
            return Mono.empty();
        }
        List<StoreView.Entry> paused = all.in(rows.snapshot().tree())
                .descending()
                .takeWhile(timer -> Stored.isOfWrongClock(Timers.dueMillisOf(name, timer), rows.now()))
                .filter(timer -> Stream.ofNullable(Timers.find(rows, Timers.idOf(name, timer)))
                        .anyMatch(found -> found.getFailures() > 0))
                .toList();
        return Flux.fromIterable(paused)
                .flatMap(
                        timer -> access.<Void>transact(attempt -> {
                            Timers.endPause(attempt, timer.key().toByteArray(), Timers.idOf(name, timer));
                            return null;
                        }),
                        MAX_AT_ONCE)
                .then(Mono.fromRunnable(() -> pausesCheckedMillis = now));
    }
}
