package io.reactorraft.coordination.internal.table;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.replica.TableLog;
import io.reactorraft.coordination.internal.state.RowUpdate;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.TableResult;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Runs the functions of this process, and commits them. One round is under way at a time: it takes a snapshot, runs the waiting functions
 * on it, proposes them as one {@link Batch}, and tells their callers or queues them again. So the functions of one process do not conflict
 * with each other, and load makes batches larger instead of more.
 *
 * <p>A round whose function is slow is set aside, and the next round begins without that function.
 *
 * <p><b>Threads.</b> Any. The monitor is never held while a function or a caller runs.
 */
final class Committer {

    static final int MAX_WAITING = 10_000;

    /** After this time a round takes no further function, and a function that still runs is set aside. */
    static final Duration SLOW = Duration.ofMillis(100);

    /** Each function that is set aside keeps a thread. At this limit, no function begins until one of them has returned. */
    static final int MAX_SET_ASIDE = 16;

    private static final Logger LOG = LoggerFactory.getLogger(Committer.class);
    private static final Duration TICK = Duration.ofMillis(20);

    /** A loser keeps its turn for so many round trips, within these bounds. */
    private static final int TURN_TRIPS = 10;

    private static final Duration MIN_TURN = Duration.ofMillis(50);
    private static final Duration MAX_TURN = Duration.ofSeconds(1);

    private final TableLog log;
    private final Workers workers;
    private final Scheduler functions;
    private final long quotaBytes;
    private final boolean onlyReads;
    private final Deque<Call<?>> waiting = new ArrayDeque<>();
    private final List<Outcome<?>> awaitingTurn = new ArrayList<>();
    private final List<Round> setAside = new ArrayList<>();
    private final Turns turns = new Turns();
    private @Nullable Round current;
    private long rounds;
    private long conflicts;
    private long tripNanos;
    private boolean isTicking;
    private boolean pausesUntilTick;

    private static final class Round {
        private final long number;
        private final String proposer;
        private final List<Outcome<?>> certain = new ArrayList<>();
        private @Nullable Batch batch;
        private @Nullable Call<?> running;
        private @Nullable Thread thread;
        private boolean isStuck;
        private long beganNanos;
        private long runsSinceNanos;

        Round(long number, String proposer) {
            this.number = number;
            this.proposer = proposer;
        }
    }

    /** @param onlyReads each round begins with a linearizable read, so that its functions need no confirmation */
    Committer(TableLog log, Workers workers, Scheduler functions, long quotaBytes, boolean onlyReads) {
        this.log = log;
        this.workers = workers;
        this.functions = functions;
        this.quotaBytes = quotaBytes;
        this.onlyReads = onlyReads;
    }

    <R> Mono<R> submit(Function<Attempt, ? extends @Nullable R> function) {
        return Mono.create(sink -> {
            Call<R> call = new Call<>(function, sink, now());
            String refusal = enqueue(call);
            if (refusal == null) {
                beginRound();
            } else {
                call.fail(overloaded(refusal));
            }
        });
    }

    /** Returns why the call is refused, or null. */
    private synchronized @Nullable String enqueue(Call<?> call) {
        if (waiting.size() + awaitingTurn.size() >= MAX_WAITING) {
            return MAX_WAITING + " transactions wait in this process";
        }
        if (setAside.size() == MAX_SET_ASIDE && setAside.stream().allMatch(round -> round.isStuck)) {
            return MAX_SET_ASIDE + " functions of transactions have not returned in this process: see its log";
        }
        if (onlyReads) {
            call.currentAfterRound = rounds;
        }
        waiting.add(call);
        return null;
    }

    synchronized long conflicts() {
        return conflicts;
    }

    /** On the apply thread, for the batches of all instances. */
    void applied(RowUpdate update) {
        boolean hasTurn;
        synchronized (this) {
            long now = now();
            turns.expire(now);
            long turnNanos = Math.clamp(TURN_TRIPS * tripNanos, MIN_TURN.toNanos(), MAX_TURN.toNanos());
            hasTurn = turns.applied(update, now + turnNanos) && releaseTurns() && current == null;
        }
        if (hasTurn) {
            workers.signals().schedule(this::beginRound);
        }
    }

    private boolean releaseTurns() {
        String proposer = log.group().id();
        return awaitingTurn
                .reversed()
                .removeIf(outcome ->
                        !turns.mustWait(proposer, outcome.transaction()) && waiting.offerFirst(outcome.call()));
    }

    private void beginRound() {
        Round round;
        boolean needsTick;
        synchronized (this) {
            if (current != null || waiting.isEmpty() || pausesUntilTick || setAside.size() == MAX_SET_ASIDE) {
                return;
            }
            round = new Round(++rounds, log.group().id());
            current = round;
            needsTick = !isTicking;
            isTicking = true;
        }
        if (needsTick) {
            scheduleTick();
        }
        Mono<TableResult> work = (onlyReads ? log.linearizable() : log.local())
                .zipWhen(rows -> log.group().time(), (rows, time) -> new Batch(rows, time, now()))
                .doOnError(this::failWaiting)
                .onErrorComplete()
                .publishOn(functions)
                .flatMap(batch -> commit(round, runFunctions(round, batch)));
        finish(round, work);
    }

    private void finish(Round round, Mono<TableResult> work) {
        work.doFinally(signal -> endRound(round))
                .subscribe(nothing -> {}, bug -> LOG.error("A round of transactions has failed", bug));
    }

    @SuppressWarnings("ReferenceEquality")
    private void endRound(Round round) {
        synchronized (this) {
            current = current == round ? null : current;
            setAside.remove(round);
        }
        beginRound();
    }

    /** There are no rows to run on. Only a missing leader is worth the wait. */
    private void failWaiting(Throwable error) {
        List<Call<?>> failed = new ArrayList<>();
        synchronized (this) {
            if (error instanceof RaftException.NotLeader leaderless) {
                waiting.forEach(call -> call.obstacle = leaderless);
                pausesUntilTick = true;
            } else {
                failed.addAll(waiting);
                waiting.clear();
            }
        }
        failed.forEach(call -> call.fail(error));
    }

    /** Returns what is left to commit. */
    private Batch runFunctions(Round round, Batch batch) {
        synchronized (this) {
            round.batch = batch;
            round.thread = Thread.currentThread();
            round.beganNanos = now();
        }
        Call<?> call = take(round);
        while (call != null) {
            call = place(round, call.run(batch)) ? take(round) : null;
        }
        synchronized (this) {
            tellCertain(round);
            return Objects.requireNonNull(round.batch);
        }
    }

    private synchronized @Nullable Call<?> take(Round round) {
        while (!waiting.isEmpty() && waiting.getFirst().isOver()) {
            waiting.removeFirst();
        }
        long now = now();
        if (waiting.isEmpty()
                || now - round.beganNanos >= SLOW.toNanos()
                || (onlyReads && waiting.getFirst().currentAfterRound >= round.number)) {
            return null;
        }
        round.running = waiting.removeFirst();
        round.runsSinceNanos = now;
        return round.running;
    }

    /** Decides what becomes of a function that has returned. Returns whether the round may take another. */
    private synchronized boolean place(Round round, Outcome<?> outcome) {
        round.running = null;
        Thread.interrupted(); // it was meant for that function alone
        Call<?> call = outcome.call();
        boolean isSetAside = setAside.contains(round);
        if (call.isOver() || round.isStuck) {
            return !isSetAside;
        }
        if (isSetAside && outcome.sawPendingWrites()) {
            waiting.addFirst(call); // its batch has left without it
        } else if (!outcome.writes() && !outcome.sawPendingWrites() && call.currentAfterRound < round.number) {
            round.certain.add(outcome);
        } else if (turns.mustWait(round.proposer, outcome.transaction())) {
            awaitingTurn.add(outcome);
        } else if (!Objects.requireNonNull(round.batch).add(outcome)) {
            waiting.addFirst(call);
            return false;
        }
        return !isSetAside;
    }

    /** Callers do not run on the thread of the functions, where they would delay the round. */
    private void tellCertain(Round round) {
        if (!round.certain.isEmpty()) {
            List<Outcome<?>> certain = List.copyOf(round.certain);
            round.certain.clear();
            workers.signals().schedule(() -> certain.forEach(Outcome::tellCaller));
        }
    }

    private Mono<TableResult> commit(Round round, Batch batch) {
        if (batch.outcomes().isEmpty()) {
            return Mono.empty();
        }
        long sentNanos = now();
        return Mono.defer(() -> batch.hasWrites()
                        ? log.commit(batch.toProposal(round.proposer, quotaBytes))
                        : log.confirmation().map(batch::confirmIn))
                .doOnError(error -> failed(batch, error))
                .onErrorComplete()
                .doOnNext(result -> judged(batch, result, now() - sentNanos));
    }

    private void judged(Batch batch, TableResult result, long tookNanos) {
        List<Call<?>> again = new ArrayList<>();
        for (int i = 0; i < result.getVerdictsCount(); i++) {
            Outcome<?> outcome = batch.outcomes().get(i);
            switch (result.getVerdicts(i)) {
                case COMMITTED -> outcome.tellCaller();
                case CONFLICT -> again.add(outcome.call());
                default ->
                    outcome.call()
                            .fail(new RaftException.Rejected("the tables are full: their quota is " + quotaBytes
                                    + " bytes, for all rows, idempotency keys, timers and events"));
            }
        }
        synchronized (this) {
            tripNanos = tookNanos;
            conflicts += again.size();
            for (Call<?> call : again) {
                call.currentAfterRound = Math.min(call.currentAfterRound, rounds);
                call.obstacle = null;
            }
        }
        requeue(again);
    }

    /** A transaction without writes has no effect, whatever became of the writes beside it. */
    private void failed(Batch batch, Throwable error) {
        List<Call<?>> again = new ArrayList<>();
        for (Outcome<?> outcome : batch.outcomes()) {
            if (error instanceof RaftException.NotLeader || (batch.hasWrites() && !outcome.writes())) {
                again.add(outcome.call());
            } else {
                outcome.call().fail(error);
            }
        }
        if (error instanceof RaftException.NotLeader leaderless) {
            synchronized (this) {
                again.forEach(call -> call.obstacle = leaderless);
                waiting.forEach(call -> call.obstacle = leaderless);
                pausesUntilTick = true;
            }
        }
        requeue(again);
    }

    private void requeue(List<Call<?>> calls) {
        List<Call<?>> late = new ArrayList<>();
        synchronized (this) {
            long now = now();
            calls.reversed().forEach(call -> {
                if (call.isLate(now)) {
                    late.add(call);
                } else {
                    waiting.addFirst(call);
                }
            });
        }
        late.forEach(Committer::failLate);
    }

    private static void failLate(Call<?> call) {
        call.fail(Objects.requireNonNullElseGet(
                call.obstacle,
                () -> overloaded("the transaction was not committed within " + TableLog.TIMEOUT.toSeconds()
                        + " s, because of conflicts, slow functions or a slow group")));
    }

    private void scheduleTick() {
        workers.signals().schedule(this::tick, TICK.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** One timer serves all deadlines, and runs only while there are calls. */
    private void tick() {
        List<Runnable> unlocked = new ArrayList<>();
        boolean continues;
        synchronized (this) {
            long now = now();
            pausesUntilTick = false;
            turns.expire(now);
            releaseTurns();
            awaitingTurn.removeIf(outcome -> outcome.call().isLate(now) && waiting.add(outcome.call()));
            waiting.removeIf(call -> call.isOver() || (call.isLate(now) && unlocked.add(() -> failLate(call))));
            setAsideIfSlow(now, unlocked);
            setAside.forEach(round -> interruptIfLate(round, now, unlocked));
            continues = current != null || !waiting.isEmpty() || !awaitingTurn.isEmpty() || !setAside.isEmpty();
            isTicking = continues;
        }
        if (continues) {
            scheduleTick();
        }
        beginRound();
        unlocked.forEach(Runnable::run);
    }

    /** The functions that ran before the slow one are committed without it, as a round of their own. */
    private void setAsideIfSlow(long now, List<Runnable> unlocked) {
        Round round = current;
        if (round != null && round.running != null && now - round.runsSinceNanos >= SLOW.toNanos()) {
            Batch batch = Objects.requireNonNull(round.batch);

            round.batch = batch.emptied();
            tellCertain(round);
            setAside.add(round);
            Round rest = new Round(round.number, round.proposer);
            current = rest;
            unlocked.add(() -> finish(rest, commit(rest, batch)));
        }
    }

    private void interruptIfLate(Round round, long now, List<Runnable> unlocked) {
        Call<?> call = round.running;
        if (call != null && !round.isStuck && call.isLate(now)) {
            Thread thread = Objects.requireNonNull(round.thread);
            IllegalStateException stuck = new IllegalStateException(
                    "The function of a transaction has not returned in"
                            + " time, and is interrupted. Nothing was written. Unless the process was paused, the function blocks or loops");
            stuck.setStackTrace(thread.getStackTrace());
            round.isStuck = true;
            thread.interrupt();
            unlocked.add(() -> {
                LOG.warn("{} gives up a transaction", round.proposer, stuck);
                call.fail(stuck);
            });
        }
    }

    private long now() {
        return workers.nanoTime().getAsLong();
    }

    private static RaftException overloaded(String why) {
        return new RaftException.Overloaded(why, Duration.ofSeconds(1));
    }
}
