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

    @Option(names = "--config", paramLabel = "FILE", description = "Settings as YAML: these flags without dashes.")
    @Nullable
    Path config;

    @Option(names = "--id", required = true, paramLabel = "ID", description = "This member's name, n1 for instance.")
    String id = "";

    @Option(
            names = "--data-dir",
            required = true,
            paramLabel = "DIR",
            description = "Where the log lies. Belongs to this member alone, for ever.")
    Path dataDir = Path.of("");

    @Option(
            names = "--cluster-id",
            paramLabel = "NAME",
            defaultValue = DEFAULT_CLUSTER_ID,
            description = "Keeps clusters apart: members of another one are refused. Default: ${DEFAULT-VALUE}.")
    String clusterId = "";

    @Option(
            names = "--peer-listen",
            paramLabel = "HOST:PORT",
            description = "Where this member listens for its peers. Default: where --initial-cluster says it is.")
    @Nullable
    HostPort peerListen;

    @Option(
            names = "--peer-advertise",
            paramLabel = "HOST:PORT",
            description = "Where its peers reach it. Default: where --initial-cluster says it is.")
    @Nullable
    HostPort peerAdvertise;

    @Option(
            names = "--http-listen",
            paramLabel = "HOST:PORT",
            defaultValue = "127.0.0.1:8001",
            description = "Where it listens for clients; port 0 picks a free one. Default: ${DEFAULT-VALUE}.")
    HostPort httpListen = new HostPort("127.0.0.1", 8001);

    @Option(
            names = "--http-advertise",
            paramLabel = "HOST:PORT",
            description = "Where clients reach it, told to all members. Default: where it listens.")
    @Nullable
    HostPort httpAdvertise;

    @Option(
            names = "--http-hosts",
            paramLabel = "NAME[,NAME...]",
            description = "Further names that HTTP requests may be for, of a proxy before it for instance.")
    String httpHosts = "";

    @Option(
            names = "--http-own-sessions",
            fallbackValue = FlagValues.YES,
            defaultValue = "true",
            description = "Not needed: with tokens, a session always belongs to its client.")
    boolean httpOwnSessions = true;

    @Option(
            names = "--rsocket-listen",
            paramLabel = "HOST:PORT",
            description = "Where it listens for RSocket clients. Default: nowhere.")
    @Nullable
    HostPort rsocketListen;

    @Option(
            names = "--rsocket-advertise",
            paramLabel = "HOST:PORT",
            description =
                    "Where RSocket clients reach it, told to all members and their clients. Default: where it listens,"
                            + " for 0.0.0.0 with the host of --http-advertise, or else the host for peers.")
    @Nullable
    HostPort rsocketAdvertise;

    @Option(
            names = "--metrics-listen",
            paramLabel = "HOST:PORT",
            description = "A port with probes and metrics only. Default: none; they are at --http-listen too.")
    @Nullable
    HostPort metricsListen;

    @Option(
            names = "--initial-cluster",
            paramLabel = "ID=HOST:PORT,...",
            description =
                    "The members that found the cluster, the same on each. Needed for an empty data directory, which waits until"
                            + " each of them has answered; later it says where members may be found.")
    String initialCluster = "";

    @Option(
            names = "--found-without",
            paramLabel = "ID,...",
            description =
                    "Members of --initial-cluster that were lost before the bootstrap: the others bootstrap the cluster"
                            + " without them. Only for members that certainly hold no data but a restored backup.")
    String foundWithout = "";

    @Option(
            names = "--join",
            paramLabel = "HOST:PORT,...",
            description =
                    "Peer addresses of members to ask to be let in, where --id is none of --initial-cluster. Counts for"
                            + " an empty data directory only.")
    String join = "";

    @Option(names = "--learner", fallbackValue = FlagValues.YES, description = "Joins without a vote.")
    boolean learner;

    @Option(
            names = "--force-new-cluster",
            paramLabel = "ID@LASTINDEX",
            description =
                    "Last resort, where a majority is lost for good: this member goes on alone with all that its log holds,"
                            + " which ends at LASTINDEX ('raft-server wal inspect' tells). Once; later it only warns.")
    String forceNewCluster = "";

    @Option(
            names = "--leader-priority",
            paramLabel = "N",
            defaultValue = "0",
            description =
                    "A leader hands over to a fit voter with a higher priority. May be negative; every voter may still be"
                            + " elected. Default: ${DEFAULT-VALUE}.")
    int leaderPriority;

    @Option(
            names = "--halt-on-other-outcome",
            paramLabel = "BOOLEAN",
            arity = "0..1",
            fallbackValue = "true",
            defaultValue = "true",
            description = "Whether this member halts when it decides a write otherwise than the cluster. If false, it"
                    + " only raises an alarm, and serves from its differing state. Default: ${DEFAULT-VALUE}.")
    boolean haltOnOtherOutcome;

    @Option(
            names = "--heartbeat",
            paramLabel = "TIME",
            defaultValue = "100ms",
            description = "How often a leader shows that it lives. Default: ${DEFAULT-VALUE}.")
    Duration heartbeat = Duration.ZERO;

    @Option(
            names = "--election-timeout",
            paramLabel = "TIME",
            defaultValue = "1s",
            description = "How long a follower waits for that before it campaigns. Default: ${DEFAULT-VALUE}.")
    Duration electionTimeout = Duration.ZERO;

    @Option(
            names = "--request-timeout",
            paramLabel = "TIME",
            defaultValue = "10s",
            description = "Every request is answered by then. Default: ${DEFAULT-VALUE}.")
    Duration requestTimeout = Duration.ZERO;

    @Option(
            names = "--sync",
            paramLabel = "batch|none",
            defaultValue = "batch",
            description =
                    "Whether writes are on the disk before they are acknowledged. With none, a killed process loses"
                            + " nothing, but a machine that loses power may lose acknowledged writes, on all members if all do."
                            + " Default: ${DEFAULT-VALUE}.")
    ServerConfig.Sync sync = ServerConfig.Sync.BATCH;

    @Option(
            names = "--snapshot-bytes",
            paramLabel = "SIZE",
            converter = FlagValues.Size.class,
            defaultValue = "64MiB",
            description =
                    "A snapshot is taken when the log since the last one is larger, and larger than that snapshot. Default:"
                            + " ${DEFAULT-VALUE}.")
    long snapshotBytes = ServerConfig.Snapshots.DEFAULTS.logBytes();

    @Option(
            names = "--snapshot-entries",
            paramLabel = "N",
            defaultValue = "0",
            description = "And when so many entries were applied since. Default: ${DEFAULT-VALUE}, by size alone.")
    long snapshotEntries;

    @Mixin
    final SecurityOptions security = new SecurityOptions();

    @Option(
            names = "--insecure",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "peer,http,tokens",
            description =
                    "Allows addresses beyond loopback, without TLS and tokens: the network itself must be trusted."
                            + " With a list, only for peers (peer) or for clients (http,tokens).")
    String insecure = "";

    @Option(
            names = "--log-format",
            paramLabel = "text|json",
            defaultValue = "text",
            description = "How logs are written, on standard error. Default: ${DEFAULT-VALUE}.")
    Logging.Format logFormat = Logging.Format.TEXT;
}
