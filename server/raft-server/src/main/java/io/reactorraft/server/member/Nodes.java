package io.reactorraft.server.member;

import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.coordination.internal.serving.ServedState;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.rsocket.RSocketTransport;
import io.reactorraft.server.api.Replica;
import io.reactorraft.server.store.KeyValueStore;
import io.reactorraft.server.trace.TraceLog;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.spi.internal.HostPort;
import io.reactorraft.wal.ChronicleLogStore;
import io.reactorraft.wal.WalConfig;
import java.util.Map;

/** Creates the node of a member. Tests replace this factory to run the server on a node that they control. */
@FunctionalInterface
interface Nodes {

    /**
     * A node that is not yet started.
     *
     * @param tags where clients reach this member, for other members to tell
     * @param metrics what it records into
     * @throws IllegalArgumentException where the configuration contradicts itself
     */
    RaftNode<Command, Result> create(
            ServerConfig config, Map<String, String> tags, KeyValueStore store, ServedState locks, RaftMetrics metrics);

    /** With this transport, which the caller closes, and the log on the class path. */
    static Nodes real(RSocketTransport transport) {
        return (config, tags, store, locks, metrics) -> {
            RaftNodeBuilder<Command, Result> builder = RaftNode.builder(config.id(), store)
                    .part(Replica.PART, locks.machine())
                    .dataDir(config.dataDir())
                    .clusterId(config.clusterId())
                    .members(config.initialCluster())
                    .foundWithout(config.join().foundWithout().toArray(String[]::new))
                    .listen(config.peerListen().toString())
                    .leaderPriority(config.leaderPriority())
                    .transport(transport)
                    .insecure() // ExposureCheck has already applied the rule, with the server's flags
                    .metrics(metrics)
                    .tracing(new TraceLog(config.id()))
                    .config(raftConfig(config.timing(), config.snapshots())
                            .withHaltOnOtherOutcome(config.haltOnOtherOutcome()));
            if (config.sync() == ServerConfig.Sync.NONE) {
                builder.ownLogStore(new ChronicleLogStore(WalConfig.defaults().withSyncEntries(false)));
            }
            HostPort advertise = config.peerAdvertise();
            boolean starts = config.initialCluster().stream()
                    .anyMatch(member -> member.id().equals(config.id()));
            if (!starts) {
                String[] seeds = config.join().seeds().toArray(String[]::new);
                builder.address(config.peerListen().toString());
                if (config.join().learner()) {
                    builder.joinAsLearner(seeds);
                } else {
                    builder.join(seeds);
                }
            }
            if (advertise != null) {
                builder.address(advertise.toString());
            }
            ServerConfig.Force force = config.force();
            if (force != null) {
                builder.forceNewCluster(force.nodeId(), force.lastIndex(), force.report());
            }
            tags.forEach(builder::tag);
            return builder.build();
        };
    }

    /** The node gives up a little before the request does: its reason is the better answer. */
    private static RaftConfig raftConfig(ServerConfig.Timing timing, ServerConfig.Snapshots snapshots) {
        return RaftConfig.defaults()
                .withTimeouts(timing.heartbeat(), timing.electionTimeout())
                .withSnapshotLogBytes(snapshots.logBytes())
                .withSnapshotEntries(snapshots.entries())
                .withRequestTimeout(timing.requestTimeout().multipliedBy(19).dividedBy(20));
    }
}
