package io.reactorraft.spring.boot;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.context.annotation.Lazy;
import org.springframework.util.unit.DataSize;

/**
 * Times and limits of the node, as {@link io.reactorraft.RaftConfig} has them. The defaults suit a group in one data centre.
 *
 * @param heartbeatInterval Interval between the heartbeats of a leader.
 * @param electionTimeout Time without a heartbeat after which a follower campaigns. At least three heartbeat
 *     intervals.
 * @param requestTimeout Time after which a proposal or read without an outcome fails.
 * @param stopGrace Longest time that stopping the node takes.
 * @param slowApply Time after which a state machine that has not returned is reported, and a leader hands over.
 * @param sessionTimeout Time without use after which a session ends.
 * @param slowSync Duration of a disk sync that is reported in the log.
 * @param leaseReads Whether lease reads trust the clocks of the members.
 * @param maxInflightMessages Append messages on their way to one follower.
 * @param maxInflightSize Size of the entries on their way to one follower.
 * @param maxAppendSize Size of the entries in one append message. Half of the transport's largest message caps it.
 * @param maxProposalSize Size of one command. A larger one is rejected.
 * @param maxPendingProposals Proposals that may wait for their outcome on this node.
 * @param maxPendingSize Size of the commands that may wait for their outcome on this node.
 * @param maxPendingReads Reads that may wait on this node.
 * @param proposeAllWindow Commands of one stream that may be on their way.
 * @param maxSessions Sessions that the group keeps.
 * @param snapshotLogSize Size of the log after the last snapshot at which the next one is taken.
 * @param snapshotEntries Entries since the last snapshot at which the next one is taken. 0 means that only the size counts.
 * @param snapshotPause Pause between two automatic snapshots.
 * @param keepEntries Entries that stay in the log before a snapshot, for slow followers.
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
