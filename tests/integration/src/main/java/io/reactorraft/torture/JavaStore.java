package io.reactorraft.torture;

import io.reactorraft.RaftException;
import io.reactorraft.client.Keys;
import io.reactorraft.client.Written;
import io.reactorraft.torture.StoreClient.Answer;
import io.reactorraft.torture.StoreClient.Kind;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** The store through the Java client, which chooses its server by itself. */
record JavaStore(Keys<String> keys, StoreClient.Acknowledged acknowledged) implements Store {

    @Override
    public Answer read(String url, String key, Duration patience) throws InterruptedException {
        return await(keys.get(key)
                .map(found -> new Answer(Kind.DONE, found.value(), found.revision(), 0))
                .defaultIfEmpty(Answer.of(Kind.NOTHING))
                .timeout(patience)
                .onErrorReturn(
                        error -> error instanceof TimeoutException || error instanceof RaftException.OutcomeUnknown,
                        Answer.of(Kind.NOT_APPLIED)));
    }

    @Override
    public Answer write(String url, String key, String value, @Nullable Long condition, @Nullable String idempotencyKey)
            throws InterruptedException {
        Mono<Written> write = condition == null
                ? keys.put(key, value).map(revision -> new Written(true, revision))
                : keys.putIf(key, value, condition);
        Answer answer = await(write.map(written ->
                        new Answer(written.applied() ? Kind.DONE : Kind.NOTHING, null, written.revision(), 0))
                .onErrorReturn(RaftException.OutcomeUnknown.class, Answer.of(Kind.UNKNOWN)));
        if (answer.kind() == Kind.DONE) {
            acknowledged.acknowledged(key, value, answer.revision());
        }
        return answer;
    }

    private static Answer await(Mono<Answer> call) throws InterruptedException {
        try {
            return Objects.requireNonNull(call.toFuture().get());
        } catch (ExecutionException failed) {
            Throwable why = failed.getCause();
            if (why instanceof RaftException.NotLeader || why instanceof RaftException.Overloaded) {
                return Answer.of(Kind.NOT_APPLIED);
            }
            throw new ViolationException("an error that no Java client may get: " + why);
        }
    }

    @Override
    public boolean retriesByItself() {
        return true;
    }
}
