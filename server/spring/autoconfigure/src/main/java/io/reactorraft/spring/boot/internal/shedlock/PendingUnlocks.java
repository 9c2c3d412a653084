package io.reactorraft.spring.boot.internal.shedlock;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import net.javacrumbs.shedlock.core.ClockProvider;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Repeats each unlock until the group has committed it, or the lock has expired. No caller can cancel that. An unlock that takes long is
 * saved, so the next start resumes it. Thread-safe; signals on Reactor's threads.
 */
final class PendingUnlocks {
    /** Longer than a handover, and far shorter than a shutdown may take. */
    static final Duration SAVE_AFTER = Duration.ofSeconds(1);

    private final Map<ShedLockUnlock, Mono<Boolean>> pending = new ConcurrentHashMap<>();
    private final ShedLockTable table;
    private final SavedUnlocks saved;
    private final Scheduler files;
    private final Mono<Void> ended;

    /** @param ended completes when the node takes no more requests */
    PendingUnlocks(ShedLockTable table, SavedUnlocks saved, Scheduler files, Mono<Void> ended) {
        this.table = table;
        this.saved = saved;
        this.files = files;
        this.ended = ended;
    }

    /** Begins the unlocks that the last run has saved. On a thread that may block. */
    void resume() {
        for (ShedLockUnlock unlock : saved.all()) {
            begin(unlock, () -> {})
                    .filter(done -> done)
                    .flatMap(done -> remove(unlock))
                    .subscribe();
        }
    }

    /**
     * Begins at once. Answers true when the lock needs no unlock any more, or false when the node has ended first. Never fails.
     *
     * @param whenDone runs before the answer true
     */
    Mono<Boolean> begin(ShedLockUnlock unlock, Runnable whenDone) {
        // Also after Stopped: the node may not have started yet, or its state machines may have halted for a while.
        Mono<Boolean> committed = Mono.defer(() -> table.unlock(unlock))
                .retryWhen(ShedLocks.BACKOFF.filter(error -> unlock.isNeeded()))
                .onErrorComplete() // the lock has expired, and a sweep removes its entry
                .then(Mono.fromRunnable(whenDone))
                .then(Mono.fromRunnable(() -> removeAtExpiry(unlock)))
                .thenReturn(true)
                .takeUntilOther(ended)
                .defaultIfEmpty(false)
                .cache();
        Mono<Boolean> outcome = committed
                .timeout(SAVE_AFTER, Mono.just(false))
                .flatMap(done -> done ? Mono.just(true) : keepSavedUntil(committed, unlock))
                .doOnNext(done -> pending.remove(unlock))
                .cache();
        pending.put(unlock, outcome);
        outcome.subscribe();
        return outcome;
    }

    private Mono<Boolean> keepSavedUntil(Mono<Boolean> committed, ShedLockUnlock unlock) {
        return blocking(() -> saved.save(unlock))
                .then(committed)
                .flatMap(done -> done ? remove(unlock).thenReturn(true) : Mono.just(false));
    }

    private Mono<Void> remove(ShedLockUnlock unlock) {
        return blocking(() -> saved.remove(unlock));
    }

    /** The files are an aid: a scheduler that refuses the work does not end the unlock. */
    private Mono<Void> blocking(Runnable work) {
        return Mono.<Void>fromRunnable(work).subscribeOn(files).onErrorComplete();
    }

    /** What {@code lockAtLeastFor} has left in the map. If the entry lasts long, or this fails, a sweep removes it. */
    private void removeAtExpiry(ShedLockUnlock unlock) {
        Duration left = Duration.between(ClockProvider.now(), unlock.atLeastUntil());
        if (!left.isNegative() && left.compareTo(ShedLocks.SWEEP_INTERVAL) < 0) {
            Mono.delay(left.plusMillis(1))
                    .then(Mono.defer(() -> table.removeIfUnused(unlock.name())))
                    .takeUntilOther(ended)
                    .onErrorComplete()
                    .subscribe();
        }
    }

    /** Completes when the unlocks of this name that are under way now are over. */
    Mono<Void> of(String name) {
        return Mono.when(pending.entrySet().stream()
                .filter(unlock -> unlock.getKey().name().equals(name))
                .map(Map.Entry::getValue)
                .toList());
    }

    int size() {
        return pending.size();
    }
}
