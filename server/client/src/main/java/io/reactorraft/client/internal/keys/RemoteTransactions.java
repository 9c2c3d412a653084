package io.reactorraft.client.internal.keys;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftException;
import io.reactorraft.client.internal.connection.Document;
import io.reactorraft.client.internal.connection.Failure;
import io.reactorraft.coordination.internal.backend.KeyState;
import io.reactorraft.coordination.internal.backend.KeyWriter;
import io.reactorraft.coordination.internal.store.Transactions;
import io.reactorraft.coordination.internal.store.proto.Check;
import io.reactorraft.coordination.internal.store.proto.Condition;
import io.reactorraft.coordination.internal.store.proto.KeyTransaction;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.coordination.internal.store.proto.Step;
import java.time.Duration;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Sends transactions to the store of the servers.
 *
 * @param lockPrefix the names of this client's locks begin with it on the servers
 * @param secret proves that a session is this client's own
 */
public record RemoteTransactions(Writes writes, String lockPrefix, ByteString secret) implements KeyWriter {
    /** A server closes the connection at a request of 2 MiB. The rest is for the token and the number of the write. */
    static final int MAX_JSON_BYTES = (2 << 20) - (32 << 10);

    /** JSON writes a control character in six bytes, so only a transaction of more bytes than this can become too large. */
    private static final int SMALL_BYTES = 256 << 10;

    @Override
    public Mono<Result> commit(KeyTransaction transaction) {
        String excess = Transactions.excess(transaction);
        if (excess != null) {
            return Mono.error(new RaftException.Rejected(excess));
        }
        int bytes = (int) Transactions.bytes(transaction);
        return writes.send("kv.transaction", bytes, () -> request(transaction, bytes), RemoteTransactions::result);
    }

    @Override
    public Flux<KeyState> statesAfter(String key, long revision) {
        return Flux.defer(() -> new KeyStates(writes.calls(), key, revision).follow(writes.loop()));
    }

    private Document request(KeyTransaction transaction, int bytes) {
        Document request = new Document()
                .with(
                        "if",
                        transaction.getChecksList().stream().map(this::check).toArray(Document[]::new))
                .with(
                        "then",
                        transaction.getStepsList().stream()
                                .map(RemoteTransactions::step)
                                .toArray(Document[]::new))
                .with("secret", Transactions.sessionOf(transaction) == 0 ? null : secret.toByteArray());
        if (bytes > SMALL_BYTES && request.toJson().length > MAX_JSON_BYTES) {
            throw new RaftException.Rejected(
                    "a transaction has at most " + MAX_JSON_BYTES + " bytes in JSON, and this one has more");
        }
        return request;
    }

    private Document check(Check check) {
        if (check.hasHeld()) {
            return new Document()
                    .with("lock", lockPrefix + check.getHeld().getName())
                    .with("fence", check.getHeld().getFence());
        }
        Document ofKey = new Document().with("key", check.getKey().toStringUtf8());
        if (check.hasSession()) {
            return ofKey.with("session", check.getSession());
        }
        Condition condition = check.getCondition();
        return condition.getKind() == Condition.Kind.REVISION
                ? ofKey.with("revision", condition.getRevisions(0))
                : ofKey.with("exists", condition.getKind() == Condition.Kind.PRESENT);
    }

    private static Document step(Step step) {
        String key = step.getKey().toStringUtf8();
        if (step.getKind() != Step.Kind.PUT) {
            return new Document().with(step.getKind() == Step.Kind.DELETE ? "delete" : "deletePrefix", key);
        }
        Document put =
                new Document().with("put", key).with("value", step.getValue().toByteArray());
        return switch (step.getLifetimeCase()) {
            case TTL_MILLIS ->
                put.with("ttl", Duration.ofMillis(step.getTtlMillis()).toString());
            case KEEP -> put.with("ttl", "keep");
            case SESSION -> put.with("session", step.getSession());
            case LIFETIME_NOT_SET -> put;
        };
    }

    /** The servers remember these refusals as the write's result. So they are answers, also after a try with an unknown outcome. */
    private static Mono<Result> result(Mono<Document> answer) {
        return answer.map(done ->
                        Result.newBuilder().setRevision(done.number("revision")).build())
                .onErrorResume(
                        Failure.ofType(Failure.PRECONDITION), failed -> Mono.just(conditionFailed((Failure) failed)))
                .onErrorReturn(
                        Failure.ofType(Failure.SESSION_ENDED),
                        Result.newBuilder()
                                .setOutcome(Result.Outcome.NO_SESSION)
                                .build());
    }

    private static Result conditionFailed(Failure failure) {
        return Result.newBuilder()
                .setOutcome(Result.Outcome.CONDITION_FAILED)
                .setCheck(failure.condition())
                .setRevision(failure.revision())
                .build();
    }
}
