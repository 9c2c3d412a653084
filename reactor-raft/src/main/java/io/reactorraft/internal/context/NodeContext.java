package io.reactorraft.internal.context;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftConfig;
import io.reactorraft.internal.loop.RunLoop;
import io.reactorraft.internal.loop.Ticker;
import io.reactorraft.internal.threads.NodeThreads;
import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.PeerStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The settings, services and threads that all components of a node share. Mutable state is reached only through
 * collaborators such as the life cycle and the loop.
 *
 * @param lifecycle is told of what ends the node
 * @param loop owns the core
 * @param bootId 16 bytes that no other start of any node has
 * @param share null if the node has no host
 */
public record NodeContext(
        NodeSettings settings,
        NodeServices services,
        NodeThreads threads,
        Lifecycle lifecycle,
        RunLoop loop,
        ByteString bootId,
        GroupLease lease,
        @Nullable HostShare share) {

    public static NodeContext of(
            NodeSettings settings,
            NodeServices services,
            NodeThreads threads,
            GroupLease lease,
            @Nullable HostShare share) {
        Lifecycle lifecycle = new Lifecycle(settings.logPrefix(), threads, settings.shareOfGrace(1));
        return new NodeContext(
                settings,
                lifecycle.logFence().around(services),
                threads,
                lifecycle,
                new RunLoop(threads.loop().createWorker(), threads.nanoTime()),
                bootId(threads.seed()),
                lease,
                share);
    }

    private static ByteString bootId(long seed) {
        byte[] bytes = new byte[16];
        new SplittableRandom(seed).nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }

    /** Makes the node's ticker. The nodes of a host tick at the same moments, so that they wake their threads once for all. */
    public Ticker newTicker(Runnable due) {
        return new Ticker(loop.worker(), config().heartbeatInterval(), threads.nanoTime(), due, share != null);
    }

    /** Tells subscribers, one after another. */
    public SerialQueue signals() {
        return lifecycle.signals();
    }

    public RaftConfig config() {
        return settings.config();
    }

    public String groupId() {
        return settings.groupId();
    }

    /** What the transport knows of this group's peers. */
    public List<PeerStatus> peerStatuses() {
        return services.transport().status(groupId());
    }

    public Map<String, PeerStatus> peerStatusesById() {
        Map<String, PeerStatus> byId = new HashMap<>();
        peerStatuses().forEach(peer -> byId.put(peer.peerId(), peer));
        return byId;
    }

    /** Null if the transport knows nothing of this peer. */
    public @Nullable PeerStatus peerStatus(String id) {
        return peerStatuses().stream()
                .filter(peer -> peer.peerId().equals(id))
                .findFirst()
                .orElse(null);
    }

    /** The members to which the transport has no connection for this group. */
    public List<String> unreachablePeers() {
        return peerStatuses().stream()
                .filter(peer -> !peer.reachable())
                .map(PeerStatus::peerId)
                .toList();
    }

    /** Records a measurement that concerns no single peer. */
    public void record(Metric metric, long value) {
        services.metrics().record(metric, groupId(), null, value);
    }

    /** Measures the time since then, if anybody wants to know: asking the clock takes as long as a short read. */
    public void recordSince(Metric metric, long sinceNanos) {
        if (!HostMetrics.measureNothing(services.metrics())) {
            record(metric, nanoTime() - sinceNanos);
        }
    }

    /** The monotonic clock. */
    public long nanoTime() {
        return threads.nanoTime().getAsLong();
    }
}
