package io.reactorraft.simulation.tables;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableChange;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.coordination.table.Tx;
import io.reactorraft.testkit.internal.world.Dice;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** The application of one process: callers, live streams, and the methods for timers and events. It notes all that it observes. */
public final class Workload {
    /** The name of a timer's call begins with this. */
    static final String TIMER = "timer-";

    private static final int CALLERS = 3;
    private static final Duration HANGS = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofMillis(250);

    private final String name;
    private final Tables tables;
    private final List<Table<Long, String>> both;
    private final Surroundings around;
    private final Scheduler timer;
    private final Dice dice;
    private final long beatNanos;
    private final AtomicInteger calls = new AtomicInteger();
    private final Copy steady = new Copy("");
    private volatile Copy resumed = new Copy("");
    private volatile boolean isStopping;

    /** What the processes of a run share. Any thread may call it. */
    public interface Surroundings {
        /** Reads a clock that is the same for all processes. */
        long nanos();

        /** Keeps the note, even if the process is killed right afterwards. */
        void note(Note note);

        /** Stores where a stream was cut, and returns the bookmark that any process has stored before, or an empty text. */
        String swap(String bookmark);
    }

    /**
     * @param name no other process of the run may have it
     * @param beat the callers of all processes begin together at this interval, so that even a light load has conflicts
     */
    public Workload(String name, Tables tables, Surroundings around, Scheduler timer, long seed, Duration beat) {
        this.name = name;
        this.tables = tables;
        this.both = List.of(tables.table("a", Long.class, String.class), tables.table("b", Long.class, String.class));
        this.around = around;
        this.timer = timer;
        this.dice = new Dice(seed);
        this.beatNanos = beat.toNanos();
    }

    /** Runs the callers. It completes after {@link #stop}, once their calls have ended and one more write has succeeded. */
    public Mono<Void> run() {
        tables.onTimer(String.class, (payload, tx) -> fire(Program.Timer.parse(payload), tx));
        tables.onEvent(String.class, this::deliver);
        Flux.merge(follow(steady, both.getFirst().changes()), resumeAgainAndAgain(), watch(below(Program.KEYS)))
                .subscribe(_ -> {}, error -> note(Note.Kind.WRONG, "a stream has failed: " + error));
        return Flux.range(0, CALLERS)
                .flatMap(_ -> Mono.defer(() -> pause().then(Mono.defer(this::callAny)))
                        .repeat(() -> !isStopping))
                .thenMany(Mono.defer(() -> call(
                                call -> tables.transact(tx -> call.nextRun().write(tx, false, false))))
                        .repeatWhen(again -> again.delayElements(POLL, timer)))
                .next()
                .then();
    }

    /** Begins no further call. */
    public void stop() {
        isStopping = true;
    }

    /** For after the callers of all processes have ended. It completes once no timer or event waits, and the streams equal the table. */
    public Mono<Void> drain() {
        return both.getFirst()
                .list()
                .collectList()
                .map(Program::textOf)
                .filter(rows -> rows.equals(steady.text()) && rows.equals(resumed.text()))
                .flatMap(_ -> tables.admin().status())
                .filter(status -> status.timers().size() + status.events().size() == 0)
                .flatMap(_ -> call(call -> tables.read(view -> call.nextRun()
                        .with(rowsOf(0, Program.textOf(view.list(both.getFirst()))))
                        .with(rowsOf(Program.KEYS, Program.textOf(view.list(both.getLast()))))
                        .read(view))))
                .onErrorComplete(RaftException::retryable)
                .repeatWhen(again -> again.delayElements(POLL, timer))
                .next()
                .then();
    }

    /** Some calls follow at once, while the followers have not applied the latest writes yet. */
    private Mono<Long> pause() {
        long nanos = below(3) == 0 ? 0 : beatNanos - Math.floorMod(around.nanos(), beatNanos);
        return Mono.delay(Duration.ofNanos(nanos + below(2_000_000)), timer);
    }

    private Mono<Run> callAny() {
        long kind = below(20);
        return call(call -> switch ((int) kind) {
            case 0, 1, 2 -> tables.transact(tx -> call.nextRun().read(tx));
            case 3, 4 -> tables.read(view -> call.nextRun().read(view));
            case 5, 6 -> tables.transact(tx -> call.nextRun().write(tx, true, true));
            case 7, 8, 9, 10 -> once(call, kind == 7);
            case 11 ->
                tables.transact(tx -> call.nextRun().write(tx, true, false))
                        .take(Duration.ofNanos(below(10_000_000)), timer);
            default -> tables.transact(tx -> call.nextRun().write(tx, true, false));
        });
    }

    /** The clock names the key, so that all processes use it, both at once and seconds later. */
    private Mono<Run> once(Call call, boolean fails) {
        long key = Step.FIRST_ONCE + Math.abs(around.nanos() / beatNanos - (below(2) == 0 ? 0 : below(50)));
        return tables.once("ada", "k" + key, "request", String.class, tx -> {
                    Program program = call.nextRun().with(Step.get(key, Step.NONE));
                    return program.with(Step.put(key, program.token()))
                            .write(tx, true, fails)
                            .toString();
                })
                .map(Run::parse)
                .map(first -> first.call().equals(call.id)
                        ? first
                        : reading(call.id, 0, call.beganNanos, Step.get(key, first.call() + "." + first.number())));
    }

    /** Gives each run of a call its program. */
    private final class Call {
        private final String id = name + "-" + calls.incrementAndGet();
        private final long beganNanos = around.nanos();
        private final long seed = below(Long.MAX_VALUE);
        private final AtomicInteger runs = new AtomicInteger();

        Program nextRun() {
            return new Program(both, seed, id, runs.incrementAndGet(), beganNanos);
        }
    }

    /** Notes the outcome. Completes empty if the call was not answered. */
    private Mono<Run> call(Function<Call, Mono<Run>> request) {
        Call call = new Call();
        return request.apply(call)
                .timeout(HANGS, timer)
                .onErrorResume(
                        Program.Refusal.class, own -> Mono.just(Run.parse(Objects.requireNonNull(own.getMessage()))))
                .doOnSuccess(
                        run -> note(run == null ? Note.Kind.UNKNOWN : Note.Kind.ANSWERED, run == null ? call.id : run))
                .doOnError(error -> {
                    switch (error) {
                        case RaftException.OutcomeUnknown _ -> note(Note.Kind.UNKNOWN, call.id);
                        case RaftException.NotLeader _, RaftException.Overloaded _, RaftException.Stopped _ ->
                            note(Note.Kind.FAILED, call.id);
                        // The process was paused in the middle of the function.
                        case IllegalStateException late
                        when late.toString().contains("has not returned in time") -> note(Note.Kind.FAILED, call.id);
                        default -> note(Note.Kind.WRONG, "the call " + call.id + " ends with " + error);
                    }
                })
                .onErrorComplete();
    }

    private void fire(Program.Timer due, Tx tx) {
        long nanos = around.nanos();
        if (due.isEarly(tx, nanos)) {
            note(Note.Kind.WRONG, "a timer runs early, at " + tx.now().toEpochMilli() + ": " + due);
        }
        new Program(both, below(Long.MAX_VALUE), TIMER + due.token(), 1, nanos)
                .with(Step.get(due.key(), due.token()))
                .with(Step.put(due.key(), Step.NONE))
                .write(tx, false, nanos < due.worksNanos());
    }

    /** Now and then a delivery fails, or takes so long that another instance may take over meanwhile. */
    private Mono<Void> deliver(String event, String id) {
        long chance = below(1_000);
        Mono<Void> noted = Mono.fromRunnable(() -> note(Note.Kind.DELIVERED, id + " " + event));
        if (chance < 2) {
            return Mono.error(new IllegalStateException("the receiver is down"));
        }
        return chance < 6 ? noted.delaySubscription(Duration.ofMillis(below(500)), timer) : noted;
    }

    private Flux<TableChange<Long, String>> follow(Copy copy, Flux<TableChange<Long, String>> changes) {
        Call call = new Call();
        int resumes = copy.lastId() == null ? 0 : 1;
        return changes.doOnNext(change -> {
            if (copy.apply(change)) {
                note(Note.Kind.SHOWN, reading(call.id, resumes, call.beganNanos, rowsOf(0, copy.text())));
            }
        });
    }

    /** Cuts a stream at any element, and continues the stream that another process has cut. */
    private Flux<TableChange<Long, String>> resumeAgainAndAgain() {
        return Flux.defer(() -> {
                    Copy copy = new Copy(around.swap(resumed.bookmark()));
                    resumed = copy;
                    return follow(copy, both.getFirst().changes(copy.lastId()).take(1 + below(3 * Program.KEYS)));
                })
                .onErrorComplete(RaftException.class)
                .repeatWhen(again -> again.delayElements(Duration.ofNanos(beatNanos), timer));
    }

    private Flux<?> watch(long key) {
        Call call = new Call();
        return both.getFirst()
                .watch(key)
                .map(row -> reading(call.id, 0, call.beganNanos, Step.get(key, row.orElse(Step.NONE))))
                .doOnNext(run -> note(Note.Kind.SHOWN, run));
    }

    private static Step rowsOf(long firstKey, String rows) {
        return new Step(Step.Kind.FIRST, firstKey, firstKey + Program.KEYS, Step.ALL, rows);
    }

    private static Run reading(String call, int number, long beganNanos, Step step) {
        return new Run(call, number, beganNanos, 0, List.of(step));
    }

    private void note(Note.Kind kind, Object text) {
        around.note(new Note(kind, around.nanos(), text.toString().replace('\n', ' ')));
    }

    private synchronized long below(long bound) {
        return dice.below(bound);
    }
}
