package io.reactorraft.spring.boot.internal.jobs;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Finds out whether the group remembers jobs yet. During the rollout that introduces the memory, the group does not,
 * and {@link RememberedJobs} runs the jobs by plain timers. This class says when those timers must give way to claims.
 * Once the memory has begun it stays, so a positive answer is cached. Thread-safe.
 */
final class JobMemoryProbe {
    private static final Logger LOG = LoggerFactory.getLogger(JobMemoryProbe.class);
    private static final Duration PAUSE = Duration.ofSeconds(5);

    private final Mono<Boolean> question;
    private final Sinks.Empty<Void> begun = Sinks.empty();

    /** Whether the polling has started. All jobs share one poll. */
    private final AtomicBoolean isWatched = new AtomicBoolean();

    /** Whether the warning about the missing memory was logged. */
    private final AtomicBoolean wasMissing = new AtomicBoolean();

    private volatile boolean hasBegun;

    /**
     * Creates a probe that asks nothing yet.
     *
     * @param question asks the group whether it remembers jobs. It must never emit a stale false, or a timer could run
     *     a firing that is also claimed
     */
    JobMemoryProbe(Mono<Boolean> question) {
        this.question = question;
    }

    /** Completes once the group remembers jobs. Polls until then, or until the first caller's {@code end} completes. */
    Mono<Void> begun(Mono<Void> end) {
        if (isWatched.compareAndSet(false, true)) {
            ask().filter(remembers -> remembers)
                    .repeatWhenEmpty(again -> again.delayElements(PAUSE))
                    .takeUntilOther(end)
                    .subscribe();
        }
        return begun.asMono();
    }

    /**
     * Asks the group, and returns whether it remembers no jobs. Returns false if the group does not answer, since
     * another instance may then claim the firing. Blocks the calling thread.
     */
    boolean isMissing() {
        boolean isMissing = !hasBegun && !ask().blockOptional().orElse(true);
        if (isMissing && wasMissing.compareAndSet(false, true)) {
            LOG.warn("The group remembers no jobs yet, since some members or servers run an older release."
                    + " Until all are upgraded, a firing that is due while nobody leads is lost");
        }
        return isMissing;
    }

    /** Asks once, and completes empty if the group does not answer. */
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
