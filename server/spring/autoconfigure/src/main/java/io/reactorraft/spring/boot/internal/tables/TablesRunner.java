package io.reactorraft.spring.boot.internal.tables;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.internal.table.LocalTables;
import io.reactorraft.coordination.internal.table.TableHost;
import io.reactorraft.coordination.internal.table.TableSource;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.spring.boot.internal.jobs.JobReadiness;
import io.reactorraft.spring.boot.internal.node.NodeReadiness;
import io.reactorraft.spring.boot.internal.node.NodeRunner;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.Ordered;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Makes the tables, verifies them before the application's runners, and lets their timers and events run from the application's readiness
 * until its shutdown begins. Thread-safe.
 *
 * <p>It injects no bean that depends on the node. Otherwise {@link NodeReadiness} would take it for a runner that needs a leader, also in an
 * application without tables.
 */
public final class TablesRunner implements ApplicationRunner, SmartLifecycle, Ordered {
    private static final Logger LOG = LoggerFactory.getLogger(TablesRunner.class);

    private final ApplicationContext context;
    private final TablesWatch watch;
    private final FirstVerification verification = new FirstVerification();
    private final Sinks.Empty<Void> begun = Sinks.empty();
    private final Sinks.Empty<Void> ended = Sinks.empty();
    private volatile @Nullable LocalTables made;
    private volatile boolean isRunning;

    public TablesRunner(ApplicationContext context, TablesWatch watch) {
        this.context = context;
        this.watch = watch;
    }

    /** A coordination that the application has written or mocked makes its tables in its own way. */
    public Tables make(Coordination coordination, TableSettings settings) {
        if (!(coordination instanceof TableSource source)) {
            return coordination.tables(settings);
        }
        TransactionTracing tracing = TransactionTracing.of(context);
        LocalTables tables = source.tables(settings, new TableHost() {
            @Override
            public <T> Mono<T> transaction(Mono<T> transaction) {
                return tracing.observe(transaction);
            }

            @Override
            public Mono<Void> workBegins() {
                return begun.asMono();
            }

            @Override
            public Mono<Void> workEnds() {
                return ended.asMono();
            }
        });
        made = tables;
        watch.follow(tables, verification::isRefused, begun.asMono(), ended.asMono());
        return tables;
    }

    @Override
    public void start() {
        isRunning = true;
        if (!NodeReadiness.waitsIn(context)) {
            begin();
        }
    }

    @Override
    public void run(ApplicationArguments arguments) {
        begin();
    }

    private void begin() {
        LocalTables found = made;
        if (found != null && !found.isUnused()) {
            context.getBeanProvider(NodeRunner.class).ifUnique(TablesRunner::awaitGroup);
            verification.await(found.verify(), ended.asMono(), FirstVerification.MAX_WAIT);
        }
        JobReadiness readiness = context.getBeanProvider(JobReadiness.class).getIfUnique(); // a test's slice has none
        (readiness == null ? Mono.<Void>empty() : readiness.ready())
                .subscribe(null, begun::tryEmitError, begun::tryEmitEmpty);
    }

    private static void awaitGroup(NodeRunner runner) {
        if (runner.node().status().leadership().leaderId() == null) {
            LOG.info("Waits for a leader of the group, to verify the tables. The application is not ready meanwhile");
        }
        runner.firstGroup().forRunners().block();
    }

    /** In the first phase of a shutdown. */
    @Override
    public void stop() {
        isRunning = false;
        ended.tryEmitEmpty();
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    /** Spring pauses the contexts of tests, but timers and events do not begin a second time. */
    @Override
    public boolean isPauseable() {
        return false;
    }

    /** After {@link NodeReadiness}. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE + 1;
    }
}
