package io.reactorraft.coordination.internal.job;

import io.reactorraft.Leadership;
import io.reactorraft.Role;
import io.reactorraft.coordination.Election;
import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.ModelGroup;
import io.reactorraft.coordination.internal.backend.Candidate;
import io.reactorraft.coordination.internal.placement.JobPlacement;
import io.reactorraft.coordination.internal.placement.LeaderMoves;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/** An application of a {@link HandoverSeed}, which connects its jobs to a {@link JobPlacement} as the starter does. */
final class PlacedInstance {
    private static final Duration MOMENT = Duration.ofMillis(50);

    private final Consumer<String> violation;
    private final JobInstance process;
    private final JobPlacement placement;
    private final Map<String, Set<String>> jobs = new TreeMap<>();
    private final Sinks.Many<Boolean> leading = Sinks.many().replay().latestOrDefault(false);
    private boolean leads;
    private boolean isClosed;
    private int calls;

    PlacedInstance(JobInstance process, Consumer<String> violation) {
        this.violation = violation;
        this.process = process;
        this.placement = new JobPlacement(this::holds, this::betweenCalls, () -> new WithDate(process.timers()));
    }

    /** The timers of a process, with the date that the placement compares to the next firing. */
    private record WithDate(Scheduler timers) implements Scheduler {
        @Override
        public long now(TimeUnit unit) {
            return unit.convert(ModelGroup.BEGIN.toEpochMilli(), TimeUnit.MILLISECONDS) + timers.now(unit);
        }

        @Override
        public Disposable schedule(Runnable task) {
            return timers.schedule(task);
        }

        @Override
        public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
            return timers.schedule(task, delay, unit);
        }

        @Override
        public Worker createWorker() {
            return timers.createWorker();
        }
    }

    String id() {
        return process.id();
    }

    JobInstance process() {
        return process;
    }

    JobPlacement placement() {
        return placement;
    }

    Set<String> jobs(String leadership) {
        return jobs.getOrDefault(leadership, Set.of());
    }

    void schedule(String leadership, Job job, Function<Firing, Publisher<?>> work) {
        jobs.computeIfAbsent(leadership, first -> new TreeSet<>()).add(job.id());
        process.schedule(
                leadership.isEmpty()
                        ? job.ownedWhile(leading.asFlux())
                        : job.ownedBy(leadership).readyWhile(placement.fit(leadership)),
                work);
        placement.offering(leadership, job.id()).subscribe(null, error -> violation.accept(error.toString()));
    }

    boolean holds(String leadership) {
        return leadership.isEmpty()
                ? leads
                : process.coordination().leadership(leadership).grant().isPresent();
    }

    void lead(boolean now) {
        leads = now;
        leading.tryEmitNext(now);
    }

    /** Makes a call that needs the group's leadership, if this instance leads. */
    void call(Duration length) {
        if (leads) {
            calls++;
            process.delay(length).subscribe(end -> calls--);
        }
    }

    boolean hasCalls() {
        return calls > 0;
    }

    private Mono<Void> betweenCalls(Mono<Void> handover) {
        return process.delay(MOMENT).repeat(this::hasCalls).then(handover);
    }

    /** Campaigns for the application's leadership as a client of servers does. */
    LeaderMoves campaignAsClient() {
        Election election = process.coordination().leadership(LeaderMoves.OF_CLIENTS);
        Flux<?> campaign = election.whileLeader(
                grant -> Flux.never().doFirst(() -> lead(true)).doOnCancel(() -> lead(false)));
        Candidate candidate = new Candidate(LeaderMoves.OF_CLIENTS, campaign, process.timers());
        candidate.stand();
        return LeaderMoves.ofClient(
                process.coordination(),
                id(),
                election.leader().map(leader -> new Leadership("group", 0, Role.FOLLOWER, leader.orElse(null))),
                () -> candidate.stepAside(MOMENT),
                time -> Mono.fromRunnable(() -> {
                    if (!leads) {
                        candidate.stepAside(time);
                    }
                }),
                process.timers());
    }

    /** Begins a shutdown, and completes once the offer is withdrawn and the calls have ended. */
    Mono<Void> close() {
        isClosed = true;
        process.stopJobs();
        return placement.close().then(betweenCalls(Mono.empty()));
    }

    boolean isClosed() {
        return isClosed;
    }
}
