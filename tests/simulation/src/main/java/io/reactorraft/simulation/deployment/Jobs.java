package io.reactorraft.simulation.deployment;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Grant;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import reactor.core.publisher.Mono;

/** What the application on an instance does with the coordination: one job that never ends, and one that takes a lock again and again. */
final class Jobs {
    static final String LEADERSHIP = "job";
    static final String LOCK = "stock";

    private static final long LONGEST_WORK_MILLIS = 20_000;
    private static final long LONGEST_REST_MILLIS = 5_000;

    private final Instance instance;
    private final SimulatedProcess process;
    private final Coordination coordination;
    private final Stage stage;
    private final Holders holders;

    Jobs(Instance instance, Coordination coordination, Stage stage, Holders holders) {
        this.instance = instance;
        this.process = instance.process();
        this.coordination = coordination;
        this.stage = stage;
        this.holders = holders;
    }

    void begin() {
        coordination
                .leadership(LEADERSHIP)
                .whileLeader(grant -> work(grant, Mono.never()))
                .subscribe(nothing -> {}, this::leadershipEnded, () -> leadershipEnded("it completes"));
        takeLock();
    }

    private void leadershipEnded(Object how) {
        if (instance.mustServe()) {
            stage.world().violation("the job of " + instance.name() + " ends for good: " + how);
        }
    }

    private void takeLock() {
        if (!instance.isStopping()) {
            coordination
                    .lock(LOCK)
                    .hold(grant -> work(
                            grant,
                            Mono.create(sink -> process.after(stage.nanosUpTo(LONGEST_WORK_MILLIS), sink::success))))
                    .subscribe(nothing -> {}, this::lockFailed, this::rest);
        }
    }

    private void lockFailed(Throwable why) {
        if (why instanceof RaftException.OutcomeUnknown || !instance.mustServe()) {
            rest();
        } else {
            stage.world().violation("the lock of " + instance.name() + " fails with " + why);
        }
    }

    private void rest() {
        long longest = LONGEST_REST_MILLIS * stage.running().size();
        process.after(Stage.nanos(stage.world().between(0, longest)), this::takeLock);
    }

    private Mono<Void> work(Grant grant, Mono<Void> duration) {
        Runnable ends = holders.begins(instance, grant);
        return duration.doOnTerminate(ends).doOnCancel(ends);
    }
}
