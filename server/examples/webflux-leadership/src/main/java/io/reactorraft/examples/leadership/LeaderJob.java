package io.reactorraft.examples.leadership;

import io.reactorraft.Leadership;
import io.reactorraft.RaftNode;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** Work without an end that only the leader does. It begins and ends with leadership. */
@Profile("!client")
@Component
class LeaderJob {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderJob.class);
    private static final Duration PERIOD = Duration.ofMillis(200);

    /** Always the same: a wait that doubles would last for days after some failures, however long ago they were. */
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);

    private final AtomicReference<Progress> progress = new AtomicReference<>(new Progress(false, 0, 0));

    /**
     * How far the job is on this instance.
     *
     * @param term of the leadership in which it runs, or ran last
     */
    record Progress(boolean running, long term, long rounds) {
        Progress worked(long leadership) {
            return running && term == leadership ? new Progress(true, term, rounds + 1) : this;
        }

        Progress ended() {
            return new Progress(false, term, rounds);
        }
    }

    LeaderJob(RaftNode<Long, Long> node) {
        node.whileLeader(this::job)
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, PAUSE_AFTER_FAILURE)
                        .doBeforeRetry(failed -> LOG.warn("The job failed, and starts again", failed.failure())))
                .subscribe(round -> {}, error -> LOG.error("The job has ended", error));
    }

    Progress progress() {
        return Objects.requireNonNull(progress.get());
    }

    private Flux<Long> job(Leadership leadership) {
        return Flux.interval(Duration.ZERO, PERIOD)
                .onBackpressureDrop()
                .concatMap(round -> work(leadership.term(), round))
                .doOnSubscribe(subscription -> {
                    progress.set(new Progress(true, leadership.term(), 0));
                    LOG.info("The job begins in term {}", leadership.term());
                })
                .doFinally(signal -> {
                    progress.updateAndGet(Progress::ended);
                    LOG.info("The job of term {} ends", leadership.term());
                });
    }

    /** A real job would call another system here and hand it the term, so that it can refuse an older one. */
    private Mono<Long> work(long term, long round) {
        return Mono.fromSupplier(() -> {
            progress.updateAndGet(now -> now.worked(term)); // a round that outlives its leadership is not counted
            return round;
        });
    }
}
