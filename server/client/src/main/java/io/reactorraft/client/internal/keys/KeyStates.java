package io.reactorraft.client.internal.keys;

import io.reactorraft.RaftException;
import io.reactorraft.client.RevisionUnavailableException;
import io.reactorraft.client.internal.calls.Calls;
import io.reactorraft.client.internal.connection.Document;
import io.reactorraft.coordination.ChangeCause;
import io.reactorraft.coordination.internal.backend.KeyState;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.util.retry.Retry;

/** One subscription to the states of a registered key. Each request has the key as its prefix, so the right to read the key is enough. */
final class KeyStates {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final Logger LOG = LoggerFactory.getLogger(KeyStates.class);

    private final Calls calls;
    private final String key;
    private volatile long seen;
    private volatile boolean hasWarned;

    KeyStates(Calls calls, String key, long revision) {
        this.calls = calls;
        this.key = key;
        this.seen = revision;
    }

    /** Continues after a refusal, too, because a token may get its right back. */
    Flux<KeyState> follow(Scheduler timer) {
        return Flux.defer(() -> calls.watch(new Watch(key, seen + 1)::on))
                .filter(event -> event.change().key().equals(key))
                .concatMap(event ->
                        stateAt(event).doOnNext(state -> seen = event.change().revision()))
                .onErrorResume(
                        RevisionUnavailableException.class,
                        gap -> read(null)
                                .doOnNext(page -> seen = page.number("revision"))
                                .map(this::stateIn)
                                .concatWith(Mono.error(gap)))
                .doOnError(RaftException.Rejected.class, this::warnOnce)
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, RETRY_DELAY).scheduler(timer))
                .transform(calls::untilClosed);
    }

    private void warnOnce(RaftException refusal) {
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn("The registered key '{}' cannot be watched now: {}", key, refusal.getMessage());
        }
    }

    /** The event of a put does not name the session. An open watch outlasts a compaction, and the read does not. */
    private Mono<KeyState> stateAt(Watch.Event event) {
        seen = event.change().revision() - 1; // if the read fails, the watch resumes here
        return event.change().value() == null
                ? Mono.just(event.cause() == ChangeCause.WRITTEN ? KeyState.DELETED : KeyState.ENDED)
                : read(event.change().revision())
                        .map(this::stateIn)
                        .onErrorReturn(RevisionUnavailableException.class, KeyState.OWNER_UNKNOWN);
    }

    /** A range tells the store's revision even if the key has no value. */
    private Mono<Document> read(@Nullable Long revision) {
        Document request =
                new Document().with("prefix", key).with("revision", revision).with("limit", 1);
        return calls.read(connection -> connection.request("kv.range", request));
    }

    private KeyState stateIn(Document page) {
        return page.objects("entries").stream()
                .filter(entry -> entry.text("key").equals(key))
                .map(entry -> KeyState.present(entry.has("session") ? entry.number("session") : 0))
                .findFirst()
                .orElse(KeyState.MISSING);
    }
}
