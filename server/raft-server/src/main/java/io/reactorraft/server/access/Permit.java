package io.reactorraft.server.access;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.coordination.internal.store.KeyFilter;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.Problems;
import io.reactorraft.server.store.IdempotencyKey;
import io.reactorraft.server.text.EnumNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/**
 * Decides what one admitted request may read and change, for HTTP and RSocket alike. A refusal is a {@link Problem}. It depends on the
 * request and the caller's {@link Rights}, so it does not tell whether a key exists. Any thread.
 */
public final class Permit {

    private final PortAccess port;
    private final ClientCredentials credentials;
    private final String asked;
    private final Caller caller;

    /** What was allowed to this request. A stream ends when its caller loses one of these rights. */
    private final Queue<Need> allowed = new ConcurrentLinkedQueue<>();

    Permit(PortAccess port, ClientCredentials credentials, String asked, Caller caller) {
        this.port = port;
        this.credentials = credentials;
        this.asked = asked;
        this.caller = caller;
    }

    public Caller caller() {
        return caller;
    }

    /** Refuses the request unless the caller has the role for this key or name. */
    public void require(Role role, String name) {
        require(List.of(new Need(role, name)));
    }

    /** Refuses the request unless the caller may list or watch this prefix. Returns which of its keys the answer may show. */
    public KeyFilter requireToList(ByteString prefix) {
        String text = prefix.toStringUtf8();
        List<Need> needs = caller.rights().toList(text);
        require(needs);
        if (needs.equals(Need.toReadAll(text))) {
            return KeyFilter.ALL;
        }
        List<ByteString> names = new ArrayList<>();
        List<ByteString> prefixes = new ArrayList<>();
        needs.forEach(need -> (need.isPrefix() ? prefixes : names).add(ByteString.copyFromUtf8(need.name())));
        return new KeyFilter(names, prefixes);
    }

    /** Refuses the request unless the caller has all of these rights. */
    public void require(List<Need> needs) {
        needs.forEach(need -> check(caller, need));
        allowed.addAll(needs);
    }

    private void check(Caller who, Need need) {
        if (!who.rights().allow(need)) {
            throw port.refuse(who, credentials, need, asked);
        }
    }

    /**
     * As {@link #requireToList}, for a range. Clients learn the store's revision from a range of {@link Key#UNUSED_PREFIX}, so that range is
     * empty for a caller who may not read it, and is not refused.
     */
    public KeyFilter range(ByteString prefix) {
        String text = prefix.toStringUtf8();
        return text.equals(Key.UNUSED_PREFIX) && !sees(text) ? KeyFilter.NONE : requireToList(prefix);
    }

    /** Whether an answer may show this key or name. */
    public boolean sees(String name) {
        return caller.rights().allow(Role.READ, name);
    }

    public boolean seesEverything() {
        return sees(Rights.EVERYTHING);
    }

    /** Whether an answer may show the session that has this client's name, and was opened by this caller. */
    public boolean seesSession(String client, long opener) {
        return opener == caller.id() || sees(client);
    }

    /** Whether the caller may write only below some prefixes. */
    public boolean writesByPrefix() {
        return !caller.rights().allowEverywhere(Role.WRITE);
    }

    /** Whether {@link #mayUseSession} is true for every session, so that the session need not be looked up. */
    public boolean mayUseEverySession() {
        return caller.rights().allowEverywhere(Role.ADMIN);
    }

    /** A session without a known opener, 0, may hold any lock. So a caller with prefixes may not use such a session either. */
    public boolean mayUseSession(long opener) {
        return mayUseEverySession() || opener == caller.id() || (opener == 0 && !writesByPrefix());
    }

    /** Counts and logs that the caller has asked for another caller's session, and returns the refusal. */
    public Problem refuseSession(String session) {
        return port.refuseSession(caller, credentials, session);
    }

    /** Refuses the request if another caller has opened its writer. A writer without a known opener, 0, is protected by its random id alone. */
    public void requireWriter(long opener) {
        if (opener != 0 && opener != caller.id()) {
            throw port.refuseWriter(caller, credentials);
        }
    }

    /**
     * Makes a change of keys if the caller may write each key, and may read all that the conditions name. Logs the change's
     * {@link Deletions}.
     *
     * @param proposal is given the command that belongs into the log
     */
    public Mono<Result> change(Command command, Function<Command, Mono<Result>> proposal) {
        boolean isLimited = writesByPrefix();
        if (isLimited) {
            require(Need.ofKeys(command));
        }
        Mono<Result> change = proposal.apply(isLimited ? withOwnIdempotencyKey(command) : command);
        List<String> deletions = Deletions.of(command.getTransaction());
        return deletions.isEmpty() ? change : logged(deletions, change);
    }

    /**
     * The store has one table of idempotency keys. If two teams chose the same UUID, one team could block the other's write, or learn of
     * it. The first half of the UUID stays, because the store reads the version and the time there.
     */
    private Command withOwnIdempotencyKey(Command command) {
        ByteString given = command.getIdempotencyKey();
        if (given.isEmpty()) {
            return command;
        }
        UUID own = new UUID(given.asReadOnlyByteBuffer().getLong(), caller.hashWith(given.toByteArray()));
        return command.toBuilder().setIdempotencyKey(IdempotencyKey.bytes(own)).build();
    }

    /** Also logs if the client does not wait for the answer, because the change may be made all the same. */
    private Mono<Result> logged(List<String> deletions, Mono<Result> change) {
        return Mono.using(
                () -> new AtomicReference<>("not confirmed: the request ended first"),
                outcome -> change.doOnNext(result -> outcome.set(
                                "done at revision " + result.getRevision() + ", keys deleted: " + result.getDeleted()))
                        .onErrorMap(error -> Problems.of(error, true))
                        .doOnError(
                                Problem.class,
                                problem -> outcome.set((problem.isUnknown() ? "not confirmed: " : "refused: ")
                                        + EnumNames.of(problem.type()))),
                outcome -> deletions.forEach(what -> log(what, String.valueOf(outcome.get()))));
    }

    /** Logs who has done something that concerns other clients. */
    public void log(String what, String outcome) {
        PortAccess.changed(caller, credentials, what, outcome);
    }

    /**
     * For streams: fails with a {@link Problem} once the caller's token is removed, or no longer covers what the request reads. The caller
     * is checked every ten seconds. Never completes.
     */
    public Mono<Void> dismissal() {
        return port.checks()
                .map(now -> port.identify(credentials, asked))
                .doOnNext(current -> allowed.forEach(need -> check(current, need)))
                .then();
    }
}
