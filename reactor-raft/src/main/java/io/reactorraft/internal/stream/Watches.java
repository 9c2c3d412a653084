package io.reactorraft.internal.stream;

import io.reactorraft.RaftException;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.stream.GapException;
import io.reactorraft.stream.Position;
import io.reactorraft.stream.Positioned;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;

/**
 * The open watches of a node. Each begins with a linearizable read of its own. After that, all share <em>rounds</em>: when more entries
 * are applied, a few local reads run the queries of all watchers. A pause follows each round, and grows with the work of that round. So an
 * idle group's watcher is told at once, and a crowd of watchers skips values rather than slow the writes down. An expensive
 * watcher rests by itself, so that it does not lengthen the pause of the others.
 *
 * <p><b>Threads.</b> Any thread subscribes, requests and wakes. The rest runs on the signal thread.
 */
final class Watches {
    /** Watches that a node has open at once. */
    static final int MAX_OPEN = 65_536;

    /** Queries that one read runs, and so the most that a write or another signal waits for. */
    static final int MAX_PER_READ = 256;

    /** A read runs no further query after this time, so that slow queries let the writes in between. */
    static final Duration MAX_READ_TIME = Duration.ofMillis(10);

    static final Duration MIN_PAUSE = Duration.ofMillis(2);
    static final Duration MAX_PAUSE = Duration.ofSeconds(1);

    /** The pause is this many times as long as the queries and the subscribers took. */
    private static final int PAUSE_PER_WORK = 19;

    /** A watcher that usually takes longer rests by itself. The node's next tick ends the rest, unless a round comes before. */
    private static final long MAX_SHARED_WORK_NANOS = 1_000_000;

    /** Stands for the work that a value causes on other threads. Encoding it and writing it to a socket takes some tens of microseconds. */
    private static final long PAUSE_PER_VALUE_NANOS = 250_000;

    private static final long PAUSE_PER_WATCHER_NANOS = 500;

    private final NodeContext node;
    private final Positions positions;
    private final FollowStream updates;
    private final LongSupplier appliedIndex;
    private final Supplier<@Nullable RaftException> refusal;
    private final AtomicBoolean wakeWaits = new AtomicBoolean();
    private final AtomicBoolean admissionWaits = new AtomicBoolean();

    /** The watches that the signal thread has yet to see. That thread may be blocked, so a cancelled one leaves by itself. Guarded by itself. */
    private final Set<Watcher<?>> arriving = new LinkedHashSet<>();

    private final Set<Watcher<?>> beginning = new LinkedHashSet<>();
    private final Set<Watcher<?>> begun = new LinkedHashSet<>();
    private final AtomicInteger count = new AtomicInteger();
    private boolean hasCaughtUp;
    private volatile boolean isRoundOrPause;
    private volatile boolean hasResting;
    private long searchedAt;

    /** When the pauses for all work so far are over. */
    private long restedAtNanos;

    /** No watcher has seen a later state, so no read may show an earlier one. Null: only a linearizable read can tell. */
    private @Nullable Position latest;

    /** {@code refusal} tells why the node's state may not be shown, or null. */
    Watches(
            NodeContext node,
            Positions positions,
            LongSupplier appliedIndex,
            Supplier<@Nullable RaftException> refusal) {
        this.node = node;
        this.positions = positions;
        this.updates = new FollowStream(node.threads().timers());
        this.appliedIndex = appliedIndex;
        this.refusal = refusal;
        this.restedAtNanos = node.nanoTime() - MAX_PAUSE.toNanos();
    }

    int count() {
        return count.get();
    }

    /** Whether a watcher waits for a tick to end its rest. */
    boolean hasResting() {
        return hasResting && count() > 0;
    }

    <T> Flux<T> watch(Supplier<? extends @Nullable T> query) {
        return Flux.create(sink -> arrive(new Watcher<>(query, sink), sink), FluxSink.OverflowStrategy.ERROR);
    }

    private void arrive(Watcher<?> watcher, FluxSink<?> sink) {
        if (count.incrementAndGet() > MAX_OPEN) {
            count.decrementAndGet();
            watcher.fail(tooMany());
            return;
        }
        synchronized (arriving) {
            arriving.add(watcher);
        }
        sink.onRequest(demand -> wake()).onDispose(() -> leave(watcher));
        if (admissionWaits.compareAndSet(false, true)) {
            node.signals().post(this::admit);
        }
    }

    private void leave(Watcher<?> watcher) {
        watcher.firstRead().dispose();
        boolean wasArriving;
        synchronized (arriving) {
            wasArriving = arriving.remove(watcher);
        }
        if (wasArriving) {
            count.decrementAndGet();
        } else {
            node.signals().post(() -> close(watcher));
        }
    }

    private void admit() {
        admissionWaits.set(false);
        List<Watcher<?>> arrived;
        synchronized (arriving) {
            arrived = List.copyOf(arriving);
            arriving.clear();
        }
        beginning.addAll(arrived);
        RaftException refused = refusal.get();
        if (refused != null) {
            arrived.forEach(watcher -> fail(watcher, refused));
        } else if (hasCaughtUp) {
            arrived.forEach(this::readFirst);
        }
    }

    /** The node has caught up with a leader for the first time. Signal thread. */
    void caughtUp() {
        hasCaughtUp = true;
        List.copyOf(beginning).forEach(this::readFirst);
    }

    private void readFirst(Watcher<?> watcher) {
        watcher.firstRead()
                .update(updates.untilAnswered(positions.read(() -> query(List.of(watcher))))
                        .subscribe(
                                first -> begin(watcher, first),
                                failure -> node.signals().post(() -> fail(watcher, failure))));
    }

    private RaftException tooMany() {
        return new RaftException.Overloaded(
                MAX_OPEN + " watches are open on this node: cancel some, or ask another member",
                node.config().electionTimeout());
    }

    private void begin(Watcher<?> watcher, Positioned<List<Watcher<?>.Answer>> first) {
        if (beginning.remove(watcher)) {
            begun.add(watcher);
            tell(first);
            wake();
        }
    }

    private void close(Watcher<?> watcher) {
        if (beginning.remove(watcher) || begun.remove(watcher)) {
            count.decrementAndGet();
        }
    }

    /** More is applied, a subscriber asks for more, or the node may refuse reads. The end of a pause looks by itself. */
    void wake() {
        if (count() > 0 && !isRoundOrPause && wakeWaits.compareAndSet(false, true)) {
            node.signals().post(() -> {
                wakeWaits.set(false);
                if (!isRoundOrPause) {
                    beginRound();
                }
            });
        }
    }

    private void beginRound() {
        RaftException refused = refusal.get();
        if (refused != null) {
            failAll(refused);
            return;
        }
        long applied = appliedIndex.getAsLong();
        long now = node.nanoTime();
        List<Watcher<?>> due =
                begun.stream().filter(watcher -> watcher.isDue(applied, now)).toList();
        hasResting = begun.stream().anyMatch(watcher -> watcher.isBehind(applied) && !watcher.isDue(applied, now));
        if (!due.isEmpty() || applied != searchedAt) { // the search is work, too, if a crowd has no demand
            isRoundOrPause = true;
            searchedAt = applied;
            continueRound(due, 0, begun.size() * PAUSE_PER_WATCHER_NANOS);
        }
    }

    private void continueRound(List<Watcher<?>> due, int from, long pauseNanos) {
        if (from >= due.size()) {
            pause(afterCredit(pauseNanos));
            return;
        }
        List<Watcher<?>> some = due.subList(from, Math.min(due.size(), from + MAX_PER_READ));
        Position atLeast = latest;
        (atLeast == null ? positions.read(() -> query(some)) : positions.read(atLeast, () -> query(some)))
                .subscribe(
                        answers -> continueRound(due, from + answers.value().size(), pauseNanos + tell(answers)),
                        failure -> node.signals().post(() -> endRound(failure)));
    }

    /** Answers the first of these watchers, and as many more as there is time for. Apply thread. */
    private List<Watcher<?>.Answer> query(List<Watcher<?>> watchers) {
        List<Watcher<?>.Answer> answers = new ArrayList<>(watchers.size());
        long spentNanos = 0;
        for (int i = 0; i < watchers.size() && spentNanos < MAX_READ_TIME.toNanos(); i++) {
            Watcher<?>.Answer answer = watchers.get(i).query(node.threads().nanoTime());
            answers.add(answer);
            spentNanos += answer.queryNanos();
        }
        return answers;
    }

    /** Returns the pause that this work calls for, in nanoseconds. */
    private long tell(Positioned<List<Watcher<?>.Answer>> answers) {
        advanceTo(answers.position());
        long pause = 0;
        long now = node.nanoTime();
        for (Watcher<?>.Answer answer : answers.value()) {
            long began = now;
            pause += tell(answer, answers.position().index()) ? PAUSE_PER_VALUE_NANOS : 0;
            now = node.nanoTime();
            long work = answer.watcher().usualWork(answer.queryNanos() + now - began);
            long rest = work > MAX_SHARED_WORK_NANOS ? Math.min(MAX_PAUSE.toNanos(), work * PAUSE_PER_WORK) : 0;
            answer.watcher().rest(now, rest);
            pause += Math.min(work, MAX_SHARED_WORK_NANOS) * PAUSE_PER_WORK;
        }
        return pause;
    }

    /** A subscriber that throws must not silence the other watchers. */
    private boolean tell(Watcher<?>.Answer answer, long index) {
        try {
            return answer.tell(index);
        } catch (RuntimeException ofSubscriber) {
            fail(answer.watcher(), ofSubscriber);
        } catch (Error ofSubscriber) {
            fail(answer.watcher(), ofSubscriber);
            node.signals().report(ofSubscriber);
        }
        return false;
    }

    private void advanceTo(Position read) {
        Position before = latest;
        if (before == null || !before.history().equals(read.history())) {
            begun.forEach(Watcher::forgetIndex);
            latest = read;
        } else if (read.index() > before.index()) {
            latest = read;
        }
    }

    private void endRound(Throwable failure) {
        if (failure instanceof GapException) {
            latest = null;
        } else if (!RaftException.retryable(failure)) {
            failAll(failure);
        }
        pause(node.config().heartbeatInterval().toNanos());
    }

    /** Idle time of up to one longest pause counts toward later pauses, so that a few writes in a row are all seen at once. */
    private long afterCredit(long pauseNanos) {
        long now = node.nanoTime();
        long most = MAX_PAUSE.toNanos();
        long left = Math.min(most, Math.max(-most, restedAtNanos - now) + pauseNanos);
        restedAtNanos = now + left;
        return Math.max(MIN_PAUSE.toNanos(), left);
    }

    private void pause(long nanos) {
        Runnable end = () -> node.signals().post(() -> {
            isRoundOrPause = false;
            beginRound();
        });
        if (node.lifecycle().refusal() == null) {
            node.threads().timers().schedule(end, nanos, TimeUnit.NANOSECONDS);
        } else {
            end.run();
        }
    }

    /** Ends all watches. */
    void failAll(Throwable why) {
        List<Watcher<?>> all = new ArrayList<>(beginning);
        all.addAll(begun);
        all.forEach(watcher -> fail(watcher, why));
    }

    private void fail(Watcher<?> watcher, Throwable why) {
        close(watcher);
        try {
            watcher.fail(why);
        } catch (Throwable ofSubscriber) {
            node.signals().report(ofSubscriber);
        }
    }
}
