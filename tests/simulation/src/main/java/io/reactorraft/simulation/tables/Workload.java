package io.reactorraft.simulation.tables;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableChange;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.coordination.table.Tx;
import io.reactorraft.simulation.tables.Calls.Call;
import java.time.Duration;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** The application of one process: callers, live streams, and the methods for timers and events. It notes all that it observes. */
public final class Workload {
    /** The name of a timer's call begins with this. */
    static final String TIMER = "timer-";

    private static final int CALLERS = 3;

    private final Calls calls;
    private final Tables tables;
    private final Table<Long, String> followed;
    private final Surroundings around;
    private final Scheduler timer;
    private final long beatNanos;
    private final Copy steady = new Copy("");
    private volatile Copy resumed = new Copy("");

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
        this.calls = new Calls(name, tables, around, timer, seed);
        this.tables = tables;
        this.followed = calls.both().getFirst();
        this.around = around;
        this.timer = timer;
        this.beatNanos = beat.toNanos();
    }

    Calls calls() {
        return calls;
    }

    /** Runs the callers. It completes after {@link #stop}, once their calls have ended and one more write has succeeded. */
    public Mono<Void> run() {
        tables.onTimer(String.class, (payload, tx) -> fire(Program.Timer.parse(payload), tx));
        tables.onEvent(String.class, this::deliver);
        Flux.merge(calls.follow(steady, followed.changes()), resumeAgainAndAgain(), watch(calls.below(Program.KEYS)))
                .subscribe(_ -> {}, error -> calls.wrong("a stream has failed: " + error));
        return Flux.range(0, CALLERS)
                .flatMap(_ -> Mono.defer(() -> pause().then(Mono.defer(this::callAny)))
                        .repeat(() -> !calls.isStopping()))
                .then(write());
    }

    /** Completes once a write has succeeded. */
    public Mono<Void> write() {
        return calls.untilAnswered(
                        calls.make(call -> tables.transact(tx -> call.nextRun().write(tx, false, false))))
                .then();
    }

    /** Begins no further call. */
    public void stop() {
        calls.stop();
    }

    /** For after the callers of all processes have ended. It completes once no timer or event waits, and the streams equal the table. */
    public Mono<Void> drain() {
        Table<Long, String> other = calls.both().getLast();
        return calls.untilAnswered(followed.list()
                        .collectList()
                        .map(Program::textOf)
                        .filter(rows -> rows.equals(steady.text()) && rows.equals(resumed.text()))
                        .flatMap(_ -> tables.admin().status())
                        .filter(status ->
                                status.timers().size() + status.events().size() == 0)
                        .flatMap(_ -> calls.make(call -> tables.read(view -> call.nextRun()
                                .with(Step.rows(0, Program.textOf(view.list(followed))))
                                .with(Step.rows(Program.KEYS, Program.textOf(view.list(other))))
                                .read(view))))
                        .onErrorComplete(RaftException::retryable))
                .then();
    }

    /** Some calls follow at once, while the followers have not applied the latest writes yet. */
    private Mono<Long> pause() {
        long nanos = calls.below(3) == 0 ? 0 : beatNanos - Math.floorMod(around.nanos(), beatNanos);
        return Mono.delay(Duration.ofNanos(nanos + calls.below(2_000_000)), timer);
    }

    private Mono<Run> callAny() {
        long kind = calls.below(20);
        return calls.make(call -> switch ((int) kind) {
            case 0, 1, 2 -> tables.transact(tx -> call.nextRun().read(tx));
            case 3, 4 -> tables.read(view -> call.nextRun().read(view));
            case 5, 6 -> tables.transact(tx -> call.nextRun().write(tx, true, true));
            case 7, 8, 9, 10 -> once(call, kind == 7);
            case 11 ->
                tables.transact(tx -> call.nextRun().write(tx, true, false))
                        .take(Duration.ofNanos(calls.below(10_000_000)), timer);
            default -> tables.transact(tx -> call.nextRun().write(tx, true, false));
        });
    }

    /** The clock names the key, so that all processes use it, both at once and seconds later. */
    private Mono<Run> once(Call call, boolean fails) {
        long key = Step.FIRST_ONCE + Math.abs(around.nanos() / beatNanos - (calls.below(2) == 0 ? 0 : calls.below(50)));
        return tables.once("ada", "k" + key, "request", String.class, tx -> {
                    Program program = call.nextRun().with(Step.get(key, Step.NONE));
                    return program.with(Step.put(key, program.token()))
                            .write(tx, true, fails)
                            .toString();
                })
                .map(Run::parse)
                .map(first -> first.call().equals(call.id)
                        ? first
                        : call.reading(0, Step.get(key, first.call() + "." + first.number())));
    }

    private void fire(Program.Timer due, Tx tx) {
        long nanos = around.nanos();
        if (due.isEarly(tx, nanos)) {
            calls.wrong("a timer runs early, at " + tx.now().toEpochMilli() + ": " + due);
        }
        calls.programOfTimer(TIMER + due.token(), nanos)
                .with(Step.get(due.key(), due.token()))
                .with(Step.put(due.key(), Step.NONE))
                .write(tx, false, nanos < due.worksNanos());
    }

    /** Now and then a delivery fails, or takes so long that another instance may take over meanwhile. */
    private Mono<Void> deliver(String event, String id) {
        long chance = calls.below(1_000);
        Mono<Void> noted = Mono.fromRunnable(() -> calls.note(Note.Kind.DELIVERED, id + " " + event));
        if (chance < 2) {
            return Mono.error(new IllegalStateException("the receiver is down"));
        }
        return chance < 6 ? calls.pause(calls.below(500)).then(noted) : noted;
    }

    /** Cuts a stream at any element, and continues the stream that another process has cut. */
    private Flux<TableChange<Long, String>> resumeAgainAndAgain() {
        return Flux.defer(() -> {
                    Copy copy = new Copy(around.swap(resumed.bookmark()));
                    resumed = copy;
                    return calls.follow(copy, followed.changes(copy.lastId()).take(1 + calls.below(3 * Program.KEYS)));
                })
                .onErrorComplete(RaftException.class)
                .repeatWhen(again -> again.delayElements(Duration.ofNanos(beatNanos), timer));
    }

    private Flux<?> watch(long key) {
        Call call = calls.begin();
        return followed.watch(key)
                .map(row -> call.reading(0, Step.get(key, row.orElse(Step.NONE))))
                .doOnNext(run -> calls.note(Note.Kind.SHOWN, run));
    }
}
