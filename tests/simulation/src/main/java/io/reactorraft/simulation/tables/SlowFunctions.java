package io.reactorraft.simulation.tables;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.Tx;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import reactor.core.publisher.Mono;

/**
 * Makes some functions of a {@link Workload} so slow that they are set aside and need a turn, and a few so slow that they are interrupted.
 * Only one thread may run at a time.
 */
public final class SlowFunctions {
    /** A process's clock may run a little fast. */
    private static final Duration EARLIEST_INTERRUPT = Duration.ofMillis(9_900);

    /** No check waits so long. */
    private static final Duration STUCK = Duration.ofMinutes(10);

    private final Calls calls;
    private final Sleeper sleeper;
    private final Table<Long, String> unrelated;
    private boolean mayStick;
    private boolean isCalm;
    private int sleeping;
    private int unrelatedWrites;
    private boolean wasOvertaken;

    /** Lets time pass in the middle of a function. */
    public interface Sleeper {
        /** Returns false if the thread is interrupted before the time is over. */
        boolean sleep(Duration time);
    }

    /** @param mayStick whether one function of this process may never return by itself */
    public SlowFunctions(Workload workload, Sleeper sleeper, boolean mayStick) {
        this.calls = workload.calls();
        this.sleeper = sleeper;
        this.mayStick = mayStick;
        this.unrelated = calls.tables().table("unrelated", Long.class, String.class);
        calls.delayFunctions(this::nextDelay);
    }

    private Runnable nextDelay() {
        long chance = calls.below(1_000);
        Duration time = Duration.ofMillis(50 + calls.below(700));
        if (mayStick && chance >= 960) {
            return this::stickOnce;
        }
        return chance < 25 ? () -> dawdle(time) : () -> {};
    }

    private void dawdle(Duration time) {
        if (!isCalm) {
            calls.reached("slow run");
            sleep(time);
        }
    }

    /** Half of these functions ignore the interrupt, and return their writes later, as after a loop. */
    private void stickOnce() {
        if (mayStick && !isCalm) {
            mayStick = false;
            sleep(STUCK);
            if (calls.below(2) == 0) {
                throw new IllegalStateException("the function is interrupted");
            }
            calls.reached("run that ignores its interrupt");
            sleep(Duration.ofMillis(300));
        }
    }

    private void sleep(Duration time) {
        long began = calls.nanos();
        sleeping++;
        boolean isInterrupted = !sleeper.sleep(time);
        sleeping--;
        if (isInterrupted) {
            Duration took = Duration.ofNanos(calls.nanos() - began);
            calls.reached("interrupted run");
            if (took.compareTo(EARLIEST_INTERRUPT) < 0) {
                calls.wrong("a function is interrupted after only " + took.toMillis() + " ms");
            }
        }
    }

    /** Makes no further run slow. */
    public void calmDown() {
        isCalm = true;
    }

    /** Whether no function is in the middle of a slow run. */
    public boolean isAwake() {
        return sleeping == 0;
    }

    /**
     * For a group without faults. A transaction of up to two seconds reads all rows that the callers of all instances write, and must
     * commit all the same. Meanwhile this instance must commit writes to another table.
     */
    public Mono<Void> commitBesideWriters() {
        Duration time = Duration.ofMillis(1_000 + calls.below(1_001));
        AtomicBoolean hasEnded = new AtomicBoolean();
        Mono<Run> slow = calls.untilAnswered(calls.make(call -> calls.tables()
                        .transact(tx -> readAllAndWrite(call.nextRun(), tx, time))
                        .doOnError(
                                error -> !(error instanceof RaftException.NotLeader
                                        || error instanceof RaftException.OutcomeUnknown),
                                error -> calls.wrong("a slow transaction does not get its turn: " + error))))
                .doOnNext(run -> {
                    hasEnded.set(true);
                    calls.reached("slow transaction beside writers that commits in run " + run.number());
                    if (!wasOvertaken) {
                        calls.wrong("a slow transaction holds up the writes to another table");
                    }
                });
        Mono<?> others = Mono.defer(() -> calls.aside(unrelated.put(0L, "").thenReturn(true)))
                .doOnNext(_ -> unrelatedWrites++)
                .then(calls.pause(100))
                .repeat(() -> !hasEnded.get())
                .then();
        return Mono.when(slow, others);
    }

    private Run readAllAndWrite(Program program, Tx tx, Duration time) {
        program.with(Step.rows(0, Program.textOf(tx.list(calls.both().getFirst()))))
                .with(Step.rows(
                        Program.KEYS, Program.textOf(tx.list(calls.both().getLast()))));
        int before = unrelatedWrites;
        sleep(time);
        // The first of these writes may have been sent before this run began.
        wasOvertaken |= unrelatedWrites > before + 1;
        return program.write(tx, false, false);
    }
}
