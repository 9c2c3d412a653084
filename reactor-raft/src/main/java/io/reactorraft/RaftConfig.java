package io.reactorraft;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * The timeouts and limits of a node. Times are {@link Duration}s, and sizes have their unit in the name. The class is
 * immutable: each {@code with} method validates its argument and returns a modified copy.
 */
public final class RaftConfig {

    private static final RaftConfig DEFAULTS = new RaftConfig(new Draft());

    private static final long TEMPORARY_LOG_BYTES = 2L << 20;

    private final Draft values;

    private RaftConfig(Draft values) {
        values.validate();
        this.values = values;
    }

    /** Returns the default configuration, which suits a group within one data centre. */
    public static RaftConfig defaults() {
        return DEFAULTS;
    }

    /**
     * The interval between a busy leader's heartbeats, which is also the length of a Raft tick. An idle leader sends a
     * heartbeat every third tick, but at least three times per election timeout. Default: 100 ms.
     */
    public Duration heartbeatInterval() {
        return values.heartbeatInterval;
    }

    /**
     * The time without contact from a leader after which a follower starts an election. The actual wait is random,
     * between this value and twice this value. Default: 1 s.
     */
    public Duration electionTimeout() {
        return values.electionTimeout;
    }

    /** The time after which an unfinished proposal or read fails. Default: 10 s. */
    public Duration requestTimeout() {
        return values.requestTimeout;
    }

    /** The time within which {@link RaftNode#stop} completes, even if an operation hangs. Default: 8 s. */
    public Duration stopGrace() {
        return values.stopGrace;
    }

    /**
     * How long a batch of commands, a query or a snapshot may occupy the state machine's thread. After this time, the node logs a warning
     * with the thread's stack trace, and a leader hands over its leadership. Default: 30 s.
     */
    public Duration slowApply() {
        return values.slowApply;
    }

    /** The idle time, by log timestamps, after which a {@link Session} expires. The leader's value applies. Default: 10 min. */
    public Duration sessionTimeout() {
        return values.sessionTimeout;
    }

    /** The duration of a log fsync above which the node logs a warning. Default: 1 s. */
    public Duration slowSync() {
        return values.slowSync;
    }

    /**
     * Whether {@link Consistency#LEASE} reads rely on the leader's lease, a short time after a heartbeat in which the leader serves reads
     * without contacting a quorum. This assumes that the members' clocks drift apart by at most 20% over two heartbeat intervals. The
     * leader's value applies to the whole group, unless {@link RaftNode#setLeaseReads} has overridden it. Default: false.
     */
    public boolean leaseReads() {
        return values.leaseReads;
    }

    /** The maximum number of append messages in flight to one follower. Default: 512. */
    public int maxInflightMessages() {
        return values.maxInflightMessages;
    }

    /** The maximum total size of the entries in flight to one follower. Default: 16 MiB. */
    public long maxInflightBytes() {
        return values.maxInflightBytes;
    }

    /**
     * The maximum total size of the entries in one append message, capped at half of the transport's message limit. A
     * larger entry is sent in a message of its own. Default: 1 MiB.
     */
    public long maxAppendBytes() {
        return values.maxAppendBytes;
    }

    /**
     * The maximum size of an encoded command. A command fails with {@link RaftException.Rejected} if it exceeds this
     * size or is too large for a member's log. Default: 1.5 MiB.
     */
    public long maxProposalBytes() {
        return values.maxProposalBytes;
    }

    /**
     * The maximum number of pending proposals on this node. Proposals forwarded by other members have a separate limit
     * of the same size. Default: 16,384.
     */
    public int maxPendingProposals() {
        return values.maxPendingProposals;
    }

    /**
     * The maximum total size of the pending commands on this node. Commands forwarded by other members have a separate
     * limit of the same size. Default: 64 MiB.
     */
    public long maxPendingBytes() {
        return values.maxPendingBytes;
    }

    /** The maximum number of pending reads on this node. Default: 100,000. */
    public int maxPendingReads() {
        return values.maxPendingReads;
    }

    /**
     * The maximum number of commands that one {@link RaftNode#proposeAll} stream has in flight per round trip. The
     * window starts at 256, and grows while commands are applied quickly and the node has capacity. Default: 4,096.
     *
     * <p>The first batch holds at most 1 MiB, and later batches at most 8 MiB. With a temporary log, which discovery
     * uses, a batch never exceeds 1 MiB. Batches grow only while each is applied within one second. A batch takes one
     * round trip on the leader, and two on a follower. Reduce the window in these cases:
     *
     * <ul>
     *   <li>You want fewer commands with an uncertain outcome after {@code OutcomeUnknown}, or a shorter delay of other
     *       writes.
     *   <li>Commands may suddenly take more than 2 ms each to apply. A whole batch must complete within one
     *       {@link #requestTimeout}.
     *   <li>Results may suddenly exceed 4 KiB each. A follower receives all results of a batch in one message of at
     *       most 16 MiB. Batches stop growing when their results are large, but a sudden change can fail the stream
     *       with {@code OutcomeUnknown}.
     * </ul>
     */
    public int proposeAllWindow() {
        return values.proposeAllWindow;
    }

    /** The number of open {@link Session}s beyond which the group rejects new ones. The leader's value applies. Default: 10,000. */
    public int maxSessions() {
        return values.maxSessions;
    }

    /**
     * The log growth since the last snapshot that triggers the next snapshot. If the last snapshot is larger, its size
     * is the threshold instead. Default: 64 MiB, or 2 MiB for the temporary log of a group with a {@link Discovery}.
     */
    public long snapshotLogBytes() {
        return values.snapshotLogBytes;
    }

    /** The number of entries applied since the last snapshot that also triggers a snapshot. Default: 0 (disabled). */
    public long snapshotEntries() {
        return values.snapshotEntries;
    }

    /**
     * The minimum pause between automatic snapshots. Default: 10 s. The temporary log of a group with a
     * {@link Discovery} has no pause unless this value or {@link #snapshotEntries} is set. Log compaction for a
     * {@link DiskStateMachine} copies no state and does not pause.
     */
    public Duration snapshotPause() {
        return values.snapshotPause;
    }

    /**
     * The number of entries before a snapshot that stay in the log, so that slightly slow followers can catch up.
     * Default: 5,000, or 3 MiB of entries for the temporary log of a group with a {@link Discovery}.
     */
    public long keepEntries() {
        return values.keepEntries;
    }

    /**
     * Whether this member stops applying entries when it detects that it accepted a command that the group rejected, or vice versa. If
     * false, it only raises {@link Alarm.Kind#OUTCOME_DIFFERS} and continues to serve from a state that contradicts the results that
     * clients received. Default: true.
     */
    public boolean haltOnOtherOutcome() {
        return values.haltOnOtherOutcome;
    }

    public RaftConfig withHeartbeatInterval(Duration heartbeatInterval) {
        return with(draft -> draft.heartbeatInterval = heartbeatInterval);
    }

    public RaftConfig withElectionTimeout(Duration electionTimeout) {
        return with(draft -> draft.electionTimeout = electionTimeout);
    }

    /** Sets the heartbeat interval and the election timeout together, for cases in which changing one at a time would fail validation. */
    public RaftConfig withTimeouts(Duration heartbeatInterval, Duration electionTimeout) {
        return with(draft -> {
            draft.heartbeatInterval = heartbeatInterval;
            draft.electionTimeout = electionTimeout;
        });
    }

    public RaftConfig withRequestTimeout(Duration requestTimeout) {
        return with(draft -> draft.requestTimeout = requestTimeout);
    }

    public RaftConfig withStopGrace(Duration stopGrace) {
        return with(draft -> draft.stopGrace = stopGrace);
    }

    public RaftConfig withSlowApply(Duration slowApply) {
        return with(draft -> draft.slowApply = slowApply);
    }

    public RaftConfig withMaxInflightMessages(int maxInflightMessages) {
        return with(draft -> draft.maxInflightMessages = maxInflightMessages);
    }

    public RaftConfig withMaxInflightBytes(long maxInflightBytes) {
        return with(draft -> draft.maxInflightBytes = maxInflightBytes);
    }

    public RaftConfig withMaxAppendBytes(long maxAppendBytes) {
        return with(draft -> draft.maxAppendBytes = maxAppendBytes);
    }

    public RaftConfig withMaxProposalBytes(long maxProposalBytes) {
        return with(draft -> draft.maxProposalBytes = maxProposalBytes);
    }

    public RaftConfig withMaxPendingProposals(int maxPendingProposals) {
        return with(draft -> draft.maxPendingProposals = maxPendingProposals);
    }

    public RaftConfig withMaxPendingBytes(long maxPendingBytes) {
        return with(draft -> draft.maxPendingBytes = maxPendingBytes);
    }

    public RaftConfig withMaxPendingReads(int maxPendingReads) {
        return with(draft -> draft.maxPendingReads = maxPendingReads);
    }

    public RaftConfig withSessionTimeout(Duration sessionTimeout) {
        return with(draft -> draft.sessionTimeout = sessionTimeout);
    }

    public RaftConfig withSlowSync(Duration slowSync) {
        return with(draft -> draft.slowSync = slowSync);
    }

    public RaftConfig withLeaseReads(boolean leaseReads) {
        return with(draft -> draft.leaseReads = leaseReads);
    }

    public RaftConfig withProposeAllWindow(int proposeAllWindow) {
        return with(draft -> draft.proposeAllWindow = proposeAllWindow);
    }

    public RaftConfig withMaxSessions(int maxSessions) {
        return with(draft -> draft.maxSessions = maxSessions);
    }

    public RaftConfig withSnapshotLogBytes(long snapshotLogBytes) {
        return with(draft -> {
            draft.snapshotLogBytes = snapshotLogBytes;
            draft.hasSnapshotLogBytes = true;
        });
    }

    public RaftConfig withSnapshotEntries(long snapshotEntries) {
        return with(draft -> draft.snapshotEntries = snapshotEntries);
    }

    public RaftConfig withSnapshotPause(Duration snapshotPause) {
        return with(draft -> {
            draft.snapshotPause = snapshotPause;
            draft.hasSnapshotPause = true;
        });
    }

    public RaftConfig withKeepEntries(long keepEntries) {
        return with(draft -> {
            draft.keepEntries = keepEntries;
            draft.hasKeepEntries = true;
        });
    }

    public RaftConfig withHaltOnOtherOutcome(boolean haltOnOtherOutcome) {
        return with(draft -> draft.haltOnOtherOutcome = haltOnOtherOutcome);
    }

    /** Returns a copy that takes snapshots earlier, except where the application has set other values. */
    RaftConfig forTemporaryLog() {
        return with(draft -> {
            if (!draft.hasSnapshotLogBytes) {
                draft.snapshotLogBytes = TEMPORARY_LOG_BYTES;
            }
            if (!draft.hasSnapshotPause
                    && draft.snapshotEntries == 0) { // otherwise a large state could be copied too often
                draft.snapshotPause = Duration.ZERO;
            }
            if (!draft.hasKeepEntries) {
                draft.keepEntries = 0;
            }
        });
    }

    private RaftConfig with(Consumer<Draft> change) {
        Draft copy = values.clone();
        change.accept(copy);
        return new RaftConfig(copy);
    }

    /** The mutable values of a configuration. They are never exposed, and never change after validation. */
    private static final class Draft implements Cloneable {
        /** The cap for durations. A joining node waits for six request timeouts, and six times this fits into a long of nanoseconds. */
        private static final Duration MAX_DURATION = Duration.ofDays(15_000);

        Duration heartbeatInterval = Duration.ofMillis(100);
        Duration electionTimeout = Duration.ofSeconds(1);
        Duration requestTimeout = Duration.ofSeconds(10);
        Duration stopGrace = Duration.ofSeconds(8);
        Duration slowApply = Duration.ofSeconds(30);
        int maxInflightMessages = 512;
        long maxInflightBytes = 16L << 20;
        long maxAppendBytes = 1L << 20;
        long maxProposalBytes = 3L << 19;
        int maxPendingProposals = 16_384;
        long maxPendingBytes = 64L << 20;
        int maxPendingReads = 100_000;
        Duration sessionTimeout = Duration.ofMinutes(10);
        Duration slowSync = Duration.ofSeconds(1);
        boolean leaseReads;
        int proposeAllWindow = 4_096;
        int maxSessions = 10_000;
        long snapshotLogBytes = 64L << 20;
        long snapshotEntries;
        Duration snapshotPause = Duration.ofSeconds(10);
        long keepEntries = 5_000;
        boolean haltOnOtherOutcome = true;
        boolean hasSnapshotLogBytes;
        boolean hasSnapshotPause;
        boolean hasKeepEntries;

        @Override
        protected Draft clone() {
            try {
                return (Draft) super.clone();
            } catch (CloneNotSupportedException impossible) {
                throw new AssertionError(impossible);
            }
        }

        /** Caps a duration, because a very long time that is meant as "never" would otherwise overflow as nanoseconds. */
        private static Duration countable(Duration duration) {
            return duration.compareTo(MAX_DURATION) > 0 ? MAX_DURATION : duration;
        }

        void validate() {
            requestTimeout = countable(requestTimeout);
            stopGrace = countable(stopGrace);
            slowApply = countable(slowApply);
            slowSync = countable(slowSync);
            snapshotPause = countable(snapshotPause);
            require(heartbeatInterval.toMillis() >= 1, "heartbeatInterval", "must be at least 1 ms", heartbeatInterval);
            require(
                    electionTimeout.compareTo(heartbeatInterval.multipliedBy(3)) >= 0,
                    "electionTimeout",
                    "must be at least 3 heartbeat intervals (" + heartbeatInterval + ")",
                    electionTimeout);
            require(
                    electionTimeout.compareTo(Duration.ofHours(1)) <= 0,
                    "electionTimeout",
                    "is at most 1 h",
                    electionTimeout);
            require(isPositive(requestTimeout), "requestTimeout", "must be positive", requestTimeout);
            require(isPositive(stopGrace), "stopGrace", "must be positive", stopGrace);
            require(isPositive(slowApply), "slowApply", "must be positive", slowApply);
            require(maxInflightMessages >= 1, "maxInflightMessages", "must be at least 1", maxInflightMessages);
            require(maxAppendBytes >= 1, "maxAppendBytes", "must be at least 1", maxAppendBytes);
            require(
                    maxInflightBytes >= maxAppendBytes,
                    "maxInflightBytes",
                    "must be at least maxAppendBytes (" + maxAppendBytes + ")",
                    maxInflightBytes);
            require(
                    maxProposalBytes >= 1 && maxProposalBytes <= 8L << 20,
                    "maxProposalBytes",
                    "must be 1 byte to 8 MiB",
                    maxProposalBytes);
            require(maxPendingProposals >= 1, "maxPendingProposals", "must be at least 1", maxPendingProposals);
            require(
                    maxPendingBytes >= maxProposalBytes,
                    "maxPendingBytes",
                    "must be at least maxProposalBytes (" + maxProposalBytes + ")",
                    maxPendingBytes);
            require(maxPendingReads >= 1, "maxPendingReads", "must be at least 1", maxPendingReads);
            require(
                    sessionTimeout.toMillis() >= 1 && sessionTimeout.compareTo(Duration.ofDays(365)) <= 0,
                    "sessionTimeout",
                    "must be 1 ms to 365 days",
                    sessionTimeout);
            require(isPositive(slowSync), "slowSync", "must be positive", slowSync);
            require(proposeAllWindow >= 1, "proposeAllWindow", "must be at least 1", proposeAllWindow);
            require(maxSessions >= 1, "maxSessions", "must be at least 1", maxSessions);
            require(snapshotLogBytes >= 1, "snapshotLogBytes", "must be at least 1", snapshotLogBytes);
            require(snapshotEntries >= 0, "snapshotEntries", "must be 0 (by bytes alone) or more", snapshotEntries);
            require(!snapshotPause.isNegative(), "snapshotPause", "must not be negative", snapshotPause);
            require(keepEntries >= 0, "keepEntries", "must not be negative", keepEntries);
        }

        private static boolean isPositive(Duration duration) {
            return !duration.isNegative() && !duration.isZero();
        }

        private static void require(boolean valid, String setting, String rule, Object value) {
            if (!valid) {
                throw BuilderChecks.refusal(setting, rule + ", got " + value);
            }
        }
    }
}
