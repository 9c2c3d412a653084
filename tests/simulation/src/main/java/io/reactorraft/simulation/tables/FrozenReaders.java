package io.reactorraft.simulation.tables;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableChange;
import io.reactorraft.simulation.tables.Calls.Call;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Readers of a {@link Workload} that stop at any element, and thaw seconds later. The history checks each state that they show. Only one
 * thread may run at a time.
 */
public final class FrozenReaders {
    /** The workload writes about so much in a second, so most frozen readers exceed it. */
    public static final long BUDGET_BYTES = 4 << 10;

    private static final long MAX_FROST_MILLIS = 3_000;

    private final Calls calls;
    private final Table<Long, String> table;
    private final Copy local = new Copy("");
    private final Copy remote = new Copy("");

    public FrozenReaders(Workload workload) {
        this.calls = workload.calls();
        this.table = calls.both().getFirst();
    }

    /** Completes after the workload's {@code stop}, once its listings have ended. The streams continue. */
    public Mono<Void> run() {
        Flux.merge(follow(local, table.changes(), "local"), followRemotely())
                .subscribe(_ -> {}, error -> calls.wrong("a frozen stream has failed: " + error));
        return calls.untilStopped(1_000, () -> list().then(resumeOnAnotherRange()));
    }

    /** For after the last write. It completes once the copies equal the table. */
    public Mono<Void> drain() {
        return calls.untilAnswered(calls.aside(table.list().collectList())
                        .map(Program::textOf)
                        .filter(rows -> rows.equals(local.text()) && rows.equals(remote.text())))
                .then();
    }

    /** The first reset is how any stream begins. */
    private Flux<?> follow(Copy copy, Flux<TableChange<Long, String>> changes, String kind) {
        return calls.follow(copy, freezing(changes, 30))
                .skip(1)
                .filter(change -> change.kind() == TableChange.Kind.RESET)
                .doOnNext(_ -> calls.reached("frozen " + kind + " stream that is reset"));
    }

    /** Unlike the local stream, this one may fail. */
    private Flux<?> followRemotely() {
        return Flux.defer(() -> follow(remote, table.changes(remote.lastId()), "remote"))
                .doOnError(RaftException.Overloaded.class, _ -> calls.reached("frozen remote stream that fails"))
                .onErrorComplete(RaftException.class)
                .repeatWhen(again -> again.concatMap(_ -> calls.pause(200)));
    }

    private Mono<?> list() {
        Call call = calls.begin();
        long began = calls.nanos();
        return calls.aside(freezing(table.list(), 8)
                .collectList()
                .doOnNext(rows -> {
                    calls.note(Note.Kind.SHOWN, call.reading(0, Step.rows(0, Program.textOf(rows))));
                    if (calls.nanos() - began > 500_000_000) {
                        calls.reached("stalled listing that completes");
                    }
                })
                .doOnError(RaftException.Overloaded.class, _ -> calls.reached("stalled listing that fails")));
    }

    /** The reader of another range has other rows, so the id says nothing about them. */
    private Mono<?> resumeOnAnotherRange() {
        return calls.aside(
                        table.before(Program.KEYS / 2L).changes(local.lastId()).next())
                .doOnNext(first -> {
                    if (first.kind() != TableChange.Kind.RESET) {
                        calls.wrong("a stream resumes with the id of another range: " + first);
                    }
                });
    }

    /** Requests one element at a time, and holds back one of so many. */
    private <T> Flux<T> freezing(Flux<T> elements, int oneOf) {
        return elements.concatMap(element -> calls.isStopping() || calls.below(oneOf) > 0
                ? Mono.just(element)
                : calls.pause(calls.below(MAX_FROST_MILLIS))
                        .doOnNext(_ -> calls.reached("reader that thaws"))
                        .thenReturn(element));
    }
}
