package io.reactorraft.spring.boot.internal.properties;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The configuration properties of the node. {@code id}, {@code members} and {@code data-dir} are sufficient.
 *
 * @param enabled Whether to start a Raft node.
 * @param id Id of this member. Must be unique in the group and stable across restarts.
 * @param members Initial members of the group, each as id=host:port. All of them must list the same ids. After the
 *     bootstrap, the list only helps to locate members.
 * @param foundWithout Ids of initial members that were lost before the bootstrap. The other members bootstrap the group
 *     without them.
 * @param dataDir Directory for this node's log and snapshots. Must not be shared with another node.
 * @param address Address at which other members reach this node, as host:port. Defaults to this node's address in the
 *     list of members.
 * @param listen Address on which this node listens, as host:port. Defaults to the node's own address.
 * @param clusterId Name of the cluster. Members reject nodes with a different cluster id. With discovery, defaults to
 *     the DNS name or the application name. With a database, this or the application name is required.
 * @param groupId Name that distinguishes this group from other groups in the cluster.
 * @param join Addresses of members through which this node joins an existing group, each as host:port. Used only if the
 *     data directory is empty. A node in reactor-raft.members also asks them before it bootstraps a group.
 * @param learner Whether this node joins as a non-voting member.
 * @param tags Metadata about this node that every member can read, for example its URL.
 * @param startTimeout Maximum time that application startup waits for the node to open its log, bind its port and, if
 *     required, join its first group. Discovery keeps searching after this timeout.
 * @param exitOnFailure Whether the application exits with code 1 when its node fails, for example after a disk error. A
 *     failed node can only be restarted by restarting the process.
 * @param exitOnRemoval Whether the application exits with code 0 when its node is removed from the group.
 * @param insecure Whether the node may listen without TLS on an address other than loopback. Whoever reaches the port
 *     can then join the group. Has no effect with an SSL bundle or a database.
 * @param ssl TLS between the members.
 * @param dns DNS names of the initial members, as an alternative to a list of members.
 */
@ConfigurationProperties("reactor-raft")
public record RaftProperties(
        @DefaultValue("true") boolean enabled,
        @Nullable String id,
        @DefaultValue List<String> members,
        @DefaultValue List<String> foundWithout,
        @Nullable String dataDir,
        @Nullable String address,
        @Nullable String listen,
        @DefaultValue("default") String clusterId,
        @DefaultValue("default") String groupId,
        @DefaultValue List<String> join,
        @DefaultValue("false") boolean learner,
        @DefaultValue Map<String, String> tags,
        @DefaultValue("5m") Duration startTimeout,
        @DefaultValue("true") boolean exitOnFailure,
        @DefaultValue("false") boolean exitOnRemoval,
        @DefaultValue("false") boolean insecure,
        @DefaultValue Ssl ssl,
        @DefaultValue Dns dns) {

    /**
     * The properties for TLS between the members. Either all members use TLS or none does.
     *
     * @param bundle Name of the SSL bundle with this member's certificate and trusted certificate authorities. The
     *     certificate must name the member's id or host, unless all members share it.
     */
    public record Ssl(@Nullable String bundle) {}

    /**
     * Derives the initial members from the DNS names of a Kubernetes StatefulSet: orders-0.orders-raft,
     * orders-1.orders-raft and so on.
     *
     * @param service Name of the headless service that governs the StatefulSet.
     * @param founders Number of initial members. The bootstrap waits until all of them have responded.
     * @param port Port on which each member listens for other members.
     */
    public record Dns(
            @Nullable String service,
            @DefaultValue("3") int founders,
            @DefaultValue("7001") int port) {}
}
