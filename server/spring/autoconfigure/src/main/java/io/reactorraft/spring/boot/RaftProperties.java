package io.reactorraft.spring.boot;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of the node. {@code id}, {@code members} and {@code data-dir} are enough.
 *
 * @param enabled Whether the application has a Raft node.
 * @param id Id of this member, unique in the group and the same after each restart.
 * @param members Members that found the group, each as id=host:port; the same ids on every one of them. Later, where they may be
 *     found.
 * @param foundWithout Ids of initial members that were lost before the bootstrap. The others bootstrap the group without them.
 * @param dataDir Directory of this node's log and snapshots. No other node may use it.
 * @param address Address at which other members reach this node, as host:port. Default: its address in the list of members.
 * @param listen Address on which this node listens, as host:port. Default: its own address.
 * @param clusterId Name that keeps clusters apart. Members refuse a node of another cluster. With discovery, the default is the
 *     DNS name or the name of the application.
 * @param groupId Name that keeps the groups of one cluster apart.
 * @param join Addresses of members, each as host:port, that let this node join an existing group. Read only while the data
 *     directory is empty, and only if this node is not among the initial members.
 * @param learner Whether this node joins without a vote.
 * @param tags Facts about this node that every member may read, for instance its URL.
 * @param startTimeout How long the start of the application waits for the log, the port and, where it needs one, the first group.
 *     It does not end the search of a discovery.
 * @param exitOnFailure Whether the application exits with code 1 when its node fails, for instance because the disk does. A failed
 *     node cannot start again in the same process, and nothing else would restart it.
 * @param exitOnRemoval Whether the application exits with code 0 when its node is removed from the group.
 * @param ssl Encryption between the members.
 * @param dns Initial members by their names in DNS, instead of a list of members.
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
        @DefaultValue Ssl ssl,
        @DefaultValue Dns dns) {

    /**
     * Encryption between the members. All members use it, or none.
     *
     * @param bundle Name of the SSL bundle with this member's certificate and the authorities that it trusts. The certificate
     *     names the member's id or host.
     */
    public record Ssl(@Nullable String bundle) {}

    /**
     * Initial members by their names in DNS, as a Kubernetes StatefulSet gives them: orders-0.orders-raft, orders-1.orders-raft
     * and so on.
     *
     * @param service Name of the headless service that governs the StatefulSet.
     * @param founders Number of initial members. The bootstrap waits until all of them have answered.
     * @param port Port of each member for its peers.
     */
    public record Dns(
            @Nullable String service,
            @DefaultValue("3") int founders,
            @DefaultValue("7001") int port) {}
}
