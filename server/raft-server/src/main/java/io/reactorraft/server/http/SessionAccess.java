package io.reactorraft.server.http;

import io.reactorraft.Consistency;
import io.reactorraft.coordination.serving.ClientSessions;
import io.reactorraft.coordination.serving.ClientSessions.Answer;
import io.reactorraft.coordination.serving.ClientSessions.Outcome;
import io.reactorraft.coordination.serving.ClientSessions.Session;
import io.reactorraft.server.access.Caller;
import io.reactorraft.server.access.PortAccess;
import io.reactorraft.server.access.Role;
import io.reactorraft.server.text.EnumNames;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/**
 * Checks the access of one request to the session that it names. With {@code --http-own-sessions}, it refuses another
 * caller's session to everybody but administrators. It logs whatever may take a lock from somebody else.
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
        return portAccess.keepsSessionsApart() && !exchange.caller().role().allows(Role.ADMIN);
    }

    private boolean isForeign(Session found) {
        return found.caller() != 0 && found.caller() != exchange.caller().id();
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
                .flatMap(found -> isForeign(found)
                        ? Mono.error(
                                portAccess.refuseSession(exchange.caller(), exchange.credentials(), describe(found)))
                        : change.apply(Optional.of(found)))
                .defaultIfEmpty(new Answer(Outcome.ENDED, 0));
    }

    /** Also if the client does not wait for the answer: the change may be made all the same. */
    private Mono<Answer> logged(Optional<Session> found, Mono<Answer> change) {
        String what = exchange.method() + " " + exchange.path() + " ("
                + found.map(this::describe).orElse("session " + session) + ")";
        Caller caller = exchange.caller();
        return Mono.usingWhen(
                Mono.just(what),
                asked -> change.doOnNext(answer -> {
                    if (answer.outcome() != Outcome.ENDED) {
                        PortAccess.changed(caller, exchange.credentials(), asked, EnumNames.of(answer.outcome()));
                    }
                }),
                asked -> Mono.empty(),
                (asked, error) ->
                        log(caller, asked, "not confirmed: " + error.getClass().getSimpleName()),
                asked -> log(caller, asked, "not confirmed: the request ended first"));
    }

    private Mono<Void> log(Caller caller, String what, String outcome) {
        return Mono.fromRunnable(() -> PortAccess.changed(caller, exchange.credentials(), what, outcome));
    }

    private String describe(Session found) {
        return "session " + session + " of '" + found.client() + "', names held or waited for: " + found.requests();
    }
}
