package io.reactorraft.spring.boot;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.boot.internal.host.FallbackBean;
import io.reactorraft.spring.boot.internal.lifecycle.Shutdown;
import io.reactorraft.spring.boot.internal.node.EarlyStart;
import io.reactorraft.spring.boot.internal.node.NodeAssembly;
import io.reactorraft.spring.boot.internal.properties.RaftProperties;
import io.reactorraft.spring.boot.internal.shedlock.MapLockProvider;
import io.reactorraft.spring.boot.internal.shedlock.OnlyWrappingLockProviders;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.util.StringUtils;

/**
 * Stores ShedLock's locks in the shared map of the Raft group. ShedLock's locks expire by time and may outlive the
 * process that acquired them, so the group's session-based locks are not suitable. Like ShedLock's own providers, this
 * provider relies on the clocks of the instances. Thread-safe.
 *
 * <p>The starter registers this provider unless the application defines one. To wrap it, create it yourself:
 *
 * <pre>{@code
 * new KeepAliveLockProvider(new RaftLockProvider(context), executor)
 * }</pre>
 *
 * <p>During startup, acquiring a lock waits for the instance to join its first group, for up to
 * {@code reactor-raft.start-timeout} from the start of the node.
 *
 * <p>After that, each call waits uninterruptibly for the group for at most 10 seconds. On a timeout, {@code lock} and
 * {@code extend} throw a {@link LockException}, while {@code unlock} returns and is retried in the background. No lock
 * is granted once the context has started to close.
 *
 * <ul>
 *   <li>The wait during startup blocks the scheduler's thread. {@code lockAtMostFor} and {@code lockAtLeastFor} are
 *       measured from its end.
 *   <li>If the group grants a request after its timeout, the lock is released automatically.
 *   <li>After a failed extension, the lock remains valid until its old or its requested expiry, whichever is earlier.
 *   <li>An unlock is retried until the group has committed it or the lock expires. While 10,000 unlocks are pending,
 *       the instance acquires no more locks.
 *   <li>An unlock that takes longer than one second is saved in the subdirectory {@code shedlock} of {@code data-dir},
 *       and is retried after a restart. If an instance without a data directory shuts down with a pending unlock, the
 *       lock remains until {@code lockAtMostFor} has passed.
 * </ul>
 *
 * <p>The locks are stored in the reserved map {@code shedlock}. Each uses 106 bytes plus its name of up to 503
 * characters, and counts towards the limit of all maps. The entry is removed when the lock is released, or when
 * {@code lockAtLeastFor} has passed if that is later, so you can use many different names. Expired entries are removed
 * once a minute, and whenever the map is full.
 *
 * <p>The starter registers its provider after all configuration classes, so {@code @ConditionalOnBean} does not see it.
 * A {@code @Primary} bean can inject and wrap it as an {@link ExtensibleLockProvider}. If your ShedLock ignores
 * {@code @Primary}, select your bean with {@code @LockProviderToUse}.
 */
public final class RaftLockProvider implements ExtensibleLockProvider {
    /** The default of Spring Boot. */
    private static final Duration SHUTDOWN_PHASE = Duration.ofSeconds(30);

    private final MapLockProvider locks;

    /** Creates a provider that looks up the {@link Coordination} bean when the first lock is requested. */
    public RaftLockProvider(ConfigurableApplicationContext context) {
        Shutdown shutdown = context.getBeanProvider(Shutdown.class).getIfAvailable();
        EarlyStart early = context.getBeanProvider(EarlyStart.class).getIfAvailable(EarlyStart::neverNeeded);
        this.locks = new MapLockProvider(
                () -> context.getBean(Coordination.class),
                dataDir(context),
                shutdown == null ? context::isClosed : shutdown::hasBegun,
                early::awaitFirstGroup);
        if (shutdown != null) {
            Duration limit = Binder.get(context.getEnvironment())
                    .bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
                    .orElse(SHUTDOWN_PHASE);
            shutdown.beforeNodeStops(() -> locks.drain(limit));
        }
        if (locks.hasSavedUnlocks()) { // other instances wait for these unlocks, also if no job is due here
            context.addApplicationListener(new Resumption());
        }
    }

    /** Defines a provider of this name if the application has none, or one that wraps it. */
    static FallbackBean asFallback(String name) {
        return new FallbackBean(name, RaftLockProvider.class, LockProvider.class, OnlyWrappingLockProviders::areAllIn);
    }

    private static @Nullable Path dataDir(ConfigurableApplicationContext context) {
        RaftProperties properties =
                context.getBeanProvider(RaftProperties.class).getIfAvailable();
        return properties == null || !StringUtils.hasText(properties.dataDir())
                ? null
                : NodeAssembly.dataDir(properties);
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration wanted) {
        return locks.lock(wanted);
    }

    private final class Resumption implements ApplicationListener<ContextRefreshedEvent> {
        @Override
        public void onApplicationEvent(ContextRefreshedEvent event) {
            locks.resume();
        }
    }
}
