package io.reactorraft.server.rsocket;

import io.reactorraft.coordination.internal.serving.ClientSessions;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.End;
import io.reactorraft.coordination.proto.JobCommand;
import io.reactorraft.coordination.proto.Open;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.Problems;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Decides which commands of the coordination a client may propose. A kind of command that is not named here is refused. */
record ClientCommands(ClientSessions sessions, SessionSecret secret, AtomicReference<@Nullable Proof> proven) {

    /** Acquires and releases in one entry. */
    static final int MAX_BATCH = 128;

    private static final Result NO_SESSION =
            Result.newBuilder().setOutcome(Result.Outcome.NO_SESSION).build();

    /**
     * The latest session that a connection has shown to be its own. A session's caller never changes, so one read of
     * the state is enough.
     */
    record Proof(long session, SessionSecret secret) {}

    Mono<Result> propose(Command command) {
        if (command.hasKeys()) { // the maps of clients are in the store
            throw Problem.invalid("command", "is none that a client may propose");
        }
        return switch (command.getChangeCase()) {
            case OPEN -> sessions.backend().propose(opening(command.getOpen()));
            case BEAT -> ofSession(command.getBeat().getSession(), command);
            case END -> ofSession(endedByOwner(command.getEnd()), command);
            case ACQUIRE, RELEASE -> ofSession(sessionOfRequest(command), command);
            case BATCH -> ofBatch(command);
            case JOB -> ofJob(command);
            case FREE -> sessions.backend().propose(command); // its route has asked for the role admin
            default -> throw Problem.invalid("command", "is none that a client may propose");
        };
    }

    private static long sessionOfRequest(Command command) {
        if (command.hasAcquire()) {
            requireRequest(command.getAcquire().getName(), command.getAcquire().getRequest());
            return command.getAcquire().getSession();
        }
        if (command.hasRelease()) {
            requireRequest(command.getRelease().getName(), command.getRelease().getRequest());
            return command.getRelease().getSession();
        }
        throw Problem.invalid("batch", "holds only acquires and releases");
    }

    private Mono<Result> ofBatch(Command command) {
        List<Command> all = command.getBatch().getCommandsList();
        long[] named = all.stream()
                .mapToLong(ClientCommands::sessionOfRequest)
                .distinct()
                .toArray();
        if (named.length != 1 || all.size() > MAX_BATCH) {
            throw Problem.invalid("batch", "holds 1 to " + MAX_BATCH + " commands of one session");
        }
        return ofSession(named[0], command)
                .map(result -> result.getOutcome() == Result.Outcome.NO_SESSION
                        ? Result.newBuilder()
                                .addAllResults(Collections.nCopies(all.size(), NO_SESSION))
                                .build()
                        : result);
    }

    private Command opening(Open open) {
        Duration time = Duration.ofMillis(Integer.toUnsignedLong(open.getSessionMillis()));
        return Problem.checked("open", () -> sessions.opening(open.getInstance(), time, secret.caller()));
    }

    private static long endedByOwner(End end) {
        if (end.hasBeat() || end.hasSilence()) {
            throw Problem.invalid("end", "only members judge the heartbeats of a session");
        }
        return end.getSession();
    }

    private static void requireRequest(String name, long number) {
        if (name.isEmpty() || name.length() > ClientSessions.MAX_NAME) {
            throw Problem.invalid(
                    "name", "a name has 1 to " + ClientSessions.MAX_NAME + " characters, got " + name.length());
        }
        if (number < 1) {
            throw Problem.invalid("request", "requests are numbered from 1 on");
        }
    }

    /**
     * A job is shared as a name is, but a run belongs to the session that holds the run's lock. The state refuses a run whose fence is not
     * that lock's.
     */
    private Mono<Result> ofJob(Command command) {
        JobCommand job = command.getJob();
        if (!job.hasBegin() && !job.hasFinish()) {
            return sessions.backend().propose(command);
        }
        long fence =
                job.hasBegin() ? job.getBegin().getFence() : job.getFinish().getFence();
        return sessions.holderOfRun(job.getId())
                .onErrorMap(error -> Problems.of(error, false))
                .filter(holder -> holder.fence() == fence)
                .flatMap(holder -> secret.owns(sessions, holder.owner().session()))
                .then(Mono.defer(() -> sessions.backend().propose(command)));
    }

    /** A session that does not exist gets no entry in the log: another client may have opened it by then. */
    private Mono<Result> ofSession(long session, Command command) {
        Proof proof = new Proof(session, secret);
        if (command.hasEnd() || command.hasBeat()) {
            proven.set(null); // so a session that has ended is noticed
        } else if (proof.equals(proven.get())) {
            return sessions.backend().propose(command);
        }
        return secret.owns(sessions, session)
                .doOnNext(lives -> proven.set(lives && !command.hasEnd() ? proof : null))
                .flatMap(lives -> lives ? sessions.backend().propose(command) : Mono.just(NO_SESSION));
    }
}
