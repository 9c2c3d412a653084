package io.reactorraft.spring.boot.internal.properties;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.context.annotation.Lazy;
import org.springframework.util.unit.DataSize;

/**
 * The node's timeouts and limits, as in {@link io.reactorraft.RaftConfig}. The defaults suit a single data centre.
 *
 * @param heartbeatInterval Interval between the leader's heartbeats.
 * @param electionTimeout Time without a heartbeat after which a follower starts an election. Must be at least three
 *     heartbeat intervals.
 * @param requestTimeout Time after which an unfinished proposal or read fails.
 * @param stopGrace Maximum time to wait for the node to stop.
 * @param slowApply Duration of a state machine call after which the node logs a warning and, if it is the leader, hands
 *     over its leadership.
 * @param sessionTimeout Idle time after which a session for retrying commands expires.
 * @param slowSync Duration of an fsync above which the node logs a warning.
 * @param leaseReads Whether to enable lease reads, which rely on the members' clocks instead of contacting a majority.
 * @param maxInflightMessages Maximum number of append messages in flight to one follower.
 * @param maxInflightSize Maximum total size of the entries in flight to one follower.
 * @param maxAppendSize Maximum total size of the entries in one append message. Capped at half of the transport's
 *     message limit.
 * @param maxProposalSize Maximum size of a command. Larger commands are rejected.
 * @param maxPendingProposals Maximum number of pending proposals on this node.
 * @param maxPendingSize Maximum total size of the pending commands on this node.
 * @param maxPendingReads Maximum number of pending reads on this node.
 * @param proposeAllWindow Maximum number of commands that one proposeAll stream has in flight.
 * @param maxSessions Maximum number of open sessions for retrying commands in the group.
 * @param snapshotLogSize Log growth since the last snapshot that triggers the next snapshot, if the growth also
 *     exceeds the last snapshot's size.
 * @param snapshotEntries Number of entries since the last snapshot that triggers the next snapshot. With 0, only the
 *     log size triggers snapshots.
 * @param snapshotPause Minimum pause between automatic snapshots.
 * @param keepEntries Number of entries before a snapshot that stay in the log, so that slow followers can catch up.
 */
@Lazy
@ConfigurationProperties("reactor-raft.tuning")
public record RaftTuning(
        @DefaultValue("100ms") Duration heartbeatInterval,
        @DefaultValue("1s") Duration electionTimeout,
        @DefaultValue("10s") Duration requestTimeout,
        @DefaultValue("8s") Duration stopGrace,
        @DefaultValue("30s") Duration slowApply,
        @DefaultValue("10m") Duration sessionTimeout,
        @DefaultValue("1s") Duration slowSync,
        @DefaultValue("false") boolean leaseReads,
        @DefaultValue("512") int maxInflightMessages,
        @DefaultValue("16MB") DataSize maxInflightSize,
        @DefaultValue("1MB") DataSize maxAppendSize,
        @DefaultValue("1536KB") DataSize maxProposalSize,
        @DefaultValue("16384") int maxPendingProposals,
        @DefaultValue("64MB") DataSize maxPendingSize,
        @DefaultValue("100000") int maxPendingReads,
        @DefaultValue("4096") int proposeAllWindow,
        @DefaultValue("10000") int maxSessions,
        @DefaultValue("64MB") DataSize snapshotLogSize,
        @DefaultValue("0") long snapshotEntries,
        @DefaultValue("10s") Duration snapshotPause,
        @DefaultValue("5000") long keepEntries) {}
