package io.reactorraft.server.http;

import io.reactorraft.Consistency;
import io.reactorraft.coordination.internal.serving.ClientSessions;
import io.reactorraft.coordination.internal.serving.ClientSessions.Answer;
import io.reactorraft.coordination.internal.serving.ClientSessions.Outcome;
import io.reactorraft.coordination.internal.serving.ClientSessions.Session;
import io.reactorraft.server.access.PortAccess;
import io.reactorraft.server.text.EnumNames;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/**
 * Looks up the session that a request names, so that the request's permit can decide about it.
 * It logs whatever may take a lock from somebody else.
 *
 * <p>The caller of a session never changes, so it may be looked up before the change is proposed.
 */
record SessionAccess(PortAccess portAccess, Exchange exchange, ClientSessions sessions, long session) {

    /** A lookup that only serves the log must not hold up a release. */
    private static final Duration LOOKUP_TIMEOUT = Duration.ofMillis(500);

    Mono<Answer> heartbeat() {
        Mono<Answer> beat = Mono.defer(() -> sessions.heartbeat(session));
        return isRestricted() ? admitted(found -> beat) : beat;
    }

    /** A client that ends its own session after it has released everything leaves no line in the log. */
    Mono<Answer> end() {
        return admitted(found -> {
            boolean isRoutine =
                    found.filter(it -> it.requests() == 0 && !isForeign(it)).isPresent();
            return isRoutine ? sessions.end(session) : logged(found, sessions.end(session));
        });
    }

    /** Takes or releases a name. */
    Mono<Answer> change(Mono<Answer> change) {
        return portAccess.hasTokens()
                ? admitted(found -> found.filter(this::isForeign).isPresent() ? logged(found, change) : change)
                : change;
    }

    /** False if the session had to be looked up, and was not found. */
    Mono<Boolean> mayOwnKeys() {
        return isRestricted()
                ? admitted(found -> Mono.just(new Answer(Outcome.DONE, session)))
                        .map(answer -> answer.outcome() == Outcome.DONE)
                : Mono.just(true);
    }

    private boolean isRestricted() {
        return !exchange.permit().mayUseEverySession();
    }

    private boolean isForeign(Session found) {
        return found.caller() != 0
                && found.caller() != exchange.permit().caller().id();
    }

    private Mono<Answer> admitted(Function<Optional<Session>, Mono<Answer>> change) {
        Mono<Session> here = sessions.session(session, Consistency.STALE);
        if (!isRestricted()) {
            return here.timeout(LOOKUP_TIMEOUT)
                    .onErrorComplete()
                    .singleOptional()
                    .flatMap(change);
        }
        return here.switchIfEmpty(sessions.session(session, Consistency.LINEARIZABLE)) // this member may lag
                .flatMap(found -> exchange.permit().mayUseSession(found.caller())
                        ? change.apply(Optional.of(found))
                        : Mono.error(exchange.permit().refuseSession(describe(found))))
                .defaultIfEmpty(new Answer(Outcome.ENDED, 0));
    }

    /** Also if the client does not wait for the answer: the change may be made all the same. */
    private Mono<Answer> logged(Optional<Session> found, Mono<Answer> change) {
        String what = exchange.method() + " " + exchange.path() + " ("
                + found.map(this::describe).orElse("session " + session) + ")";
        return Mono.usingWhen(
                Mono.just(what),
                asked -> change.doOnNext(answer -> {
                    if (answer.outcome() != Outcome.ENDED) {
                        exchange.permit().log(asked, EnumNames.of(answer.outcome()));
                    }
                }),
                asked -> Mono.empty(),
                (asked, error) ->
                        log(asked, "not confirmed: " + error.getClass().getSimpleName()),
                asked -> log(asked, "not confirmed: the request ended first"));
    }

    private Mono<Void> log(String what, String outcome) {
        return Mono.fromRunnable(() -> exchange.permit().log(what, outcome));
    }

    private String describe(Session found) {
        return "session " + session + " of '" + found.client() + "', names held or waited for: " + found.requests();
    }
}
