package io.reactorraft.spring.boot.internal.form;

import io.reactorraft.Discovery;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * The way in which an application gets its group: with fixed members, by discovery, standalone, as a client of
 * servers, or from a host of its own.
 */
public enum Form {
    /** Each instance is a member with an id and a data directory that outlive a restart. */
    FIXED,
    /** The instances find each other, by a list or in a database, and have no volumes. */
    DISCOVERY,
    /** A group of one, in memory or with the directory of a laptop. */
    STANDALONE,
    /** The instance has no node, and is a client of {@code raft-server}. */
    SERVERS,
    /** The application builds all its nodes on a {@code RaftHost} bean, and none of them is the node of the whole application. */
    HOST;

    public static final String STANDALONE_PROPERTY = "reactor-raft.standalone";
    public static final String STANDALONE_DIR_PROPERTY = "reactor-raft.standalone-dir";
    public static final String SERVERS_PROPERTY = "reactor-raft.servers";
    public static final String DISCOVERY_PROPERTY = "reactor-raft.discovery.name";
    public static final String DATABASE_PROPERTY = "reactor-raft.discovery.database";

    /** The property by which an application accepts that its state may be lost. */
    public static final String ACCEPT_LOSS_PROPERTY = "reactor-raft.discovery.state-may-be-lost";

    public static final String MEMORY_PROPERTY = "reactor-raft.jobs.memory";

    /** The node of {@code @AutoConfigureTestRaft}, which also takes the place of servers. */
    private static final String TEST_NODE = "testRaftNode";

    /**
     * Makes no bean. A group of one wins over the other forms, so that a laptop needs one property beside those of production.
     *
     * @param beans null: only the properties count
     */
    public static Form of(Environment environment, @Nullable ListableBeanFactory beans) {
        Binder properties = Binder.get(environment);
        if (properties
                .bind(STANDALONE_PROPERTY, Boolean.class)
                .orElseGet(() -> Exclusions.isSet(environment, STANDALONE_DIR_PROPERTY))) {
            return STANDALONE;
        }
        List<String> servers =
                properties.bind(SERVERS_PROPERTY, Bindable.listOf(String.class)).orElse(List.of());
        if (servers.stream().anyMatch(StringUtils::hasText)) {
            return beans != null && hasTestNode(beans) ? STANDALONE : SERVERS;
        }
        if (hasDatabase(environment)) {
            return DISCOVERY;
        }
        boolean hasBean = beans != null && beans.getBeanNamesForType(Discovery.class, true, false).length > 0;
        boolean discovers = hasBean || Exclusions.isSet(environment, DISCOVERY_PROPERTY);
        if (!hasBean && beans != null && TestWithoutGroup.isIn(beans, environment)) {
            return STANDALONE;
        }
        if (!discovers
                && beans instanceof ConfigurableListableBeanFactory all
                && OnHostBean.hasOnlyHost(all, environment)) {
            return HOST;
        }
        return discovers ? DISCOVERY : FIXED;
    }

    /** Whether the properties ask for a group that meets in the database. */
    public static boolean hasDatabase(Environment environment) {
        return Binder.get(environment).bind(DATABASE_PROPERTY, Boolean.class).orElse(false);
    }

    /** Whether the application has a node or a client at all. */
    public static boolean isEnabled(Environment environment) {
        return Binder.get(environment)
                .bind("reactor-raft.enabled", Boolean.class)
                .orElse(true);
    }

    /** Whether the group records the runs of scheduled jobs. */
    public static boolean remembersJobs(Environment environment) {
        return Binder.get(environment).bind(MEMORY_PROPERTY, Boolean.class).orElse(true);
    }

    /** Whether one node belongs to the whole application. */
    public boolean hasNode() {
        return this != SERVERS && this != HOST;
    }

    /** Whether a test plays the other members. */
    public static boolean hasTestNode(ListableBeanFactory beans) {
        return beans.containsBeanDefinition(TEST_NODE);
    }
}
