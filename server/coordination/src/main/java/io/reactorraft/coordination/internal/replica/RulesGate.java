package io.reactorraft.coordination.internal.replica;

import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.internal.state.Commands;
import io.reactorraft.coordination.internal.state.Results;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Result;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/**
 * Keeps the commands of version 2 out of the log until that version is in force, since a member of version 1 would halt at them. It asks
 * with a heartbeat of session 0, which changes nothing under any version. Thread-safe.
 */
public final class RulesGate {
    private final Function<Command, Mono<Result>> log;
    private volatile boolean isOpen; // the version never falls

    public RulesGate(Function<Command, Mono<Result>> log) {
        this.log = log;
    }

    /** Answers {@link Results#FIRST_RULES} for a command that it keeps out. */
    public Mono<Result> propose(Command command) {
        if (isOpen || !(command.hasJob() || command.hasFree())) {
            return log.apply(command);
        }
        return log.apply(Commands.beat(0)).flatMap(probe -> {
            if (Rules.of(probe.getRules()) == Rules.FIRST) {
                return Mono.just(Results.FIRST_RULES);
            }
            isOpen = true;
            return log.apply(command);
        });
    }
}
