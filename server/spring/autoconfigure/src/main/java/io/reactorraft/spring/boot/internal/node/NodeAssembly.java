package io.reactorraft.spring.boot.internal.node;

import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.StateMachine;
import io.reactorraft.spi.SettingRefusedException;
import io.reactorraft.spring.boot.InvalidRaftPropertyException;
import io.reactorraft.spring.boot.RaftNodeBuilderCustomizer;
import io.reactorraft.spring.boot.internal.form.Exclusions;
import io.reactorraft.spring.boot.internal.form.Form;
import io.reactorraft.spring.boot.internal.properties.BackupProperties;
import io.reactorraft.spring.boot.internal.properties.RaftProperties;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/** Puts the node together from the properties, in each of its forms. Opens nothing. */
public final class NodeAssembly {
    private static final Logger LOG = LoggerFactory.getLogger(NodeAssembly.class);
    private static final String PREFIX = "reactor-raft.";

    private final RaftProperties properties;
    private final Environment environment;

    public NodeAssembly(RaftProperties properties, Environment environment) {
        this.properties = properties;
        this.environment = environment;
    }

    public RaftNodeBuilder<?, ?> withFixedMembers(@Nullable StateMachine<?, ?> stateMachine) {
        MemberAddresses addresses = MemberAddresses.of(
                properties, environment, () -> System.getenv().getOrDefault("HOSTNAME", ""));
        RaftNodeBuilder<?, ?> builder = stateMachine == null
                ? RaftNode.builder(addresses.id())
                : RaftNode.builder(addresses.id(), stateMachine);
        builder.dataDir(dataDir(properties)).clusterId(properties.clusterId());
        founders(builder, addresses);
        join(builder, addresses.seeds());
        addresses(builder, addresses.address(), addresses.listen());
        BackupProperties.of(environment).fileToRestore().ifPresent(builder::restore);
        return builder.foundWithout(properties.foundWithout().toArray(String[]::new));
    }

    /**
     * Adds what the properties outside of {@code reactor-raft.discovery} say.
     *
     * @param isOfOneTest whether nobody joins the group. Other contexts of the same tests may hold the port of the properties
     */
    public RaftNodeBuilder<?, ?> withDiscovery(RaftNodeBuilder<?, ?> builder, boolean isOfOneTest) {
        if (Exclusions.isSet(environment, PREFIX + "cluster-id")) {
            builder.clusterId(properties.clusterId());
        }
        if (StringUtils.hasText(properties.dataDir())) {
            builder.dataDir(dataDir(properties));
        }
        if (isOfOneTest) {
            return builder.listen("127.0.0.1:0");
        }
        BackupProperties.of(environment).fileToRestore().ifPresent(builder::restore);
        addresses(builder, MemberAddresses.tidy(properties.address()), MemberAddresses.tidy(properties.listen()));
        return builder;
    }

    /** A test stays in memory: it must not change the developer's data, and its cached contexts could not share a directory. */
    public RaftNodeBuilder<?, ?> standalone(@Nullable StateMachine<?, ?> stateMachine, boolean isTest) {
        String directory = Binder.get(environment)
                .bind(Form.STANDALONE_DIR_PROPERTY, String.class)
                .orElse("");
        if (!directory.isBlank() && !isTest) {
            return standaloneIn(pathOf(directory), stateMachine);
        }
        if (!directory.isBlank()) {
            LOG.info("This test runs as a group of one in memory, and does not use {}", Form.STANDALONE_DIR_PROPERTY);
        } else if (Exclusions.isSet(environment, Form.STANDALONE_PROPERTY)) {
            LOG.warn(
                    "{} is true: this instance is a group of one, and keeps its state in memory. Every instance with this property leads",
                    Form.STANDALONE_PROPERTY);
        } else {
            LOG.warn(
                    "This test runs as a group of one, as with {}=true, since no discovery lists this machine. Set that property to false for a test that has to search",
                    Form.STANDALONE_PROPERTY);
        }
        return stateMachine == null ? RaftNode.standalone() : RaftNode.standalone(stateMachine);
    }

    /** The only fixed member of its group. Nobody dials it, so any port will do. A directory of production has other ids, and is refused. */
    private static RaftNodeBuilder<?, ?> standaloneIn(Path directory, @Nullable StateMachine<?, ?> stateMachine) {
        LOG.warn(
                "{} is set: this instance is a group of one, and keeps its state in {}. Every instance with this property leads",
                Form.STANDALONE_DIR_PROPERTY,
                directory.toAbsolutePath());
        String id = "standalone";
        RaftNodeBuilder<?, ?> builder =
                stateMachine == null ? RaftNode.builder(id) : RaftNode.builder(id, stateMachine);
        return builder.dataDir(directory).clusterId(id).members(id + "=127.0.0.1:0");
    }

    /** The customizers have the last word, so they see everything that the properties say. */
    public RaftNode<?, ?> build(RaftNodeBuilder<?, ?> builder, List<RaftNodeBuilderCustomizer> customizers) {
        builder.groupId(properties.groupId());
        builder.leaderPriority(PriorityProperties.of(environment).leaderPriority());
        properties.tags().forEach(builder::tag);
        if (properties.insecure()) {
            builder.insecure();
        }
        customizers.forEach(customizer -> customizer.customize(builder));
        try {
            return builder.build();
        } catch (SettingRefusedException refused) {
            throw explained(refused);
        }
    }

    private static void founders(RaftNodeBuilder<?, ?> builder, MemberAddresses addresses) {
        try {
            builder.members(addresses.founders().toArray(String[]::new));
        } catch (IllegalArgumentException refused) {
            throw refused(PREFIX + "members", refused);
        }
    }

    /** A string, since Spring looks for a relative path on the class path first. */
    public static Path dataDir(RaftProperties properties) {
        String directory = properties.dataDir();
        if (directory == null || directory.isBlank()) {
            throw MemberAddresses.missing(
                    PREFIX + "data-dir",
                    "the node needs a directory for its log",
                    "Set it to a directory that outlives a restart and that no other node uses.");
        }
        return pathOf(directory);
    }

    private static Path pathOf(String directory) {
        String path = directory.trim();
        return Path.of(path.startsWith("file:") ? path.substring("file:".length()) : path);
    }

    private void join(RaftNodeBuilder<?, ?> builder, List<String> seeds) {
        if (seeds.isEmpty()) {
            return;
        }
        if (properties.learner()) {
            builder.joinAsLearner(seeds.toArray(String[]::new));
        } else {
            builder.join(seeds.toArray(String[]::new));
        }
    }

    private static void addresses(RaftNodeBuilder<?, ?> builder, @Nullable String address, @Nullable String listen) {
        if (address != null) {
            builder.address(address);
        }
        if (listen != null) {
            builder.listen(listen);
        }
    }

    private RuntimeException explained(SettingRefusedException refused) {
        if (refused.setting().equals("stateMayBeLost")) {
            return new InvalidRaftPropertyException(
                    Form.ACCEPT_LOSS_PROPERTY,
                    "is not true: " + refused.reason(),
                    "Set " + Form.ACCEPT_LOSS_PROPERTY + "=true if the application can bear that."
                            + " Otherwise set " + Form.DATABASE_PROPERTY
                            + "=true. Or give each instance a volume, and use reactor-raft.dns.service or reactor-raft.members.",
                    refused);
        }
        if (refused.setting().equals("clusterId") && !Exclusions.isSet(environment, PREFIX + "cluster-id")) {
            return new InvalidRaftPropertyException(
                    "spring.application.name",
                    refused.reason(),
                    "Set spring.application.name. If this application has run without a name before, set " + PREFIX
                            + "cluster-id=default, since a new name would start a second group.",
                    refused);
        }
        if (refused.setting().equals("syncEntries")) {
            return refused; // the application's own LogStore has this setting, and no property does
        }
        if (refused.setting().equals("restore")) {
            return InvalidRaftPropertyException.of(
                    BackupProperties.RESTORE,
                    refused.reason(),
                    "Remove " + BackupProperties.RESTORE + ", or change the deployment.");
        }
        String property = PREFIX + NodeConfig.propertyName(refused.setting());
        boolean isMadeOfDns = List.of("members", "join", "address").contains(refused.setting())
                && StringUtils.hasText(properties.dns().service())
                && !Exclusions.isSet(environment, property);
        return refused(isMadeOfDns ? PREFIX + "dns" : property, refused);
    }

    private static InvalidRaftPropertyException refused(String property, IllegalArgumentException refused) {
        return new InvalidRaftPropertyException(
                property, String.valueOf(refused.getMessage()), "Correct " + property + ".", refused);
    }
}
