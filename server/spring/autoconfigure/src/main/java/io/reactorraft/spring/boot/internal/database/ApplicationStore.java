package io.reactorraft.spring.boot.internal.database;

import io.reactorraft.spi.GroupStore;
import io.reactorraft.spring.boot.InvalidRaftPropertyException;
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
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;
import reactor.core.publisher.Mono;

/**
 * The store in which the application's group meets. Every application with a node has this bean, so the property may differ from that of
 * ahead-of-time processing. The node depends on this bean, and this bean on the database: so the state can be saved at a shutdown.
 */
public final class ApplicationStore implements SmartInitializingSingleton, DisposableBean {
    public static final String BEAN = "raftApplicationStore";

    private static final Logger LOG = LoggerFactory.getLogger(ApplicationStore.class);
    private static final String SQL = "io.reactorraft.sql.SqlGroupStore";

    private final ConfigurableListableBeanFactory beans;
    private final Environment environment;
    private volatile @Nullable TableSetup table;
    private volatile @Nullable TestRecords testRecords;
    private volatile boolean ownsStore;

    public ApplicationStore(ConfigurableListableBeanFactory beans, Environment environment) {
        this.beans = beans;
        this.environment = environment;
    }

    /** Makes the store, which connects at its first call. Called once, while the node is made. */
    public GroupStore make() {
        DatabaseProperties properties = beans.getBean(DatabaseProperties.class);
        String name = new DatabaseChoice(beans).beanName(properties.databaseBean());
        Object bean = beans.getBean(name);
        beans.registerDependentBean(name, BEAN);
        GroupStore store = bean instanceof GroupStore own ? own : inDatabase(name, bean);
        boolean isTest = TestWithoutGroup.isTest(beans);
        if (DatabaseChoice.isPresent(SQL)) {
            table = TableSetup.of(store, properties.initializeSchema(), isTest, Migrations.schemaAdvice(environment));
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
     * Has the table made and checked, unless that was done.
     *
     * @param isBeanMaker whether this thread may run the migrations first, and wait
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

    /** A training run has no database. With lazy beans, nothing has made the node and its store so far. */
    @Override
    public void afterSingletonsInstantiated() {
        if (Form.hasDatabase(environment)
                && !"onRefresh".equalsIgnoreCase(SpringProperties.getProperty("spring.context.exit"))) {
            beans.getBean(Runner.class);
            prepare(true);
        }
    }

    /** The node has stopped. Spring closes a store that is a bean. */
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
