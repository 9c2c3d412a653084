package io.reactorraft.coordination.internal.commit;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.replica.TableLog;
import io.reactorraft.coordination.internal.rows.RowSource;
import io.reactorraft.coordination.internal.threads.SerialExecutor;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.TableResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Runs functions, and commits them. One {@link Round} is under way at a time: it takes a snapshot, runs the waiting functions on it,
 * proposes them as one {@link Batch}, and tells their callers or queues them again. So these functions do not conflict with each other, and
 * load makes batches larger instead of more.
 *
 * <p>A slow function is set aside under the {@link Watchdog}, and commits alone. {@link Turns} keep it from losing for ever.
 *
 * <p><b>Threads.</b> Any thread offers work to one serial owner, which alone touches the fields that change. Neither a function nor a caller
 * runs in the owner.
 */
public final class Committer {

    private static final Duration TICK = Duration.ofMillis(20);

    private final Executor owner = new SerialExecutor();
    private final AtomicLong calls = new AtomicLong();
    private final Watchdog watchdog = new Watchdog();
    private final String proposer;
    private final Freshness freshness;
    private final Mono<RowSource.Committed> source;
    private final Shared shared;
    private final CallQueue queue;
    private @Nullable Round running;
    private long rounds;
    private boolean isBusy;
    private boolean isTicking;
    private boolean pausesUntilTick;

    /** Which rounds may answer a function that writes nothing without asking the group. */
    public enum Freshness {
        /** Those after a verdict on the function, because the source is only as new as the latest verdict. */
        AFTER_VERDICT,
        /** Those that begin after the call, because the source is linearizable. */
        AFTER_CALL,
        /** All, because the caller takes old rows. */
        ANY
    }

    /** What the committers of one process share. */
    public record Shared(
            TableLog log, Workers workers, Scheduler functions, Turns turns, Quota quota, AtomicLong conflicts) {}

    /** @param proposer differs among all committers of the group */
    public Committer(String proposer, Mono<RowSource.Committed> source, Freshness freshness, Shared shared) {
        this.proposer = proposer;
        this.source = source;
        this.freshness = freshness;
        this.shared = shared;
        this.queue = new CallQueue(proposer, shared.turns);
    }

    public <R> Mono<R> submit(Function<Attempt, ? extends @Nullable R> function, Quota.Reserve reserve) {
        return Mono.create(sink -> {
            Call<R> call = new Call<>(calls.incrementAndGet(), function, reserve, sink, now());
            post(() -> enqueue(call));
        });
    }

    public void turnHasEnded() {
        post(() -> queue.release(now()));
    }

    /** Whatever has happened, a round may now be due. */
    private void post(Runnable event) {
        owner.execute(() -> {
            event.run();
            if (!isBusy && !queue.ready().isEmpty() && !pausesUntilTick && watchdog.freeThreads() > 0) {
                beginRound();
            }
            if (!isTicking && (isBusy || !queue.isEmpty() || watchdog.isWatching())) {
                shared.workers.signals().schedule(() -> post(this::tick), TICK.toMillis(), TimeUnit.MILLISECONDS);
                isTicking = true;
            }
        });
    }

    private void enqueue(Call<?> call) {
        call.currentAfterRound = switch (freshness) {
            case AFTER_VERDICT -> Long.MAX_VALUE;
            case AFTER_CALL -> rounds;
            case ANY -> 0;
        };
        if (watchdog.isHopeless()) {
            fail(
                    call,
                    overloaded(Watchdog.MAX_SET_ASIDE
                            + " functions of transactions have not returned in this process: see its log"));
        } else if (!queue.offer(call)) {
            fail(call, overloaded(CallQueue.MAX_WAITING + " transactions wait in this process"));
        }
    }

    private void beginRound() {
        long number = ++rounds;
        isBusy = true;
        source.map(rows -> new Batch(rows.snapshot(), shared.quota.bytes(rows.snapshot()), rows.now(), now()))
                .single()
                .subscribe(batch -> post(() -> runFunctions(number, batch)), error -> post(() -> hasNoRows(error)));
    }

    /** Only a missing leader is worth the wait. */
    private void hasNoRows(Throwable error) {
        isBusy = false;
        if (error instanceof RaftException.NotLeader leaderless) {
            awaitLeader(leaderless);
        } else {
            queue.ready().forEach(call -> fail(call, error));
            queue.ready().clear();
        }
    }

    private void awaitLeader(RaftException.NotLeader leaderless) {
        queue.ready().forEach(call -> call.leaderless = leaderless);
        pausesUntilTick = true;
    }

    private void runFunctions(long number, Batch batch) {
        Round round = newRound(number, batch);
        Deque<Call<?>> ready = queue.ready();
        while (!ready.isEmpty()
                && round.notRun().size() < Batch.MAX_TRANSACTIONS
                && (freshness != Freshness.AFTER_CALL || ready.getFirst().currentAfterRound < number)) {
            Call<?> call = ready.removeFirst();
            call.leaderless = null;
            // The round itself may need the last thread.
            if (Watchdog.isSlow(call.runNanos) && watchdog.freeThreads() > 1) {
                runAside(number, new Run(call, batch.emptied(), now()));
            } else {
                round.notRun().add(call);
            }
        }
        running = round;
        shared.functions.schedule(() -> {
            Round.Straggler straggler = round.run();
            post(straggler == null ? () -> endRound(round) : () -> hasReturned(number, straggler));
        });
    }

    private Round newRound(long number, Batch batch) {
        return new Round(number, proposer, batch, shared.turns, shared.workers.nanoTime());
    }

    /** A function that was slow before holds up no round. */
    private void runAside(long number, Run run) {
        watchdog.watch(run);
        shared.functions.schedule(() -> {
            Round.Straggler straggler = new Round.Straggler(run, run.execute(shared.workers.nanoTime()));
            post(() -> hasReturned(number, straggler));
        });
    }

    private void hasReturned(long number, Round.Straggler straggler) {
        Run run = straggler.run();
        watchdog.forget(run);
        if (run.isGivenUp() || run.call().isOver()) {
            return;
        }
        if (straggler.outcome().sawPendingWrites()) {
            lost(List.of(straggler.outcome())); // its batch has left without it
        } else {
            Round alone = newRound(number, run.batch().emptied());
            alone.place(straggler.outcome(), now());
            send(alone, () -> {});
        }
    }

    private void endRound(Round round) {
        running = null;
        send(round, () -> isBusy = false);
    }

    /** @param whenJudged runs in the owner, once the callers have heard and had their chance to call again */
    private void send(Round round, Runnable whenJudged) {
        long now = now();
        if (!round.certain().isEmpty()) {
            shared.workers.signals().schedule(() -> round.certain().forEach(Outcome::tellCaller));
        }
        round.notRun().reversed().forEach(queue.ready()::addFirst);
        round.heldBack().forEach(outcome -> queue.holdBack(outcome, now));
        if (!round.heldBack().isEmpty()) {
            queue.release(now); // the turn may have ended while the functions ran
        }
        Batch batch = round.batch();
        if (batch.outcomes().isEmpty() || wouldBeatSlowTransaction(batch, now)) {
            requeue(batch.outcomes());
            whenJudged.run();
            return;
        }
        TableLog log = shared.log;
        Mono.defer(() -> batch.hasWrites()
                        ? log.commit(batch.toProposal(proposer))
                        : log.confirmation().map(batch::confirmIn))
                .single()
                .subscribe(result -> judged(batch, result, now, whenJudged), error -> failed(batch, error, whenJudged));
    }

    /** A slow transaction may have got its turn while these functions ran. They cost less to repeat. */
    private boolean wouldBeatSlowTransaction(Batch batch, long now) {
        return shared.turns.hasSlowClaim()
                && batch.outcomes().stream()
                        .map(outcome -> shared.turns.blockerOf(proposer, outcome, now))
                        .anyMatch(blocker -> blocker != null && blocker.isSlow());
    }

    /** Outside the owner, since it runs the callers. */
    private void judged(Batch batch, TableResult result, long sentNanos, Runnable whenJudged) {
        shared.turns.noteRoundTrip(now() - sentNanos);
        List<Outcome<?>> losers = new ArrayList<>();
        try {
            for (int i = 0; i < result.getVerdictsCount(); i++) {
                Outcome<?> outcome = batch.outcomes().get(i);
                switch (result.getVerdicts(i)) {
                    case COMMITTED -> outcome.tellCaller();
                    case CONFLICT -> losers.add(outcome);
                    default -> outcome.call().fail(shared.quota.refusal(batch.quotaBytes(), batch.rowBytes()));
                }
            }
        } finally {
            post(() -> {
                losers.forEach(each -> each.call().currentAfterRound = Math.min(each.call().currentAfterRound, rounds));
                lost(losers);
                whenJudged.run();
            });
        }
    }

    private void lost(List<Outcome<?>> losers) {
        shared.conflicts.addAndGet(losers.size());
        List<Outcome<?>> atOnce = new ArrayList<>();
        for (Outcome<?> outcome : losers) {
            Call<?> call = outcome.call();
            call.losses++;
            call.runNanos = outcome.runNanos();
            if (outcome.transaction().hasTurn() && outcome.writes() && Watchdog.isSlow(call.runNanos)) {
                queue.holdBack(outcome, now() + shared.turns.settlingNanos(call.runNanos));
            } else {
                atOnce.add(outcome);
            }
        }
        requeue(atOnce);
    }

    /** Outside the owner. A transaction without writes has no effect, whatever became of the writes beside it. */
    private void failed(Batch batch, Throwable error, Runnable whenJudged) {
        List<Outcome<?>> again = new ArrayList<>();
        try {
            for (Outcome<?> outcome : batch.outcomes()) {
                if (error instanceof RaftException.NotLeader || (batch.hasWrites() && !outcome.writes())) {
                    again.add(outcome);
                } else {
                    outcome.call().fail(error);
                }
            }
        } finally {
            post(() -> {
                if (error instanceof RaftException.NotLeader leaderless) {
                    again.forEach(outcome -> outcome.call().leaderless = leaderless);
                    awaitLeader(leaderless);
                }
                requeue(again);
                whenJudged.run();
            });
        }
    }

    private void requeue(List<Outcome<?>> outcomes) {
        long now = now();
        for (Outcome<?> outcome : outcomes.reversed()) {
            if (outcome.call().isLate(now)) {
                failLate(outcome.call(), false);
            } else {
                queue.ready().addFirst(outcome.call());
            }
        }
    }

    /** One timer serves all deadlines, and runs only while there are calls. */
    private void tick() {
        long now = now();
        isTicking = false;
        pausesUntilTick = false;
        queue.expire(now, this::failLate);
        queue.release(now);
        Round round = running;
        Run slow = round == null ? null : round.setAsideIfSlow(now);
        if (round != null && slow != null) {
            watchdog.watch(slow);
            endRound(round);
        }
        watchdog.giveUpStuck(proposer, now, this::fail);
    }

    private void failLate(Call<?> call, boolean isBlocked) {
        String why;
        if (isBlocked) {
            why = "it was the turn of other transactions on the rows that it writes";
        } else if (watchdog.freeThreads() <= 0) {
            why = Watchdog.MAX_SET_ASIDE + " slow functions of other transactions took all threads";
        } else if (call.losses > 0) {
            why = "other transactions changed what it had read, " + call.losses + " times. Its latest run took "
                    + TimeUnit.NANOSECONDS.toMillis(call.runNanos) + " ms";
        } else {
            why = "the group, or the transactions ahead of it, were slow";
        }
        fail(
                call,
                Objects.requireNonNullElse(
                        call.leaderless,
                        overloaded("the transaction was not committed within " + TableLog.TIMEOUT.toSeconds()
                                + " s, because " + why)));
    }

    private void fail(Call<?> call, Throwable error) {
        shared.workers.signals().schedule(() -> call.fail(error));
    }

    private long now() {
        return shared.workers.nanoTime().getAsLong();
    }

    private static RaftException overloaded(String why) {
        return new RaftException.Overloaded(why, Duration.ofSeconds(1));
    }
}
