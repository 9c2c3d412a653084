package io.reactorraft.coordination.internal.job;

import io.reactorraft.coordination.backend.Backend;
import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.internal.state.Commands;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.JobCommand;
import io.reactorraft.coordination.proto.Result;
import java.util.LinkedHashSet;
import java.util.Set;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Proposes the commands of all jobs of this process, only so many at a time. Thousands of jobs may be due in one second, and the group
 * would refuse heartbeats with them. Each job has one command that waits. Thread-safe.
 */
public final class JobCommands {
    static final int MAX_IN_FLIGHT = 256;

    /** Changes no state under any version: see {@link Rules#THIRD}. */
    public static final JobCommand WANT_THIRD_RULES =
            JobCommand.newBuilder().setRevision(Rules.THIRD_VERSION).build();

    private final Backend backend;
    private final Workers workers;
    private final Set<Sinks.Empty<Void>> waiting = new LinkedHashSet<>();
    private int inFlight;

    JobCommands(Backend backend, Workers workers) {
        this.backend = backend;
        this.workers = workers;
    }

    /** Tries once. A command that has failed keeps its place for a moment, so an outage costs little with many jobs. */
    public Mono<Result> propose(JobCommand command) {
        Mono<Result> proposal = Mono.defer(() -> backend.propose(Commands.job(command)))
                .onErrorResume(error -> isCrowded()
                        ? Mono.delay(JobLink.RETRY_DELAY, workers.owner()).then(Mono.error(error))
                        : Mono.error(error));
        return Mono.using(this::enter, place -> place.asMono().then(proposal), this::leave);
    }

    private synchronized boolean isCrowded() {
        return inFlight > MAX_IN_FLIGHT / 2;
    }

    private synchronized Sinks.Empty<Void> enter() {
        Sinks.Empty<Void> place = Sinks.empty();
        if (inFlight < MAX_IN_FLIGHT) {
            inFlight++;
            place.tryEmitEmpty();
        } else {
            waiting.add(place);
        }
        return place;
    }

    private synchronized void leave(Sinks.Empty<Void> place) {
        if (waiting.remove(place)) {
            return;
        }
        if (waiting.isEmpty()) {
            inFlight--;
            return;
        }
        Sinks.Empty<Void> next = waiting.iterator().next();
        waiting.remove(next);
        workers.owner().schedule(next::tryEmitEmpty);
    }
}
