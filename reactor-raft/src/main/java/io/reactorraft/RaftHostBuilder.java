package io.reactorraft;

import static io.reactorraft.BuilderChecks.theOne;

import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.spi.SettingRefusedException;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.spi.Transport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link RaftHost}. Obtain a builder from {@link RaftHost#builder}. {@link #dataDir} is required, and so is
 * {@link #members} unless each group sets its own. Nothing is opened until a node starts or the groups are listed.
 */
public final class RaftHostBuilder {
    private static final long DEFAULT_MAX_PENDING_BYTES = 128L << 20;

    private final String id;
    private final List<Consumer<RaftNodeBuilder<?, ?>>> ofEachNode = new ArrayList<>();
    private String clusterId = "default";
    private RaftMetrics metrics = RaftMetrics.NONE;
    private long maxPendingBytes = DEFAULT_MAX_PENDING_BYTES;
    private @Nullable Path dataDir;
    private @Nullable Transport transport;
    private @Nullable LogStore logStore;
    private @Nullable SnapshotStore snapshotStore;

    RaftHostBuilder(String id) {
        this.id = id;
    }

    /** Sets the directory for the log and snapshots of all groups. No other {@link RaftHost} may ever use it. */
    public RaftHostBuilder dataDir(Path dataDir) {
        this.dataDir = dataDir;
        return this;
    }

    /** Sets the default initial members of each group. See {@link RaftNodeBuilder#members(String...)}. */
    public RaftHostBuilder members(String... members) {
        return members(Arrays.stream(members).map(Member::parse).toList());
    }

    /** Like {@link #members(String...)}, but takes {@link Member} objects. */
    public RaftHostBuilder members(List<Member> members) {
        List<Member> copy = List.copyOf(members);
        BuilderChecks.distinctIds(copy);
        return forEachNode(node -> node.members(copy));
    }

    /** Sets the {@code host:port} at which peers reach the nodes of all groups. See {@link RaftNodeBuilder#address}. */
    public RaftHostBuilder address(String address) {
        return forEachNode(node -> node.address(address));
    }

    /** Sets the {@code host:port} to bind, which all groups share. See {@link RaftNodeBuilder#listen}. */
    public RaftHostBuilder listen(String listen) {
        return forEachNode(node -> node.listen(listen));
    }

    /** Lets the host listen without TLS on an address other than loopback. See {@link RaftNodeBuilder#insecure}. */
    public RaftHostBuilder insecure() {
        return forEachNode(RaftNodeBuilder::insecure);
    }

    /** Adds metadata that all members can read. All nodes of a {@link RaftHost} have the same tags. See {@link RaftNodeBuilder#tag}. */
    public RaftHostBuilder tag(String key, String value) {
        return forEachNode(node -> node.tag(key, value));
    }

    /** Sets the cluster id of all groups. Peers with another cluster id are rejected. See {@link RaftNodeBuilder#clusterId}. */
    public RaftHostBuilder clusterId(String clusterId) {
        BuilderChecks.requireName("clusterId", clusterId);
        this.clusterId = clusterId;
        return this;
    }

    /** Sets the default timeouts and limits of each group. Each limit applies per group. */
    public RaftHostBuilder config(RaftConfig config) {
        return forEachNode(node -> node.config(config));
    }

    /**
     * Sets how much of the heap the pending proposals and reads of all groups may take. Default: 128 MiB. The proposals
     * or the reads of one group may use at most half, and further ones fail with {@link RaftException.Overloaded}. The same
     * limit applies to entries waiting to be written, and to entries waiting to be applied. It must be at least twice each
     * group's {@link RaftConfig#maxProposalBytes}.
     *
     * <p>So the other groups still have capacity while one group is stuck.
     */
    public RaftHostBuilder maxPendingBytes(long maxPendingBytes) {
        if (maxPendingBytes < 1) {
            throw BuilderChecks.refusal("maxPendingBytes", "must be positive, got " + maxPendingBytes);
        }
        this.maxPendingBytes = maxPendingBytes;
        return this;
    }

    /** Sets the receiver of the measurements of all groups. By default, they are discarded. */
    public RaftHostBuilder metrics(RaftMetrics metrics) {
        this.metrics = metrics;
        return this;
    }

    /** Uses this transport instead of the one on the class path. The {@link RaftHost} closes it. */
    public RaftHostBuilder transport(Transport transport) {
        this.transport = transport;
        return this;
    }

    /** Uses this log store instead of the one on the class path. The {@link RaftHost} closes it. */
    public RaftHostBuilder logStore(LogStore logStore) {
        this.logStore = logStore;
        return this;
    }

    /** Uses this snapshot store instead of the one on the class path. The {@link RaftHost} closes it. */
    public RaftHostBuilder snapshotStore(SnapshotStore snapshotStore) {
        this.snapshotStore = snapshotStore;
        return this;
    }

    private RaftHostBuilder forEachNode(Consumer<RaftNodeBuilder<?, ?>> setting) {
        ofEachNode.add(setting);
        return this;
    }

    /**
     * Builds the {@link RaftHost}, which has no nodes yet.
     *
     * @throws IllegalArgumentException if a required setting is missing. The message names the setting
     */
    public RaftHost build() {
        Path directory = dataDir;
        if (directory == null) {
            throw new SettingRefusedException("dataDir", "host '" + id + "' needs a dataDir(...)");
        }
        return new LocalHost(
                new LocalHost.Settings(id, clusterId, directory, maxPendingBytes, List.copyOf(ofEachNode)),
                transport == null ? theOne(Transport.class) : transport,
                logStore == null ? theOne(LogStore.class) : logStore,
                snapshotStore == null ? theOne(SnapshotStore.class) : snapshotStore,
                metrics);
    }
}
