package io.reactorraft.server.rsocket;

import com.google.protobuf.ByteString;
import io.reactorraft.Consistency;
import io.reactorraft.coordination.internal.serving.ClientSessions;
import io.reactorraft.server.access.Caller;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.ProblemType;
import io.reactorraft.server.api.Problems;
import reactor.core.publisher.Mono;

/**
 * Proves that a session is the client's own. A token cannot do that: all instances of an application share one, and some servers ask for
 * none. The replicated state keeps only a hash of the secret, as the session's caller.
 */
record SessionSecret(long caller) {

    private static final int BYTES = 16;

    static SessionSecret of(ByteString secret) {
        if (secret.size() != BYTES) {
            throw Problem.invalid("secret", "has " + BYTES + " random bytes, got " + secret.size());
        }
        return new SessionSecret(Caller.ofSecret(secret.toByteArray()));
    }

    /** Whether the session lives. Fails if it is another client's. A session's caller never changes, so this may precede a change. */
    Mono<Boolean> owns(ClientSessions sessions, long session) {
        return sessions.session(session, Consistency.STALE)
                .switchIfEmpty(sessions.session(session, Consistency.LINEARIZABLE)) // this member may lag
                .onErrorMap(error -> Problems.of(error, false))
                .flatMap(found -> found.caller() == caller
                        ? Mono.just(true)
                        : Mono.error(
                                Problem.at(ProblemType.FORBIDDEN, "session", "another client has opened the session")))
                .defaultIfEmpty(false);
    }
}
