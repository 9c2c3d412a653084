package io.reactorraft.spring.boot;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.boot.ShedLockHolds.Hold;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.util.StringUtils;
import org.springframework.util.function.SingletonSupplier;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Keeps ShedLock's locks in the shared map of the Raft group. They end by the clock, and may outlive the process that took them, so the
 * locks of the group cannot serve. As in ShedLock's own providers, the clocks of the instances are compared. Thread-safe.
 *
 * <p>The starter offers this provider unless the application has one. Make it yourself to wrap it:
 *
 * <pre>{@code
 * new KeepAliveLockProvider(new RaftLockProvider(context), executor)
 * }</pre>
 *
 * <p>Each call waits for the group for 10 seconds at most, and an interrupt does not end the wait. Then {@code lock} and {@code extend}
 * throw a {@link LockException}. {@code unlock} returns, and is repeated in the background. Once the context has begun to close, no lock is
 * granted.
 */
public final class RaftLockProvider implements ExtensibleLockProvider {
    private static final Logger LOG = LoggerFactory.getLogger(RaftLockProvider.class);

    /** The default of Spring Boot. */
    private static final Duration SHUTDOWN_PHASE = Duration.ofSeconds(30);

    private final ConfigurableApplicationContext context;
    private final @Nullable Shutdown shutdown;
    private final SavedUnlocks saved;
    private final Supplier<ShedLocks> locks = SingletonSupplier.of(this::start);

    /** @param context has the {@link Coordination}, which is asked for when the first lock is wanted */
    public RaftLockProvider(ConfigurableApplicationContext context) {
        this.context = context;
        this.shutdown = context.getBeanProvider(Shutdown.class).getIfAvailable();
        this.saved = new SavedUnlocks(dataDir(context));
        if (!saved.all().isEmpty()) { // other instances wait for these unlocks, also if no job is due here
            context.addApplicationListener(new Resumption());
        }
    }

    private static @Nullable Path dataDir(ConfigurableApplicationContext context) {
        RaftProperties properties =
                context.getBeanProvider(RaftProperties.class).getIfAvailable();
        return properties == null || !StringUtils.hasText(properties.dataDir())
                ? null
                : NodeAssembly.dataDir(properties);
    }

    private ShedLocks start() {
        Coordination raft = context.getBean(Coordination.class);
        ShedLocks started = new ShedLocks(raft.map(ShedLockEntry.MAP, ShedLockEntry.CODEC), saved, this::isClosing);
        if (shutdown != null) {
            Duration limit = Binder.get(context.getEnvironment())
                    .bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
                    .orElse(SHUTDOWN_PHASE);
            shutdown.beforeNodeStops(() -> started.drain(limit));
        }
        started.start();
        return started;
    }

    private boolean isClosing() {
        return shutdown == null ? context.isClosed() : shutdown.hasBegun();
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration wanted) {
        if (isClosing()) {
            return Optional.empty();
        }
        Hold hold = await("take", wanted, () -> locks.get().take(wanted.getName(), wanted.getLockAtMostUntil()));
        return hold == null ? Optional.empty() : Optional.of(new HeldLock(wanted, hold));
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
            Mono<Boolean> committed = locks.get().unlock(hold, lockConfiguration.getLockAtLeastUntil());
            if (!Schedulers.isInNonBlockingThread() && !committed.toFuture().join()) {
                LOG.warn(
                        "The Raft group has not committed the unlock of '{}' yet. The job stays locked until this instance"
                                + " reaches a majority, or lockAtMostFor is over.",
                        hold.name());
            }
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration wanted) {
            Boolean extended = await("extend", wanted, () -> locks.get().extend(hold, wanted.getLockAtMostUntil()));
            return Boolean.TRUE.equals(extended) ? Optional.of(new HeldLock(wanted, hold)) : Optional.empty();
        }
    }

    private final class Resumption implements ApplicationListener<ContextRefreshedEvent> {
        @Override
        public void onApplicationEvent(ContextRefreshedEvent event) {
            var unused = locks.get();
        }
    }
}
