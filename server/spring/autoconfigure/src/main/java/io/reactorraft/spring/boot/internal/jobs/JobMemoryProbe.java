package io.reactorraft.spring.boot.internal.jobs;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Whether the group remembers jobs yet. It does not during the rollout that brings the memory, and never ceases to. Thread-safe. */
final class JobMemoryProbe {
    private static final Logger LOG = LoggerFactory.getLogger(JobMemoryProbe.class);
    private static final Duration PAUSE = Duration.ofSeconds(5);

    private final Mono<Boolean> question;
    private final Sinks.Empty<Void> begun = Sinks.empty();
    private final AtomicBoolean isWatched = new AtomicBoolean();
    private final AtomicBoolean wasMissing = new AtomicBoolean();
    private volatile boolean hasBegun;

    /** @param question must never give a stale false */
    JobMemoryProbe(Mono<Boolean> question) {
        this.question = question;
    }

    /** Completes once the group remembers jobs. Asks again and again, until {@code end}. */
    Mono<Void> begun(Mono<Void> end) {
        if (isWatched.compareAndSet(false, true)) {
            ask().filter(remembers -> remembers)
                    .repeatWhenEmpty(again -> again.delayElements(PAUSE))
                    .takeUntilOther(end)
                    .subscribe();
        }
        return begun.asMono();
    }

    /** Whether the group has just said that it remembers no jobs. Without an answer, another instance may claim the firing. Blocks. */
    boolean isMissing() {
        boolean isMissing = !hasBegun && !ask().blockOptional().orElse(true);
        if (isMissing && wasMissing.compareAndSet(false, true)) {
            LOG.warn(
                    "The group remembers no jobs yet, since some members or servers lack the upgrade or reactor-raft.jobs.memory."
                            + " Until then, a firing that is due while nobody leads is lost");
        }
        return isMissing;
    }

    /** Empty: no answer. */
    private Mono<Boolean> ask() {
        return question.doOnNext(this::answered)
                .doOnError(failed -> LOG.debug("The group does not say whether it remembers jobs", failed))
                .onErrorComplete();
    }

    private void answered(boolean remembers) {
        if (remembers) {
            hasBegun = true;
            if (begun.tryEmitEmpty().isSuccess() && wasMissing.get()) {
                LOG.info("The group remembers jobs from now on");
            }
        }
    }
}
