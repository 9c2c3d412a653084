package io.reactorraft.spring.boot.internal.tables;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.table.ShapeException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * Compares the application's classes with those that the group has recorded. A refusal fails the start. A group that cannot answer does not,
 * because it may be waiting for the end of this very rollout, so the comparison continues in the background. Thread-safe.
 */
final class FirstVerification {
    /** How long the start waits for an answer, after it has waited for the group. */
    static final Duration MAX_WAIT = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(FirstVerification.class);
    private static final Duration FIRST_PAUSE = Duration.ofMillis(200);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(10);

    /** Completes when the start may continue, with the reason if the comparison is still to come. */
    private final CompletableFuture<@Nullable String> postponed = new CompletableFuture<>();

    private volatile @Nullable Throwable refusal;

    /** Blocks until the group has answered, or the limit is over. */
    void await(Mono<Void> verify, Mono<Void> end, Duration limit) {
        verify.doOnError(
                        error -> error instanceof RaftException.Overloaded || error instanceof RaftException.Stopped,
                        lasting -> postponed.complete(lasting.getMessage()))
                .retryWhen(Retry.backoff(Long.MAX_VALUE, FIRST_PAUSE)
                        .maxBackoff(MAX_PAUSE)
                        .filter(error -> error instanceof RaftException && !(error instanceof RaftException.Rejected)))
                .takeUntilOther(end)
                .subscribe(null, this::refused, () -> postponed.complete(null));
        String reason = postponed
                .completeOnTimeout("the group does not answer", limit.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        Throwable refused = refusal;
        if (refused != null) {
            throw new TablesRefusedException(
                    refused instanceof ShapeException
                            ? "Change the classes or the declarations as the message says, and deploy again. No row has changed, and the instances of"
                                    + " the earlier release can continue."
                            : "Remove that cause, and start again. On a laptop, set reactor-raft.standalone-dir=data.",
                    refused);
        }
        if (reason != null) {
            LOG.warn("The start continues, and the classes of the tables are compared later: {}", reason);
        }
    }

    private void refused(Throwable error) {
        refusal = error;
        if (!postponed.complete(null)) {
            LOG.error("The application has started, but its tables cannot be used", error);
        }
    }

    boolean isRefused() {
        return refusal != null;
    }
}
