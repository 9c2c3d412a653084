package io.reactorraft.spring.boot;

import io.reactorraft.Discovery;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.StateMachine;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.spring.boot.internal.database.ApplicationStore;
import io.reactorraft.spring.boot.internal.database.DatabaseProperties;
import io.reactorraft.spring.boot.internal.database.Migrations;
import io.reactorraft.spring.boot.internal.discovery.DiscoveredNode;
import io.reactorraft.spring.boot.internal.discovery.DiscoveryProperties;
import io.reactorraft.spring.boot.internal.discovery.GroupEvents;
import io.reactorraft.spring.boot.internal.discovery.GroupOutlook;
import io.reactorraft.spring.boot.internal.form.Form;
import io.reactorraft.spring.boot.internal.form.Instance;
import io.reactorraft.spring.boot.internal.form.KeepAlive;
import io.reactorraft.spring.boot.internal.form.OnForm;
import io.reactorraft.spring.boot.internal.form.OnRaftEnabled;
import io.reactorraft.spring.boot.internal.form.TestWithoutGroup;
import io.reactorraft.spring.boot.internal.host.OrderedEvents;
import io.reactorraft.spring.boot.internal.lifecycle.LeadershipStreams;
import io.reactorraft.spring.boot.internal.lifecycle.Leaving;
import io.reactorraft.spring.boot.internal.lifecycle.Shutdown;
import io.reactorraft.spring.boot.internal.node.DifferingInstance;
import io.reactorraft.spring.boot.internal.node.EarlyStart;
import io.reactorraft.spring.boot.internal.node.FirstDecisions;
import io.reactorraft.spring.boot.internal.node.InjectedNode;
import io.reactorraft.spring.boot.internal.node.NodeAssembly;
import io.reactorraft.spring.boot.internal.node.NodeEnding;
import io.reactorraft.spring.boot.internal.node.NodeLifecycle;
import io.reactorraft.spring.boot.internal.node.NodeParts;
import io.reactorraft.spring.boot.internal.node.NodeReadiness;
import io.reactorraft.spring.boot.internal.node.NodeRunner;
import io.reactorraft.spring.boot.internal.node.NodeTypes;
import io.reactorraft.spring.boot.internal.node.OutcomeProperties;
import io.reactorraft.spring.boot.internal.properties.RaftProperties;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Primary;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import reactor.core.publisher.Flux;

/**
 * Makes the application a member of a Raft group: a {@link RaftNode} that starts and stops with it.
 *
 * <h2>Beans</h2>
 *
 * <p>If you replace a default bean in an auto-configuration with {@code @ConditionalOnMissingBean}, give that
 * auto-configuration {@code @AutoConfigureOrder(-1)}. Otherwise, your bean is skipped with a warning. Of several nodes,
 * the starter manages only the {@code @Primary} one. {@code @LeaderOnly} and the leadership events are based on the
 * {@code RaftLeadership} bean.
 *
 * <p>With discovery, do not define a {@code Transport}, {@code LogStore} or {@code SnapshotStore} bean. Call
 * {@code transports}, {@code logStores} or {@code snapshotStores} in a {@link RaftNodeBuilderCustomizer}, because the
 * node needs new objects each time it joins a group.
 *
 * <p>With ahead-of-time processing, the deployment mode and the properties {@code enabled} and {@code jobs.memory} must
 * be the same at build time and at run time, and so must {@code ssl.bundle} with fixed members. The values of
 * {@code discovery.name} and {@code discovery.database} may differ. The processing opens neither the data directory nor
 * the port.
 *
 * <h2>Start</h2>
 *
 * <ul>
 *   <li>Runners wait for a leader if one of them depends on the node. A dependency through other beans counts, but one
 *       through an {@code ObjectProvider} does not.
 *   <li>While the application is not yet ready, requests to tables, to the shared map and to the node wait for a
 *       leader. {@code tryLock()} and {@code within} may give up earlier, so use {@code lock()} or {@code hold} without
 *       a limit during startup.
 *   <li>A bean can wait for a lock, a table, the shared map or the node during its initialization, for example in
 *       {@code @PostConstruct}. The node then starts early, and replays its log before the remaining beans exist. If no
 *       leader is elected within {@code start-timeout}, startup fails.
 *   <li>The node keeps the JVM running without a web server, unless {@code spring.main.keep-alive} is false.
 *   <li>Listeners are called directly and in order, even if the multicaster has an executor. The order is not
 *       guaranteed for an {@code @Async} listener, or if the multicaster is not a
 *       {@code SimpleApplicationEventMulticaster}.
 *   <li>A lazy bean with an {@code @OnTimer} or {@code @OnEvent} method is created at startup, if its declared type
 *       shows the method.
 *   <li>The comparison of the tables' classes waits {@code start-timeout} for a leader, and ten more seconds for the
 *       answer. After that, it is repeated in the background.
 *   <li>An application that does not use the {@code Tables} bean stores nothing for it, and a client of servers that
 *       injects it fails to start. The starter warns if the quota is more than half of the maximum heap.
 * </ul>
 *
 * <h2>Shutdown</h2>
 *
 * <ol>
 *   <li>New {@code @LeaderOnly} calls and ShedLock's jobs are skipped. A leader-only {@code Flux} is cancelled, unless
 *       it is a recorded run. With discovery, a follower stops being a voter.
 *   <li>Each leadership is handed over once its methods have finished, and the streams that report it complete. Work
 *       inside {@code whileLeader} is cancelled, and then watches and command streams fail. A fixed member that still
 *       leads, or is elected again, retries the handover up to three times. With discovery, the former leader stops
 *       being a voter.
 *   <li>After {@code leader-only.stop-timeout}, the remaining publishers are cancelled, and the jobs of
 *       {@link RaftJobs} are interrupted. A method that still runs keeps its leadership until it ends or the node
 *       stops.
 *   <li>The web server stops. With {@code server.shutdown=graceful}, it first completes its requests.
 *   <li>Spring destroys the executors and the other beans, except the node's own beans and their dependencies.
 *   <li>The node waits up to {@code stop-grace} for threads that hold a lock or run a {@code @LeaderOnly} method. It
 *       waits up to {@code spring.lifecycle.timeout-per-shutdown-phase} for jobs with a ShedLock lock, and up to 10 s
 *       for their unlocks. Remaining ShedLock locks are logged, and stay until {@code lockAtMostFor} has passed.
 *   <li>The node stops. With a database, the last instance marks the group as ended, and the data source is closed
 *       afterwards.
 * </ol>
 *
 * <h2>Problem responses</h2>
 *
 * <p>With {@code reactor-raft.web.problems}, your own {@code @ExceptionHandler} takes precedence, even if it is a
 * catch-all handler. So does a {@code ResponseStatusException} around the exception. A WebFlux functional route gets a
 * problem response only if its {@code Mono<ServerResponse>} fails, so build the response after the command's result has
 * arrived. Do not rely on problem responses in MVC functional routes.
 *
 * <h2>Database discovery</h2>
 *
 * <ul>
 *   <li>The table is checked after the application's migrations. A {@code GroupStore} bean replaces the database.
 *   <li>With Hikari or r2dbc-pool, even behind Spring's lazy or transaction-aware proxies, the starter opens its own
 *       connection with the pool's settings. It does not run r2dbc-pool's {@code postAllocate} hook, so specify the
 *       schema in the URL.
 *   <li>From any other pool or wrapper, it borrows one connection permanently, and logs a warning because reconnecting
 *       may have to wait for the pool. It rejects a pool that has only one connection.
 *   <li>While the database does not respond, the instance tries to connect every 2 to 4 s, and after eight minutes
 *       every 40 s. Each attempt that hangs may keep a socket, and with JDBC one of 256 threads. Hikari's
 *       {@code connection-timeout} ends such attempts. Without Hikari, configure a driver timeout that also covers the
 *       login.
 *   <li>With R2DBC on MySQL and MariaDB, the session waits at most 2 s for a database lock, so blocked sessions do not
 *       accumulate while a backup locks the table.
 *   <li>If the database has a loopback address, which may be that of a local proxy, the instance listens on the
 *       machine's first other address.
 *   <li>An instance is ready when it has caught up with the leader, or after about 8 s if it waits to replace a crashed
 *       group. An instance that is about to become a voter first waits up to 5 s for its promotion.
 *   <li>Outside a test, an embedded database needs {@code spring.datasource.url} or {@code spring.r2dbc.url}. For an H2
 *       file, add {@code DB_CLOSE_ON_EXIT=FALSE} to the URL, so that the database is still open when the node stops.
 * </ul>
 */
@AutoConfiguration
@Conditional({OnRaftEnabled.class, OnForm.Node.class})
@Import(ApplicationBeans.class)
@EnableConfigurationProperties({DiscoveryProperties.class, DatabaseProperties.class})
public class RaftAutoConfiguration {

    /** Knows the types of the node's commands and results, so that {@code RaftNode<Long, Long>} can be injected. */
    @Bean
    static NodeTypes raftNodeTypes() {
        return new NodeTypes();
    }

    /** The node. {@code NodeShutdown} ends it, not the container's guess at a method of that name. */
    @Bean(name = NodeTypes.NODE, destroyMethod = "")
    @ConditionalOnMissingBean(RaftNode.class)
    RaftNode<?, ?> raftNode(
            RaftProperties properties,
            RaftConfig config,
            ObjectProvider<StateMachine<?, ?>> stateMachine,
            InjectedNode.Factory injected,
            ConfigurableListableBeanFactory beans,
            Environment environment) {
        NodeAssembly assembly = new NodeAssembly(properties, environment);
        RaftNodeBuilder<?, ?> builder = switch (Form.of(environment, beans)) {
            case FIXED -> assembly.withFixedMembers(stateMachine.getIfAvailable());
            case DISCOVERY ->
                assembly.withDiscovery(
                        discovered(beans, environment, stateMachine),
                        TestWithoutGroup.hasOwnRecords(beans, environment));
            case STANDALONE -> assembly.standalone(stateMachine.getIfAvailable(), TestWithoutGroup.isTest(beans));
            case SERVERS, HOST -> throw new AssertionError("this form has no node");
        };
        return injected.of(assembly.build(
                builder.config(OutcomeProperties.applyTo(config, environment)),
                beans.getBeanProvider(RaftNodeBuilderCustomizer.class)
                        .orderedStream()
                        .toList()));
    }

    private static RaftNodeBuilder<?, ?> discovered(
            ConfigurableListableBeanFactory beans,
            Environment environment,
            ObjectProvider<StateMachine<?, ?>> stateMachine) {
        for (String own : beans.getBeanNamesForType(Discovery.class, false, false)) {
            beans.registerDependentBean(own, NodeTypes.NODE); // it may have a store, which the node needs to its end
        }
        return new DiscoveredNode(beans, environment).builder(stateMachine.getIfAvailable());
    }

    @Bean(ApplicationStore.BEAN)
    ApplicationStore raftApplicationStore(ConfigurableListableBeanFactory beans, Environment environment) {
        return new ApplicationStore(beans, environment);
    }

    /** An application that lacks the last annotation has no migrations either. */
    @Bean(Migrations.BEAN)
    @Lazy
    @DependsOnDatabaseInitialization
    Migrations raftMigrations() {
        return new Migrations();
    }

    @Bean
    InjectedNode.Factory raftInjectedNode(LeadershipStreams streams, EarlyStart early) {
        return new InjectedNode.Factory(streams, early);
    }

    @Bean
    EarlyStart raftEarlyStart(ObjectProvider<NodeRunner> runner, ApplicationStore store) {
        return new EarlyStart(runner::getObject, store::prepare);
    }

    @Bean
    @Order(Integer.MIN_VALUE)
    RaftNodeBuilderCustomizer raftNodeParts(ConfigurableListableBeanFactory beans, Environment environment) {
        return new NodeParts(beans, Form.of(environment, beans));
    }

    @Bean
    @ConditionalOnMissingBean
    RaftLeadership raftLeadership(RaftNode<?, ?> node) {
        return RaftLeadership.of(node);
    }

    @Bean
    GroupEvents raftGroupEvents(RaftNode<?, ?> node, ApplicationContext context) {
        return new GroupEvents(node, new OrderedEvents(context));
    }

    @Bean
    Instance raftInstance(RaftNode<?, ?> node, Environment environment, ConfigurableListableBeanFactory beans) {
        return new Instance(Form.of(environment, beans), node::id);
    }

    @Bean
    @Primary
    NodeRunner raftNodeRunner(
            RaftNode<?, ?> node,
            RaftProperties properties,
            RaftConfig config,
            Shutdown shutdown,
            ApplicationContext application) {
        boolean keepsAlive = KeepAlive.isWanted(application.getEnvironment());
        NodeRunner.Timeouts timeouts =
                new NodeRunner.Timeouts(properties.startTimeout(), config.stopGrace(), keepsAlive);
        GroupOutlook outlook = node.selfManaged()
                .map(group -> new GroupOutlook(
                        application.getBean(DiscoveryProperties.class).settle(), System::nanoTime))
                .orElse(null);
        return new NodeRunner(node, timeouts, shutdown, outlook, new NodeEnding(application, properties, System::exit));
    }

    @Bean
    FirstDecisions raftFirstDecisions(RaftNode<?, ?> node, Leaving leaving) {
        return new FirstDecisions(node, leaving);
    }

    @Bean
    NodeReadiness raftNodeReadiness(
            NodeRunner runner, FirstDecisions decisions, ConfigurableApplicationContext context) {
        return new NodeReadiness(runner, decisions, context);
    }

    @Bean
    DifferingInstance raftDifferingInstance(RaftNode<?, ?> node, Shutdown shutdown, ApplicationContext context) {
        return new DifferingInstance(() -> List.of(node), Flux.defer(node::statuses), shutdown, context);
    }

    @Bean
    NodeLifecycle raftNodeLifecycle(
            RaftNode<?, ?> node,
            NodeRunner runner,
            Shutdown shutdown,
            Leaving leaving,
            FirstDecisions decisions,
            ApplicationContext context) {
        return new NodeLifecycle(node, runner, shutdown, leaving, decisions, !NodeReadiness.waitsIn(context));
    }
}
