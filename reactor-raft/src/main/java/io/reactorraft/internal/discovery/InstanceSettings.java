package io.reactorraft.internal.discovery;

import io.reactorraft.Discovery;
import io.reactorraft.Member;
import io.reactorraft.RaftConfig;
import io.reactorraft.StoreDiscovery;
import io.reactorraft.internal.context.NodeSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The configuration of a node that finds its group by itself.
 *
 * @param address where other instances reach this one; null: the listed address that this machine has
 * @param listen the address that the node binds; null: its own address
 * @param isStandalone whether the node asks nobody, and bootstraps a group at once
 * @param leaderPriority of each membership of this instance
 */
public record InstanceSettings(
        String clusterId,
        String groupId,
        Discovery discovery,
        @Nullable String address,
        @Nullable String listen,
        Map<String, String> tags,
        RaftConfig config,
        Duration settle,
        int maxVoters,
        boolean isStandalone,
        int leaderPriority) {

    public static final Duration DEFAULT_SETTLE = Duration.ofSeconds(40);
    public static final int DEFAULT_MAX_VOTERS = 5;

    public InstanceSettings {
        tags = Map.copyOf(tags);
        if (address != null) {
            address = Member.voter("this instance", address.strip()).address();
        }
    }

    /** A group of one. Nobody ever dials its address. */
    public static InstanceSettings standalone(
            String clusterId, String groupId, Map<String, String> tags, RaftConfig config) {
        String address = "standalone:0";
        return new InstanceSettings(
                clusterId,
                groupId,
                () -> Mono.just(Set.of(address)),
                address,
                null,
                tags,
                config,
                Duration.ZERO,
                DEFAULT_MAX_VOTERS,
                true,
                0);
    }

    /** The names that a certificate of all instances may have. A store has no DNS name, so the cluster id stands for it. */
    public List<String> serviceNames() {
        return discovery instanceof StoreDiscovery ? List.of(clusterId) : discovery.serviceNames();
    }

    /** The settings of one membership. {@code seeds} is empty for the member that bootstraps the group. */
    public NodeSettings ofMember(String id, String at, Path directory, List<String> seeds) {
        return new NodeSettings(
                clusterId,
                groupId,
                new Member(id, at, !seeds.isEmpty(), tags),
                listen == null ? at : ChosenAddress.listener(listen, at),
                List.of(),
                Set.of(),
                directory,
                config,
                seeds,
                null,
                maxVoters,
                leaderPriority);
    }
}
