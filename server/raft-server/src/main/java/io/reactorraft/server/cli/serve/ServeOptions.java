package io.reactorraft.server.cli.serve;

import io.reactorraft.server.cli.console.Logging;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.cli.options.SecurityOptions;
import io.reactorraft.server.member.ServerConfig;
import io.reactorraft.spi.internal.HostPort;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The settings of {@code serve}: the one schema of its command line, its environment and its file. */
public final class ServeOptions {

    public static final String DEFAULT_CLUSTER_ID = "default";

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "A YAML file with these settings, without the leading dashes.")
    @Nullable
    Path config;

    @Option(
            names = "--id",
            required = true,
            paramLabel = "ID",
            description = "The name of this member: 1 to 64 letters, digits, dots, dashes or underscores.")
    String id = "";

    @Option(
            names = "--data-dir",
            required = true,
            paramLabel = "DIR",
            description = "The directory for this member's Raft log and snapshots. No other member can use it.")
    Path dataDir = Path.of("");

    @Option(
            names = "--cluster-id",
            paramLabel = "NAME",
            defaultValue = DEFAULT_CLUSTER_ID,
            description = "The name of the cluster. A member rejects peers that have a different cluster id."
                    + " Default: ${DEFAULT-VALUE}.")
    String clusterId = "";

    @Option(
            names = "--peer-listen",
            paramLabel = "HOST:PORT",
            description = "The address on which this member listens for other members. Default: the address in"
                    + " --initial-cluster.")
    @Nullable
    HostPort peerListen;

    @Option(
            names = "--peer-advertise",
            paramLabel = "HOST:PORT",
            description = "The address at which other members reach this member. Default: the address in"
                    + " --initial-cluster.")
    @Nullable
    HostPort peerAdvertise;

    @Option(
            names = "--http-listen",
            paramLabel = "HOST:PORT",
            defaultValue = "127.0.0.1:8001",
            description = "The address on which this member listens for HTTP clients. Port 0 selects a free port."
                    + " Default: ${DEFAULT-VALUE}.")
    HostPort httpListen = new HostPort("127.0.0.1", 8001);

    @Option(
            names = "--http-advertise",
            paramLabel = "HOST:PORT",
            description = "The address at which HTTP clients reach this member. The member tells it to all other"
                    + " members. Default: the listen address.")
    @Nullable
    HostPort httpAdvertise;

    @Option(
            names = "--http-hosts",
            paramLabel = "NAME[,NAME...]",
            description = "Additional host names to accept in the Host header, such as the name that a proxy sends.")
    String httpHosts = "";

    @Option(
            names = "--rsocket-listen",
            paramLabel = "HOST:PORT",
            description = "The address on which this member listens for RSocket clients. The Java client needs this"
                    + " port.")
    @Nullable
    HostPort rsocketListen;

    @Option(
            names = "--rsocket-advertise",
            paramLabel = "HOST:PORT",
            description = "The address at which RSocket clients reach this member. Every member announces it. In"
                    + " the default, 0.0.0.0 is replaced by the host of --http-advertise, or else of the peer"
                    + " address. Default: the listen address.")
    @Nullable
    HostPort rsocketAdvertise;

    @Option(
            names = "--metrics-listen",
            paramLabel = "HOST:PORT",
            description = "An additional port that serves only the health probes and /metrics, in plain HTTP and"
                    + " without a token.")
    @Nullable
    HostPort metricsListen;

    @Option(
            names = "--initial-cluster",
            paramLabel = "ID=HOST:PORT,...",
            description = "The members that bootstrap the cluster. Pass the same list to each of them. After the"
                    + " bootstrap, the list only helps to locate members.")
    String initialCluster = "";

    @Option(
            names = "--found-without",
            paramLabel = "ID,...",
            description = "Bootstraps the cluster without these members of --initial-cluster. List a member only if"
                    + " you are certain that it holds no data except a restored backup, or you can get two separate"
                    + " clusters.")
    String foundWithout = "";

    @Option(
            names = "--join",
            paramLabel = "HOST:PORT,...",
            description = "The peer addresses through which a new member joins a cluster. They are used only while"
                    + " the data directory is empty and --id is not in --initial-cluster.")
    String join = "";

    @Option(
            names = "--learner",
            fallbackValue = FlagValues.YES,
            description = "Joins the cluster as a learner, which replicates the data but does not vote.")
    boolean learner;

    @Option(
            names = "--force-new-cluster",
            paramLabel = "ID@LASTINDEX",
            description = "The last resort after a majority is lost for good: this member continues alone with its"
                    + " log, which ends at LASTINDEX ('raft-server wal inspect' shows it). It takes effect once.")
    String forceNewCluster = "";

    @Option(
            names = "--leader-priority",
            paramLabel = "N",
            defaultValue = "0",
            description = "The leader hands over to a healthy, up-to-date voter with a higher priority. The value"
                    + " may be negative. Default: ${DEFAULT-VALUE}.")
    int leaderPriority;

    @Option(
            names = "--halt-on-other-outcome",
            paramLabel = "BOOLEAN",
            arity = "0..1",
            fallbackValue = "true",
            defaultValue = "true",
            description = "Whether the member halts if it computes a different outcome for a write than the cluster"
                    + " did. If false, it only raises an alarm, and serves from its differing state. Default:"
                    + " ${DEFAULT-VALUE}.")
    boolean haltOnOtherOutcome;

    @Option(
            names = "--heartbeat",
            paramLabel = "TIME",
            defaultValue = "100ms",
            description = "The interval between the leader's heartbeats. Default: ${DEFAULT-VALUE}.")
    Duration heartbeat = Duration.ZERO;

    @Option(
            names = "--election-timeout",
            paramLabel = "TIME",
            defaultValue = "1s",
            description = "How long a follower waits without a heartbeat before it starts an election. It must be"
                    + " at least three heartbeat intervals, and at most 1h. Default: ${DEFAULT-VALUE}.")
    Duration electionTimeout = Duration.ZERO;

    @Option(
            names = "--request-timeout",
            paramLabel = "TIME",
            defaultValue = "10s",
            description = "The time after which an unfinished request returns an error. Default: ${DEFAULT-VALUE}.")
    Duration requestTimeout = Duration.ZERO;

    @Option(
            names = "--sync",
            paramLabel = "batch|none",
            defaultValue = "batch",
            description = "With batch, writes are fsynced before they are acknowledged. With none, a killed process"
                    + " loses nothing, but a power failure can lose acknowledged writes. Default: ${DEFAULT-VALUE}.")
    ServerConfig.Sync sync = ServerConfig.Sync.BATCH;

    @Option(
            names = "--snapshot-bytes",
            paramLabel = "SIZE",
            converter = FlagValues.Size.class,
            defaultValue = "64MiB",
            description = "The member takes a snapshot when its Raft log has grown by this size since the last"
                    + " snapshot, and by at least the size of that snapshot. Default: ${DEFAULT-VALUE}.")
    long snapshotBytes = ServerConfig.Snapshots.DEFAULTS.logBytes();

    @Option(
            names = "--snapshot-entries",
            paramLabel = "N",
            defaultValue = "0",
            description = "The member also takes a snapshot after this number of entries. With 0, only the size"
                    + " counts. Default: ${DEFAULT-VALUE}.")
    long snapshotEntries;

    @Mixin
    final SecurityOptions security = new SecurityOptions();

    @Option(
            names = "--insecure",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "peer,http,tokens",
            description = "Allows addresses other than loopback without TLS and tokens. Anyone on the network can"
                    + " then read and write all data. A list restricts this to members (peer) or clients"
                    + " (http,tokens).")
    String insecure = "";

    @Option(
            names = "--log-format",
            paramLabel = "text|json",
            defaultValue = "text",
            description = "The format of the log messages on standard error. Default: ${DEFAULT-VALUE}.")
    Logging.Format logFormat = Logging.Format.TEXT;
}
