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
 * The immutable configuration of a node that finds its group by itself, as the node's builder has collected it. It has
 * no node id, no data directory and no members, because these differ in each membership. {@link #ofMember} completes
 * the settings for one membership.
 *
 * @param address the address at which other instances reach this instance. If null, the instance finds its address in
 *     the list or, with a store, chooses an address.
 * @param listen the address that the node binds, or null to bind the instance's own address
 * @param settle the time for which an instance must be without a group before it agrees to a bootstrap, so that every
 *     list names the instance by then
 * @param maxVoters the largest number of voters; further members are learners
 * @param isStandalone whether the node bootstraps a group of one at once, without any search
 * @param leaderPriority the leader priority that each membership of this instance has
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
        int leaderPriority,
        Durability durability) {

    /**
     * What the application has said about its state.
     *
     * @param mayBeLost whether it accepts a group without a durable place
     * @param backup the file with which the next group in a store begins, unless one has done so before
     */
    public record Durability(boolean mayBeLost, @Nullable Path backup) {
        public static final Durability DEFAULT = new Durability(false, null);
    }

    /** Allows for a list that is 35 s old, and leaves 5 s for a round of the search. */
    public static final Duration DEFAULT_SETTLE = Duration.ofSeconds(40);

    public static final int DEFAULT_MAX_VOTERS = 5;

    public InstanceSettings {
        tags = Map.copyOf(tags);
        if (address != null) {
            address = Member.voter("this instance", address.strip()).address();
        }
    }

    /** Returns the settings for a group of one. The address is a placeholder that is never dialled. */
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
                0,
                Durability.DEFAULT);
    }

    /**
     * Returns the names that a TLS certificate shared by all instances may have. Discovery through a store has no DNS
     * name, so the cluster id is used instead.
     */
    public List<String> serviceNames() {
        return discovery instanceof StoreDiscovery ? List.of(clusterId) : discovery.serviceNames();
    }

    /**
     * Returns the settings of one membership's node. A member with seeds joins through them as a learner. The member
     * that bootstraps the group has no seeds, and is a voter.
     */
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
                leaderPriority,
                null);
    }
}
