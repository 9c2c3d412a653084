package io.reactorraft.simulation.tables;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableChange;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.testkit.internal.world.Dice;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Makes the calls of one process, and notes their outcomes. A call that does not end is a violation. Thread-safe. */
final class Calls {
    /** A call may wait, run and be sent for ten seconds each, and its process may be paused meanwhile. */
    private static final Duration HANGS = Duration.ofMinutes(1);

    private static final Duration POLL = Duration.ofMillis(250);

    private final String name;
    private final Tables tables;
    private final List<Table<Long, String>> both;
    private final Workload.Surroundings around;
    private final Scheduler timer;
    private final Dice dice;
    private final AtomicInteger ids = new AtomicInteger();
    private volatile Supplier<Runnable> delays = () -> () -> {};
    private volatile boolean isStopping;

    /** Gives each run of a call its program. */
    final class Call {
        final String id = nextId();
        final long beganNanos = around.nanos();
        private final long seed = below(Long.MAX_VALUE);
        private final Runnable delay = delays.get();
        private final AtomicInteger runs = new AtomicInteger();

        Program nextRun() {
            return new Program(both, seed, id, runs.incrementAndGet(), beganNanos, delay);
        }

        Run reading(int number, Step step) {
            return new Run(id, number, beganNanos, 0, List.of(step));
        }
    }

    Calls(String name, Tables tables, Workload.Surroundings around, Scheduler timer, long seed) {
        this.name = name;
        this.tables = tables;
        this.both = List.of(tables.table("a", Long.class, String.class), tables.table("b", Long.class, String.class));
        this.around = around;
        this.timer = timer;
        this.dice = new Dice(seed);
    }

    Tables tables() {
        return tables;
    }

    /** Returns the tables that the history is about. */
    List<Table<Long, String>> both() {
        return both;
    }

    /** Each later call asks once for the delay of all its runs. */
    void delayFunctions(Supplier<Runnable> next) {
        delays = next;
    }

    Program programOfTimer(String call, long nanos) {
        return new Program(both, below(Long.MAX_VALUE), call, 1, nanos, delays.get());
    }

    /** No other call of any process has this id. */
    String nextId() {
        return name + "-" + ids.incrementAndGet();
    }

    Call begin() {
        return new Call();
    }

    /** Makes a call of the history. Completes empty if the call was not answered. */
    Mono<Run> make(Function<Call, Mono<Run>> request) {
        return Mono.defer(() -> {
            Call call = new Call();
            return request.apply(call)
                    .timeout(HANGS, timer)
                    .onErrorResume(
                            Program.Refusal.class,
                            own -> Mono.just(Run.parse(Objects.requireNonNull(own.getMessage()))))
                    .doOnSuccess(run ->
                            note(run == null ? Note.Kind.UNKNOWN : Note.Kind.ANSWERED, run == null ? call.id : run))
                    .doOnError(error -> failed(call.id, error))
                    .onErrorComplete();
        });
    }

    /** Makes a call on other tables than those of the history. Completes empty if the call fails. */
    <T> Mono<T> aside(Mono<T> request) {
        return request.timeout(HANGS, timer)
                .doOnError(error -> {
                    if (error instanceof RaftException.Rejected || !(error instanceof RaftException)) {
                        wrong("a call ends with " + error);
                    }
                })
                .onErrorComplete();
    }

    private void failed(String call, Throwable error) {
        switch (error) {
            case RaftException.OutcomeUnknown _ -> note(Note.Kind.UNKNOWN, call);
            case RaftException.NotLeader _, RaftException.Overloaded _, RaftException.Stopped _ -> {
                note(Note.Kind.FAILED, call);
                if (isFull(error)) {
                    reached("transaction that full tables refuse");
                }
            }
            // The function is stuck, or the process was paused in the middle of it.
            case IllegalStateException late
            when late.toString().contains("is interrupted") -> note(Note.Kind.FAILED, call);
            case TimeoutException _ -> wrong("the call " + call + " does not end");
            default -> wrong("the call " + call + " ends with " + error);
        }
    }

    static boolean isFull(Throwable error) {
        return error instanceof RaftException.Overloaded && error.toString().contains("the tables are full");
    }

    /** Applies a stream of the first table to the copy, and notes each state that the table must have had. */
    Flux<TableChange<Long, String>> follow(Copy copy, Flux<TableChange<Long, String>> changes) {
        Call call = new Call();
        int resumes = copy.lastId() == null ? 0 : 1;
        return changes.doOnNext(change -> {
            if (copy.apply(change)) {
                note(Note.Kind.SHOWN, call.reading(resumes, Step.rows(0, copy.text())));
            }
        });
    }

    /** Subscribes to the attempt until it emits. */
    <T> Mono<T> untilAnswered(Mono<T> attempt) {
        return attempt.repeatWhen(again -> again.delayElements(POLL, timer)).next();
    }

    /** Repeats the work until {@link #stop}, each time after a random pause. */
    Mono<Void> untilStopped(long longestPauseMillis, Supplier<Mono<?>> work) {
        return Mono.defer(() -> pause(below(longestPauseMillis)).then(Mono.defer(work)))
                .repeat(() -> !isStopping)
                .then();
    }

    void stop() {
        isStopping = true;
    }

    boolean isStopping() {
        return isStopping;
    }

    Mono<Long> pause(long millis) {
        return Mono.delay(Duration.ofMillis(millis), timer);
    }

    long nanos() {
        return around.nanos();
    }

    void reached(String situation) {
        note(Note.Kind.REACHED, situation);
    }

    void wrong(String what) {
        note(Note.Kind.WRONG, what);
    }

    void note(Note.Kind kind, Object text) {
        around.note(new Note(kind, around.nanos(), text.toString().replace('\n', ' ')));
    }

    synchronized long below(long bound) {
        return dice.below(bound);
    }
}
