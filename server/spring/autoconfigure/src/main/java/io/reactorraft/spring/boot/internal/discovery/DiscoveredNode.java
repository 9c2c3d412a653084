package io.reactorraft.spring.boot.internal.discovery;

import io.reactorraft.Discovery;
import io.reactorraft.DiskStateMachine;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.StateMachine;
import io.reactorraft.StoreDiscovery;
import io.reactorraft.spi.SettingRefusedException;
import io.reactorraft.spring.boot.InvalidRaftPropertyException;
import io.reactorraft.spring.boot.internal.database.ApplicationStore;
import io.reactorraft.spring.boot.internal.form.Exclusions;
import io.reactorraft.spring.boot.internal.form.Form;
import io.reactorraft.spring.boot.internal.form.TestWithoutGroup;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.SingletonBeanRegistry;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Turns the properties {@code reactor-raft.discovery.*} into the builder of a node that finds its group by itself. It
 * chooses between the database, the application's own {@link Discovery} bean, and DNS.
 *
 * <p>The engine does not know the names of Spring's properties. So this class refuses invalid and contradictory
 * settings with an error that names the property and says what to change. {@code RaftAutoConfiguration} calls it while
 * the beans are created. It opens no port and no file.
 */
public final class DiscoveredNode {

    private static final Logger LOG = LoggerFactory.getLogger(DiscoveredNode.class);
    private static final String PREFIX = "reactor-raft.discovery.";
    private static final int MAX_PORT = 65_535;

    private final DiscoveryProperties properties;
    private final Environment environment;
    private final ListableBeanFactory beans;

    public DiscoveredNode(ListableBeanFactory beans, Environment environment) {
        this.beans = beans;
        this.properties = beans.getBean(DiscoveryProperties.class);
        this.environment = environment;
    }

    /** Returns the configured builder. The state machine is null if the application has none. */
    public RaftNodeBuilder<?, ?> builder(@Nullable StateMachine<?, ?> stateMachine) {
        refuseStateOnDisk(stateMachine);
        Discovery discovery = properties.firstRollout() ? chosen().forFirstRollout() : chosen();
        RaftNodeBuilder<?, ?> builder =
                stateMachine == null ? RaftNode.builder(discovery) : RaftNode.builder(discovery, stateMachine);
        boolean hasStore = discovery instanceof StoreDiscovery;
        if (!hasStore) {
            set("settle", () -> builder.settle(properties.settle()));
        } else if (Exclusions.isSet(environment, PREFIX + "settle")) {
            throw InvalidRaftPropertyException.of(
                    PREFIX + "settle",
                    "is for discovery by a list, and a group that meets in the database has no settle time",
                    "Remove " + PREFIX + "settle.");
        }
        set("voters", () -> builder.maxVoters(properties.voters()));
        String zone = properties.zone();
        if (zone != null && !zone.isBlank()) {
            builder.tag("zone", zone.strip());
        }
        boolean isTestOfStore = hasStore && beans instanceof SingletonBeanRegistry all && TestWithoutGroup.isTest(all);
        // Database servers for tests usually run without fsync.
        if (properties.stateMayBeLost() || isTestOfStore) {
            builder.stateMayBeLost();
        }
        String application = environment.getProperty("spring.application.name", "");
        if (discovery.serviceNames().isEmpty() && StringUtils.hasText(application)) {
            // There is no DNS name to serve as the default cluster id. Applications still need different ids, because
            // an old address may belong to another application by now.
            builder.clusterId(application.strip());
        }
        if (StringUtils.hasText(application) && !Exclusions.isSet(environment, "reactor-raft.cluster-id")) {
            // The tag raises an alarm if two applications share a group. An explicit cluster id counts as intent.
            builder.tag(Discovery.APPLICATION_TAG, application.strip());
        }
        if (isTestOfStore && !StringUtils.hasText(application)) {
            builder.clusterId("default"); // reactor-raft.cluster-id is applied later
        }
        if (Exclusions.isSet(environment, "reactor-raft.data-dir")) {
            LOG.warn(
                    "With discovery, reactor-raft.data-dir holds temporary directories only. {}",
                    hasStore ? "The state is saved in the database" : "No state outlives the last instance");
        }
        return builder;
    }

    private void refuseStateOnDisk(@Nullable StateMachine<?, ?> stateMachine) {
        if (!(stateMachine instanceof DiskStateMachine)) {
            return;
        }
        boolean hasDatabase = Form.hasDatabase(environment);
        boolean isByBean = !hasDatabase && !Exclusions.isSet(environment, Form.DISCOVERY_PROPERTY);
        String property = hasDatabase ? Form.DATABASE_PROPERTY : Form.DISCOVERY_PROPERTY;
        throw InvalidRaftPropertyException.of(
                isByBean ? "reactor-raft.discovery" : property,
                "with discovery each start has an empty directory, so the DiskStateMachine "
                        + ClassUtils.getUserClass(stateMachine).getName() + " cannot keep its store",
                "Remove " + (isByBean ? "the bean of type Discovery" : property)
                        + ". Give each instance a volume in reactor-raft.data-dir, and use reactor-raft.dns.service or"
                        + " reactor-raft.members.");
    }

    /** Returns the discovery that the configuration selects. A bean replaces DNS, but the database excludes both. */
    private Discovery chosen() {
        Discovery own = beans.getBeanProvider(Discovery.class).getIfAvailable();
        String other = own == null ? Form.DISCOVERY_PROPERTY : "the bean of type Discovery";
        if (!Form.hasDatabase(environment)) {
            refuseFixedMembers(other);
            return own == null ? dns() : own;
        }
        refuseFixedMembers(Form.DATABASE_PROPERTY);
        if (own != null || Exclusions.isSet(environment, Form.DISCOVERY_PROPERTY)) {
            throw InvalidRaftPropertyException.of(
                    Form.DATABASE_PROPERTY,
                    "is true, but " + other + " chooses another discovery",
                    "Remove one of the two. Stop all instances before you change between them.");
        }
        StoreDiscovery inStore =
                Discovery.inStore(beans.getBean(ApplicationStore.class).make());
        // People change the application's name for its logs, and do not expect that to leave its data behind.
        StoreDiscovery discovery =
                Exclusions.isSet(environment, "reactor-raft.cluster-id") ? inStore : inStore.withoutSecondGroup();
        // The property's default is not passed on, so that an instance can take a free port if 7001 is taken.
        return Exclusions.isSet(environment, PREFIX + "port")
                ? set("port", () -> discovery.withPort(properties.port()))
                : discovery;
    }

    /**
     * Refuses the properties of fixed members. If they were ignored, an application with data on its volumes would
     * silently begin an empty group.
     */
    private void refuseFixedMembers(String chosenBy) {
        Stream<String> set = Stream.concat(Stream.of("reactor-raft.id"), Exclusions.OF_FIXED_MEMBERS.stream())
                .filter(property -> Exclusions.isSet(environment, property));
        boolean learner = Binder.get(environment)
                .bind("reactor-raft.learner", Boolean.class)
                .orElse(false);
        String[] wrong = Stream.concat(set, learner ? Stream.of("reactor-raft.learner") : Stream.empty())
                .toArray(String[]::new);
        if (wrong.length > 0) {
            throw InvalidRaftPropertyException.of(
                    wrong[0],
                    "is for groups with fixed members, but " + chosenBy
                            + " chooses discovery, where the group gives out ids and votes by itself",
                    "Remove " + String.join(" and ", wrong)
                            + " to use discovery, which begins a new and empty group. Or remove " + chosenBy
                            + " to keep fixed members and their data.");
        }
    }

    private Discovery dns() {
        int port = properties.port();
        if (port < 1 || port > MAX_PORT) {
            throw InvalidRaftPropertyException.of(
                    PREFIX + "port",
                    "a port is 1 to " + MAX_PORT + ", got " + port,
                    "Set " + PREFIX + "port alike on all instances, or remove it to use 7001.");
        }
        try {
            return Discovery.dns(String.valueOf(properties.name()), port);
        } catch (IllegalArgumentException refused) {
            throw InvalidRaftPropertyException.of(
                    Form.DISCOVERY_PROPERTY,
                    String.valueOf(refused.getMessage()),
                    "Set it to the name of the headless service alone. The port has the property " + PREFIX + "port.");
        }
    }

    /** Runs a setter of the engine, and reports a refused value under the name of its property. */
    private <T> T set(String property, Supplier<T> setter) {
        try {
            return setter.get();
        } catch (SettingRefusedException refused) {
            throw InvalidRaftPropertyException.of(
                    PREFIX + property,
                    refused.reason(),
                    "Change " + PREFIX + property + ", or remove it to use the default.");
        }
    }
}
