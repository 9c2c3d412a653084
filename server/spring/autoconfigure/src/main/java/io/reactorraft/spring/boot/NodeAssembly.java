package io.reactorraft.spring.boot;

import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.StateMachine;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Puts the node together from the properties. Opens nothing. */
final class NodeAssembly {
    private static final String PREFIX = "reactor-raft.";

    /** The messages of the builder name the setting that it refuses, for instance {@code members(...)} or {@code clusterId}. */
    private static final Pattern REFUSED = Pattern.compile("\\b(clusterId|groupId|members|address|dataDir|join)\\b");

    private final RaftProperties properties;
    private final NodePlace place;

    NodeAssembly(RaftProperties properties, NodePlace place) {
        this.properties = properties;
        this.place = place;
    }

    /** The customizers have the last word, so they see everything that the properties say. */
    RaftNode<?, ?> build(
            RaftConfig config, @Nullable StateMachine<?, ?> stateMachine, Consumer<RaftNodeBuilder<?, ?>> customizers) {
        RaftNodeBuilder<?, ?> builder =
                stateMachine == null ? RaftNode.builder(place.id()) : RaftNode.builder(place.id(), stateMachine);
        builder.dataDir(dataDir(properties)).config(config);
        builder.clusterId(properties.clusterId()).groupId(properties.groupId());
        founders(builder);
        join(builder);
        addresses(builder);
        builder.foundWithout(properties.foundWithout().toArray(String[]::new));
        properties.tags().forEach(builder::tag);
        customizers.accept(builder);
        return built(builder);
    }

    private void founders(RaftNodeBuilder<?, ?> builder) {
        try {
            builder.members(place.founders().toArray(String[]::new));
        } catch (IllegalArgumentException refused) {
            throw refused(PREFIX + "members", refused);
        }
    }

    /** A string, since Spring looks for a relative path on the class path first. */
    static Path dataDir(RaftProperties properties) {
        String directory = properties.dataDir();
        if (directory == null || directory.isBlank()) {
            throw NodePlace.missing(
                    PREFIX + "data-dir",
                    "the node needs a directory for its log",
                    "Set it to a directory that outlives a restart and that no other node uses.");
        }
        String path = directory.trim();
        return Path.of(path.startsWith("file:") ? path.substring("file:".length()) : path);
    }

    private void join(RaftNodeBuilder<?, ?> builder) {
        List<String> seeds = place.seeds();
        if (seeds.isEmpty()) {
            return;
        }
        if (properties.learner()) {
            builder.joinAsLearner(seeds.toArray(String[]::new));
        } else {
            builder.join(seeds.toArray(String[]::new));
        }
    }

    private void addresses(RaftNodeBuilder<?, ?> builder) {
        String address = place.address();
        if (address != null) {
            builder.address(address);
        }
        String listen = place.listen();
        if (listen != null) {
            builder.listen(listen);
        }
    }

    private static RaftNode<?, ?> built(RaftNodeBuilder<?, ?> builder) {
        try {
            return builder.build();
        } catch (IllegalArgumentException refused) {
            Matcher name = REFUSED.matcher(String.valueOf(refused.getMessage()));
            throw name.find() ? refused(PREFIX + propertyName(name.group()), refused) : refused;
        }
    }

    private static InvalidRaftPropertyException refused(String property, IllegalArgumentException refused) {
        return new InvalidRaftPropertyException(
                property, String.valueOf(refused.getMessage()), "Correct " + property + ".", refused);
    }

    private static String propertyName(String setter) {
        return setter.replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
    }
}
