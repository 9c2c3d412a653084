package io.reactorraft.coordination.internal.job;

import io.reactorraft.coordination.internal.backend.Backend;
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
 * Proposes the commands of all jobs of this process, and limits how many commands are in flight. Thousands of jobs may
 * be due in the same second, and an overloaded group would refuse the session's heartbeats along with their commands.
 *
 * <p>Further commands wait in their order. The number of jobs bounds that queue, since a job waits for one command at a
 * time. Thread-safe.
 */
public final class JobCommands {
    static final int MAX_IN_FLIGHT = 256;

    /** Asks the leader to raise the rules to {@link Rules#THIRD}. It changes no replicated state under any version. */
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

    /**
     * Proposes the command once, as soon as a place is free. If more than half of the places are taken, a failed
     * command keeps its place for a moment. That slows the retries of many jobs down during an outage.
     */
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

    /** Returns a sink that completes when the command may be sent. */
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

    /** Removes a waiting command from the queue, or gives the place of an ended command to the next command. */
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
