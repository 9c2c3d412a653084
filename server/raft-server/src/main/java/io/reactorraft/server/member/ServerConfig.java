package io.reactorraft.server.member;

import io.reactorraft.Member;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.spi.internal.HostPort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The validated configuration of one member.
 *
 * @param dataDir where its log lies
 * @param clusterId which cluster it belongs to
 * @param peerListen where it listens for peers
 * @param peerAdvertise where peers reach it; null: where the initial cluster says
 * @param httpListen where it listens for clients; port 0 picks a free one
 * @param httpAdvertise where clients reach it; null: where it listens
 * @param initialCluster the members that start the cluster; counts for an empty data directory only
 * @param join whom a member asks that is none of the initial cluster
 * @param force to go on alone; null: never
 * @param leaderPriority a leader hands over to a fit voter with a higher one
 * @param haltOnOtherOutcome see {@link io.reactorraft.RaftConfig#haltOnOtherOutcome}
 */
public record ServerConfig(
        String id,
        Path dataDir,
        String clusterId,
        HostPort peerListen,
        @Nullable HostPort peerAdvertise,
        HostPort httpListen,
        @Nullable HostPort httpAdvertise,
        List<Member> initialCluster,
        Timing timing,
        Ports ports,
        Snapshots snapshots,
        Sync sync,
        Join join,
        @Nullable Force force,
        int leaderPriority,
        boolean haltOnOtherOutcome) {

    public ServerConfig {
        initialCluster = List.copyOf(initialCluster);
    }

    /**
     * The heartbeat interval and the timeouts of a member.
     *
     * @param heartbeat how often a leader shows that it lives
     * @param electionTimeout how long a follower waits for that
     * @param requestTimeout every request is answered by then
     */
    public record Timing(Duration heartbeat, Duration electionTimeout, Duration requestTimeout) {

        /** What suits a cluster in one data centre. */
        public static final Timing DEFAULTS =
                new Timing(Duration.ofMillis(100), Duration.ofSeconds(1), Duration.ofSeconds(10));
    }

    /** The fsync policy of the log. */
    public enum Sync {
        /** Before anything is acknowledged, one sync for all that waits. */
        BATCH,
        /** When the system likes: who loses power loses what was acknowledged last. */
        NONE
    }

    /**
     * The settings with which a member whose directory is empty joins or bootstraps its cluster.
     *
     * @param seeds where members listen for peers; empty: nobody
     * @param learner whether it wants no vote
     * @param foundWithout members of the initial cluster without which the others may bootstrap it
     */
    public record Join(List<String> seeds, boolean learner, Set<String> foundWithout) {

        public static final Join NONE = new Join(List.of(), false, Set.of());

        public Join {
            seeds = List.copyOf(seeds);
        }
    }

    /**
     * A survivor that is to go on alone, once.
     *
     * @param lastIndex where its log ends
     * @param report is told what was done, in lines for people
     */
    public record Force(String nodeId, long lastIndex, Consumer<String> report) {}

    /**
     * The thresholds at which snapshots are taken.
     *
     * @param logBytes when the log behind the last one is larger than this, and than that snapshot itself
     * @param entries when so many were applied since the last one; 0: by bytes alone
     */
    public record Snapshots(long logBytes, long entries) {

        public static final Snapshots DEFAULTS = new Snapshots(64L << 20, 0);
    }

    /**
     * Ports that are open only where they are asked for.
     *
     * @param rsocket where it listens for RSocket clients; null: nowhere
     * @param rsocketAdvertise where those clients reach it; null: where it listens
     * @param metrics where it shows probes and metrics alone; null: nowhere
     * @param httpHosts further names that HTTP requests may be for
     * @param security what guards all ports but that of metrics
     */
    public record Ports(
            @Nullable HostPort rsocket,
            @Nullable HostPort rsocketAdvertise,
            @Nullable HostPort metrics,
            Set<String> httpHosts,
            SecurityFiles security) {

        public Ports {
            httpHosts = Set.copyOf(httpHosts);
        }

        public static final Ports NONE = new Ports(null, null, null, Set.of(), SecurityFiles.NONE);
    }
}
