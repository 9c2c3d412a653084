package io.reactorraft.simulation.priority;

import io.reactorraft.Leadership;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.Schedule;
import io.reactorraft.coordination.VirtualCoordination;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** The application of one process: writes, and each kind of job. Runs last far longer than the ten timeouts of a handover. */
final class Work {
    private static final long LONGEST_RUN_MILLIS = 25_000;

    private final SimulatedWorld world;
    private final Seat seat;
    private final RaftNode<Long, Long> node;
    private final BiConsumer<String, Boolean> ended;
    private Mono<Void> openRun = Mono.empty();
    private int drains;

    /** @param ended is told the kind of each run that ends, and whether it was cancelled */
    Work(SimulatedWorld world, Seat seat, BiConsumer<String, Boolean> ended) {
        this.world = world;
        this.seat = seat;
        this.node = seat.node();
        this.ended = ended;
    }

    void begin() {
        Coordination coordination = VirtualCoordination.of(node, seat.process());
        Schedule often = Schedule.fixedDelay(Duration.ofSeconds(2), Duration.ZERO);
        Job ofTheLeader = Job.of("plain", often).ownedWhile(node.leadership().map(Leadership::leading));
        for (Job job : new Job[] {ofTheLeader, Job.of("named", often)}) {
            coordination.schedule(job, firing -> run(job.id())).subscribe(event -> {}, this::failed);
        }
        node.beforeHandover(over -> {
            drains++;
            over.doOnTerminate(() -> drains--).subscribe();
            return openRun;
        });
        node.whileLeader(term -> pause().then(Mono.defer(this::drainedRun)).repeat())
                .subscribe(nothing -> {}, this::failed);
        again(node.leaderOnly(term -> run("leaderOnly")));
        again(node.propose(1L));
    }

    private Mono<Void> drainedRun() {
        if (drains > 0) {
            return Mono.empty();
        }
        Sinks.Empty<Void> over = Sinks.empty();
        openRun = over.asMono();
        return run("whileLeader").doFinally(signal -> over.tryEmitEmpty());
    }

    private Mono<Void> run(String kind) {
        AtomicBoolean isDone = new AtomicBoolean(); // an operator may cancel what has completed
        return seat.after(world.between(0, LONGEST_RUN_MILLIS))
                .doOnSuccess(done -> isDone.set(true))
                .doFinally(signal -> ended.accept(kind, !isDone.get()));
    }

    private Mono<Void> pause() {
        return Mono.defer(() -> seat.after(world.between(100, 2_000)));
    }

    private void again(Mono<?> request) {
        pause().then(request.onErrorComplete(RaftException.class)).repeat().subscribe(result -> {}, this::failed);
    }

    private void failed(Throwable error) {
        if (!(error instanceof RaftException.Stopped)) {
            world.violation("work of " + seat + " fails: " + error);
        }
    }
}
