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
 * Puts a {@link RaftHost} together; made by {@link RaftHost#builder}. Only {@link #dataDir} is needed, and {@link #members} unless each
 * group names its own. Nothing is opened before a node starts, or the groups are listed.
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

    /** Where the log and the snapshots of all groups lie. It belongs to this host alone, for ever. */
    public RaftHostBuilder dataDir(Path dataDir) {
        this.dataDir = dataDir;
        return this;
    }

    /** The first members of each group that names no others. See {@link RaftNodeBuilder#members(String...)}. */
    public RaftHostBuilder members(String... members) {
        return members(Arrays.stream(members).map(Member::parse).toList());
    }

    /** As {@link #members(String...)}. */
    public RaftHostBuilder members(List<Member> members) {
        List<Member> copy = List.copyOf(members);
        BuilderChecks.distinctIds(copy);
        return forEachNode(node -> node.members(copy));
    }

    /** See {@link RaftNodeBuilder#address}. */
    public RaftHostBuilder address(String address) {
        return forEachNode(node -> node.address(address));
    }

    /** See {@link RaftNodeBuilder#listen}. */
    public RaftHostBuilder listen(String listen) {
        return forEachNode(node -> node.listen(listen));
    }

    /** See {@link RaftNodeBuilder#tag}. All nodes of a host have the same tags. */
    public RaftHostBuilder tag(String key, String value) {
        return forEachNode(node -> node.tag(key, value));
    }

    /** See {@link RaftNodeBuilder#clusterId}. */
    public RaftHostBuilder clusterId(String clusterId) {
        BuilderChecks.requireName("clusterId", clusterId);
        this.clusterId = clusterId;
        return this;
    }

    /** Times and limits of each group that has no config of its own. Each limit counts for one group. */
    public RaftHostBuilder config(RaftConfig config) {
        return forEachNode(node -> node.config(config));
    }

    /**
     * Bytes of proposals that may wait in all groups together; 128 MiB unless set. One group gets half of it at most, and a proposal beyond
     * that fails with {@link RaftException.Overloaded}. The same number bounds the entries that wait for the disk, and those that wait for
     * the state machines. It must be at least twice the {@link RaftConfig#maxProposalBytes} of each group.
     */
    public RaftHostBuilder maxPendingBytes(long maxPendingBytes) {
        if (maxPendingBytes < 1) {
            throw BuilderChecks.refusal("maxPendingBytes", "must be positive, got " + maxPendingBytes);
        }
        this.maxPendingBytes = maxPendingBytes;
        return this;
    }

    /** Where measurements go. Nowhere unless set. */
    public RaftHostBuilder metrics(RaftMetrics metrics) {
        this.metrics = metrics;
        return this;
    }

    /** Instead of the transport on the class path; the host closes it. */
    public RaftHostBuilder transport(Transport transport) {
        this.transport = transport;
        return this;
    }

    /** Instead of the log on the class path; the host closes it. */
    public RaftHostBuilder logStore(LogStore logStore) {
        this.logStore = logStore;
        return this;
    }

    /** Instead of the snapshots on the class path; the host closes them. */
    public RaftHostBuilder snapshotStore(SnapshotStore snapshotStore) {
        this.snapshotStore = snapshotStore;
        return this;
    }

    private RaftHostBuilder forEachNode(Consumer<RaftNodeBuilder<?, ?>> setting) {
        ofEachNode.add(setting);
        return this;
    }

    /**
     * The host, without any node.
     *
     * @throws IllegalArgumentException if something is missing, naming it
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
