package io.reactorraft.spring.boot.internal.shedlock;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.spring.boot.internal.shedlock.ShedLockHolds.Hold;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import net.javacrumbs.shedlock.core.ClockProvider;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.util.retry.Retry;
import reactor.util.retry.RetryBackoffSpec;

/**
 * Takes and unlocks ShedLock's locks through handovers, outages and the shutdown. A take is repeated for {@link #TIMEOUT}. An unlock is
 * repeated until the group has committed it, or the lock has expired. Thread-safe; signals on Reactor's threads.
 */
final class ShedLocks {
    /** How long a caller waits for the group. */
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** How often the entries of dead instances and earlier releases are removed. */
    static final Duration SWEEP_INTERVAL = Duration.ofMinutes(1);

    /** With so many unlocks under way, takes are refused. */
    static final int MAX_UNLOCKS = 10_000;

    static final RetryBackoffSpec BACKOFF =
            Retry.backoff(Long.MAX_VALUE, Duration.ofMillis(10)).maxBackoff(Duration.ofMillis(250));

    private static final Logger LOG = LoggerFactory.getLogger(ShedLocks.class);
    private static final Duration POLL = Duration.ofMillis(20);

    private final ShedLockHolds holds = new ShedLockHolds();
    private final Sinks.Empty<Void> ended = Sinks.empty();
    private final ShedLockTable table;
    private final PendingUnlocks unlocks;
    private final BooleanSupplier closing;

    /** @param closing whether the shutdown has begun */
    ShedLocks(SharedMap<ShedLockEntry> map, SavedUnlocks saved, Scheduler files, BooleanSupplier closing) {
        this.table = new ShedLockTable(map, holds);
        this.unlocks = new PendingUnlocks(table, saved, files, ended.asMono());
        this.closing = closing;
    }

    /** Resumes the unlocks of the last run, and begins to sweep. On a thread that may block. */
    void start() {
        unlocks.resume();
        Flux.interval(Duration.ZERO, SWEEP_INTERVAL)
                .takeWhile(tick -> !closing.getAsBoolean())
                .onBackpressureDrop()
                .flatMap(tick -> sweep(), 1)
                .takeUntilOther(ended.asMono())
                .subscribe();
    }

    private Mono<Void> sweep() {
        holds.forgetExpired();
        return table.sweep(Long.MAX_VALUE)
                .doOnError(error -> LOG.debug("Expired locks of ShedLock stay until the next sweep", error))
                .onErrorComplete();
    }

    /** Empty if somebody else has the lock, or the shutdown has begun. After an error, nobody is left with the lock. */
    Mono<Hold> take(String name, Instant until) {
        if (unlocks.size() >= MAX_UNLOCKS) {
            return Mono.error(new RaftException.Overloaded(
                    "the group has yet to commit " + MAX_UNLOCKS + " unlocks of this instance", TIMEOUT));
        }
        Hold hold = holds.newHold(name);
        Instant began = ClockProvider.now();
        AtomicBoolean inDoubt = new AtomicBoolean();
        Mono<Boolean> attempt = Mono.defer(() -> closing.getAsBoolean()
                        ? Mono.just(false)
                        // The wait for the group must not use up the time of the job.
                        : table.take(hold, until.plus(Duration.between(began, ClockProvider.now())), closing))
                .doOnError(RaftException.OutcomeUnknown.class, unknown -> inDoubt.set(true));
        // A job that has ended here must not keep its own next run out.
        return patiently(unlocks.of(name), attempt)
                .doOnError(error -> abandon(hold, inDoubt.get() || error instanceof TimeoutException))
                .mapNotNull(taken -> {
                    if (!taken) {
                        abandon(hold, inDoubt.get());
                    }
                    return taken ? hold : null;
                });
    }

    private void abandon(Hold hold, boolean inDoubt) {
        ShedLockUnlock unlock = new ShedLockUnlock(hold.name(), hold.id(), Instant.EPOCH, hold.close(), true);
        if (inDoubt && unlock.isNeeded()) {
            unlocks.begin(unlock, hold::forget);
        } else {
            hold.forget();
        }
    }

    /** False if the lock has expired. After an error the lock is still held, and can be unlocked. */
    Mono<Boolean> extend(Hold hold, Instant until) {
        return patiently(Mono.empty(), Mono.defer(() -> table.extend(hold, until)))
                .doOnNext(extended -> {
                    if (!extended) {
                        hold.forget();
                    }
                });
    }

    private static Mono<Boolean> patiently(Mono<Void> first, Mono<Boolean> attempt) {
        AtomicReference<Throwable> latest = new AtomicReference<>();
        Retry retry = BACKOFF.filter(
                error -> RaftException.retryable(error) || error instanceof RaftException.OutcomeUnknown);
        return first.then(attempt.doOnError(latest::set).retryWhen(retry))
                .timeout(TIMEOUT, Mono.error(() -> late(latest.get())));
    }

    private static TimeoutException late(@Nullable Throwable latest) {
        TimeoutException late = new TimeoutException("the group did not commit the request within "
                + TIMEOUT.toSeconds() + " s" + (latest == null ? "" : ": " + latest.getMessage()));
        late.initCause(latest);
        return late;
    }

    /** Begins at once. Returns whether the unlock was committed within {@link #TIMEOUT}; if not, the unlock goes on. Never fails. */
    Mono<Boolean> unlock(Hold hold, Instant atLeastUntil) {
        ShedLockUnlock unlock = new ShedLockUnlock(hold.name(), hold.id(), atLeastUntil, hold.close(), false);
        return unlocks.begin(unlock, hold::forget).timeout(TIMEOUT, Mono.just(false));
    }

    /**
     * For the shutdown: waits for the jobs that hold a lock, then for {@link #TIMEOUT} for their unlocks. Afterwards nothing is repeated.
     * The lock of a job that still runs is left alone, since nobody can end that job.
     */
    Mono<Void> drain(Duration limitForJobs) {
        return await(() -> holds.atWork().isEmpty(), limitForJobs)
                .then(Mono.fromRunnable(this::warnOfJobs))
                .then(await(() -> !holds.anyUnlocks() && unlocks.size() == 0, TIMEOUT))
                .then(Mono.fromRunnable(ended::tryEmitEmpty));
    }

    private static Mono<Void> await(BooleanSupplier reached, Duration limit) {
        return Flux.interval(Duration.ZERO, POLL)
                .onBackpressureDrop()
                .any(tick -> reached.getAsBoolean())
                .timeout(limit, Mono.empty())
                .then();
    }

    private void warnOfJobs() {
        List<String> names = holds.atWork();
        if (!names.isEmpty()) {
            LOG.warn(
                    "The Raft node stops while these ShedLock locks are held: {}. They stay until lockAtMostFor is over. To wait"
                            + " longer for their jobs, raise spring.lifecycle.timeout-per-shutdown-phase.",
                    names);
        }
    }
}
