package io.reactorraft.coordination.internal.replica;

import io.reactorraft.coordination.internal.store.KeyTable;
import io.reactorraft.coordination.internal.store.Transactions;
import io.reactorraft.coordination.internal.threads.Workers;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * Proposes to delete the due keys of one table, one entry at a time. It only decides when such an entry is worth writing. The time of the
 * entry decides which keys go, so neither a wrong clock here nor a deposed leader can end a key early.
 *
 * @param firstDeadlineMillis of this replica, as {@link KeyTable#firstDeadlineMillis}
 * @param expire proposes the entry at each subscription, and answers how many keys it has deleted
 */
record KeyExpiry(Group group, Workers workers, LongSupplier firstDeadlineMillis, Mono<Integer> expire) {
    private static final Logger LOG = LoggerFactory.getLogger(KeyExpiry.class);

    /** No key lives for a shorter time, so each deadline is seen before it has passed. */
    private static final Duration MAX_PAUSE = Transactions.MIN_TTL;

    /** Deadlines within this time share an entry. It is also the pause of a follower while a key is due, since it may soon lead. */
    private static final Duration SHORT_PAUSE = Duration.ofMillis(100);

    /** A follower proposes once a key is overdue by so much. The leader may run a program that has the state, but does not use it. */
    private static final Duration FOLLOWER_DELAY = Duration.ofSeconds(15);

    /** Runs until it is cancelled. */
    Mono<Void> run() {
        return Mono.defer(this::poll)
                .doOnError(error ->
                        LOG.debug("{} could not delete the keys that are due, and tries again", group.id(), error))
                .onErrorReturn(SHORT_PAUSE)
                .flatMap(pause -> Mono.delay(pause, workers.owner()))
                .repeat()
                .then();
    }

    /** Returns the pause until the next poll. */
    private Mono<Duration> poll() {
        long deadline = firstDeadlineMillis.getAsLong();
        return deadline == KeyTable.NO_DEADLINE
                ? Mono.just(MAX_PAUSE)
                : group.time().flatMap(now -> expireIfDue(deadline - now.toEpochMilli()));
    }

    private Mono<Duration> expireIfDue(long millisLeft) {
        if (millisLeft > 0) {
            return Mono.just(
                    Duration.ofMillis(Math.max(SHORT_PAUSE.toMillis(), Math.min(millisLeft, MAX_PAUSE.toMillis()))));
        }
        if (!group.leads() && -millisLeft < FOLLOWER_DELAY.toMillis()) {
            return Mono.just(SHORT_PAUSE);
        }
        return expire.map(deleted -> switch (deleted) {
            case Transactions.MAX_CHANGES -> Duration.ZERO;
            case 0 -> MAX_PAUSE;
            default -> SHORT_PAUSE;
        });
    }
}
