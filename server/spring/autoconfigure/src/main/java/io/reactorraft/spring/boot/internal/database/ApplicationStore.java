package io.reactorraft.spring.boot.internal.database;

import io.reactorraft.spi.GroupStore;
import io.reactorraft.spring.boot.InvalidRaftPropertyException;
import io.reactorraft.spring.boot.internal.form.Exclusions;
import io.reactorraft.spring.boot.internal.form.Form;
import io.reactorraft.spring.boot.internal.form.Runner;
import io.reactorraft.spring.boot.internal.form.TestWithoutGroup;
import io.reactorraft.spring.boot.internal.lifecycle.Shutdown;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;
import reactor.core.publisher.Mono;

/**
 * Manages the life cycle of the {@link GroupStore} in a Spring application. This bean creates the store from the
 * application's database, has the table checked after the migrations, and closes the store. The node depends on this
 * bean, and this bean depends on the database's bean. So Spring closes the database only after the node has saved its
 * state at a shutdown.
 *
 * <p>Every application with a node has this bean, even without a database. Ahead-of-time processing fixes the set of
 * beans, and {@code reactor-raft.discovery.database} may have a different value at run time.
 *
 * <p><b>Threads.</b> Spring calls this bean while it starts and closes the context. Any thread may call
 * {@link #prepare}.
 */
public final class ApplicationStore implements SmartInitializingSingleton, DisposableBean {
    public static final String BEAN = "raftApplicationStore";

    private static final Logger LOG = LoggerFactory.getLogger(ApplicationStore.class);
    private static final String SQL = "io.reactorraft.sql.SqlGroupStore";

    private final ConfigurableListableBeanFactory beans;
    private final Environment environment;

    /** The setup of the table. It is null before {@link #make}, and for a store that is not an SQL store. */
    private volatile @Nullable TableSetup table;

    private volatile @Nullable TestRecords testRecords;

    /** Whether this bean has created the store, and so must close it. Spring closes a store that is a bean itself. */
    private volatile boolean ownsStore;

    public ApplicationStore(ConfigurableListableBeanFactory beans, Environment environment) {
        this.beans = beans;
        this.environment = environment;
    }

    /**
     * Creates the store, which connects at its first call. {@code DiscoveredNode} calls this once, to build the node.
     */
    public GroupStore make() {
        DatabaseProperties properties = beans.getBean(DatabaseProperties.class);
        String name = new DatabaseChoice(beans).beanName(properties.databaseBean());
        Object bean = beans.getBean(name);
        beans.registerDependentBean(name, BEAN);
        GroupStore store = bean instanceof GroupStore own ? own : inDatabase(name, bean);
        boolean isTest = TestWithoutGroup.isTest(beans);
        if (DatabaseChoice.isPresent(SQL)) {
            boolean hasUrl = bean instanceof GroupStore
                    || Exclusions.isSet(
                            environment, bean instanceof DataSource ? "spring.datasource.url" : "spring.r2dbc.url");
            boolean acceptsLoss = Binder.get(environment)
                    .bind(Form.ACCEPT_LOSS_PROPERTY, Boolean.class)
                    .orElse(false);
            table = TableSetup.of(
                    store,
                    properties.initializeSchema(),
                    new TableSetup.Demands(isTest, hasUrl, acceptsLoss),
                    Migrations.schemaAdvice(environment));
        }
        LOG.info("The group meets in the bean '{}'", name);
        if (!TestWithoutGroup.hasOwnRecords(beans, environment)) {
            return store;
        }
        LOG.info(
                "This test has a group of its own, at a free port of the loopback address. Set {}=false for tests that share a group",
                Form.STANDALONE_PROPERTY);
        TestRecords records = new TestRecords(store, beans.getBean(Shutdown.class)::hasBegun);
        testRecords = records;
        return records;
    }

    private GroupStore inDatabase(String name, Object bean) {
        if (!DatabaseChoice.isPresent(SQL)) {
            throw InvalidRaftPropertyException.of(
                    Form.DATABASE_PROPERTY,
                    "reactor-raft-sql is not on the class path",
                    "Add io.reactorraft:reactor-raft-spring-boot-starter, which brings it.");
        }
        ownsStore = true;
        return bean instanceof DataSource source ? JdbcSource.store(name, source) : R2dbcSource.store(name, bean);
    }

    /**
     * Checks the table, and creates it if the properties allow that. Repeated calls share one attempt.
     * {@code EarlyStart} calls this method if a bean needs the group before all beans exist.
     *
     * @param isBeanMaker whether the caller is the thread that creates the context's beans. Only that thread runs the
     *     migrations first, waits for the check, and can fail the start. For other threads, a failure is logged
     */
    public void prepare(boolean isBeanMaker) {
        TableSetup setup = table;
        if (setup != null && isBeanMaker) {
            Migrations.run(beans);
            setup.firstAttempt().block();
        } else if (setup != null) {
            setup.firstAttempt().subscribe(null, missing -> LOG.error("No group can begin. {}", missing.getMessage()));
        }
    }

    /** Checks the table at the start. A training run, which exits after the refresh, is skipped: it has no database. */
    @Override
    public void afterSingletonsInstantiated() {
        if (Form.hasDatabase(environment)
                && !"onRefresh".equalsIgnoreCase(SpringProperties.getProperty("spring.context.exit"))) {
            // With lazy initialization, the node and its store do not exist until this bean is requested.
            beans.getBean(Runner.class);
            prepare(true);
        }
    }

    /** Removes a test's records, and closes the store if this bean owns it. The node has already stopped. */
    @Override
    public void destroy() {
        TestRecords records = testRecords;
        if (records != null) {
            await(records.removeAll());
        }
        TableSetup setup = table;
        if (setup != null) {
            setup.end();
            if (ownsStore) {
                await(setup.closeStore());
            }
        }
    }

    private static void await(Mono<Void> lastCall) {
        lastCall.timeout(GroupStore.PATIENCE)
                .doOnError(failed -> LOG.debug("A last call to the store has failed", failed))
                .onErrorComplete()
                .toFuture()
                .join();
    }
}
