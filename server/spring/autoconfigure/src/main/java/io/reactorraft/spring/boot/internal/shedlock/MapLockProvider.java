package io.reactorraft.spring.boot.internal.shedlock;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.spi.internal.RaftSchedulers;
import io.reactorraft.spring.boot.internal.shedlock.ShedLockHolds.Hold;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** ShedLock's blocking calls on top of {@link ShedLocks}, which begins its work when the first lock is wanted. Thread-safe. */
public final class MapLockProvider implements ExtensibleLockProvider {
    private static final Logger LOG = LoggerFactory.getLogger(MapLockProvider.class);

    private final SavedUnlocks saved;
    private final BooleanSupplier closing;
    private final BooleanSupplier firstGroup;
    private final Supplier<Coordination> coordination;
    private volatile @Nullable ShedLocks started;

    /**
     * @param dataDir where unlocks are saved for the next start; null: nowhere
     * @param closing whether the shutdown has begun
     * @param firstGroup waits until the instance has had a group, and answers whether the take is to go on
     */
    public MapLockProvider(
            Supplier<Coordination> coordination,
            @Nullable Path dataDir,
            BooleanSupplier closing,
            BooleanSupplier firstGroup) {
        this.firstGroup = firstGroup;
        this.saved = new SavedUnlocks(dataDir);
        this.closing = closing;
        this.coordination = coordination;
    }

    /** Asks for the coordination outside the monitor, since Spring may have a lock of its own around that. */
    private ShedLocks locks() {
        ShedLocks running = started;
        return running == null ? start(coordination.get()) : running;
    }

    private synchronized ShedLocks start(Coordination raft) {
        ShedLocks made = started;
        if (made == null) {
            made = new ShedLocks(
                    raft.map(ShedLockEntry.MAP, ShedLockEntry.CODEC), saved, RaftSchedulers.blocking(), closing);
            made.start();
            started = made;
        }
        return made;
    }

    /** Whether the last run has left unlocks. Reads the data directory. */
    public boolean hasSavedUnlocks() {
        return !saved.all().isEmpty();
    }

    /** Begins the saved unlocks now, and not with the first lock. */
    public void resume() {
        var _ = locks();
    }

    /** For the shutdown: waits for the jobs that hold a lock, and then for their unlocks. */
    public Mono<Void> drain(Duration limitForJobs) {
        ShedLocks running = started;
        return running == null ? Mono.empty() : running.drain(limitForJobs);
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration asked) {
        Instant began = ClockProvider.now();
        if (closing.getAsBoolean()
                || !Boolean.TRUE.equals(await("take", asked, () -> Mono.just(firstGroup.getAsBoolean())))
                || closing.getAsBoolean()) {
            return Optional.empty();
        }
        LockConfiguration wanted = later(asked, Duration.between(began, ClockProvider.now()));
        Hold hold = await("take", wanted, () -> locks().take(wanted.getName(), wanted.getLockAtMostUntil()));
        return hold == null ? Optional.empty() : Optional.of(new HeldLock(wanted, hold));
    }

    /** All instances get their first group at once. If the wait used {@code lockAtLeastFor} up, each would run the job in turn. */
    private static LockConfiguration later(LockConfiguration lock, Duration waited) {
        Instant created = lock.getLockAtMostUntil().minus(lock.getLockAtMostFor());
        return new LockConfiguration(
                created.plus(waited), lock.getName(), lock.getLockAtMostFor(), lock.getLockAtLeastFor());
    }

    /** Ignores an interrupt, and leaves its flag set: a caller that left now could not tell whether it has the lock. */
    private static <T> @Nullable T await(String verb, LockConfiguration lock, Supplier<Mono<T>> request) {
        if (Schedulers.isInNonBlockingThread()) {
            throw new IllegalStateException(
                    "ShedLock blocks, and the thread " + Thread.currentThread().getName() + " must not");
        }
        try {
            return request.get().toFuture().join();
        } catch (CompletionException failed) {
            Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
            throw new LockException(
                    "Could not " + verb + " the lock '" + lock.getName() + "' in the Raft group: " + cause.getMessage(),
                    cause);
        }
    }

    private final class HeldLock extends AbstractSimpleLock {
        private final Hold hold;

        HeldLock(LockConfiguration configuration, Hold hold) {
            super(configuration);
            this.hold = hold;
        }

        @Override
        protected void doUnlock() {
            Mono<Boolean> committed = locks().unlock(hold, lockConfiguration.getLockAtLeastUntil());
            if (!Schedulers.isInNonBlockingThread() && !committed.toFuture().join()) {
                LOG.warn(
                        "The Raft group has not committed the unlock of '{}' yet. The job stays locked until this instance"
                                + " reaches a majority, or lockAtMostFor is over.",
                        hold.name());
            }
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration wanted) {
            Boolean extended = await("extend", wanted, () -> locks().extend(hold, wanted.getLockAtMostUntil()));
            return Boolean.TRUE.equals(extended) ? Optional.of(new HeldLock(wanted, hold)) : Optional.empty();
        }
    }
}
