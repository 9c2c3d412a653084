package io.reactorraft;

import static io.reactorraft.BuilderChecks.requireName;

import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.node.NodeFactory;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.spi.Tracing;
import io.reactorraft.spi.Transport;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Builds a {@link RaftNode}. Get a builder from {@link RaftNode#builder}.
 *
 * <p>A node with fixed members needs only {@link #dataDir} and {@link #members}, and a node with a {@link Discovery} needs neither.
 * The transport and the log are found on the class path. No file or port is opened before {@link RaftNode#start}.
 */
public final class RaftNodeBuilder<C, R> {
    /** The maximum number of additional state machines (parts), not counting the application's own state machine. */
    static final int MAX_PARTS = 100;

    private final NodePlan<C, R> plan;

    RaftNodeBuilder(String id, StateMachine<C, R> stateMachine) {
        this.plan = new NodePlan<>(id, stateMachine);
    }

    static RaftNodeBuilder<Void, Void> withoutStateMachine(String id) {
        return new RaftNodeBuilder<>(id, NodeFactory.noStateMachine());
    }

    /** Makes the node find its group through the discovery. With null, the node forms a single-member group in memory. */
    RaftNodeBuilder<C, R> selfManaged(@Nullable Discovery discovery) {
        plan.isSelfManaged = true;
        plan.discovery = discovery;
        return this;
    }

    /** Sets the factory that creates a node with fixed members and chooses its threads. */
    RaftNodeBuilder<C, R> hostedBy(NodeFactory.Maker maker) {
        plan.maker = maker;
        plan.isHosted = true;
        return this;
    }

    /**
     * Sets how long an instance with a {@link Discovery} searches for a group before it agrees to bootstrap one. Use the time by which
     * the list of instances can be out of date, plus 5 s. The default is 40 s. Use less than 30 s only for development.
     */
    public RaftNodeBuilder<C, R> settle(Duration settle) {
        if (settle.compareTo(Duration.ofSeconds(1)) < 0 || settle.compareTo(Duration.ofHours(1)) > 0) {
            throw BuilderChecks.refusal("settle", "must be between 1 s and 1 h, got " + settle);
        }
        plan.settle = settle;
        return this;
    }

    /** Sets the maximum number of voters in a group with a {@link Discovery}: 3 or 5. The default is 5. */
    public RaftNodeBuilder<C, R> maxVoters(int maxVoters) {
        if (maxVoters != 3 && maxVoters != 5) {
            throw BuilderChecks.refusal("maxVoters", "must be 3 or 5, got " + maxVoters);
        }
        plan.maxVoters = maxVoters;
        return this;
    }

    /**
     * Accepts that a group with a list of instances as its {@link Discovery} loses its state when its last instance stops, and may lose its
     * latest writes with a majority of its voters. Every such group needs this, also one that only has jobs and locks.
     * A group {@linkplain Discovery#inStore in a database} needs it only if that database is not durable.
     */
    public RaftNodeBuilder<C, R> stateMayBeLost() {
        plan.stateMayBeLost = true;
        return this;
    }

    /**
     * Begins the group with the state in a file that {@link RaftNode#backup} has written. Give every instance the same file. It is restored
     * only once, so the setting can stay. Terms and fencing tokens continue above those of earlier groups.
     *
     * <p>With fixed members, the file is read only if the data directory is empty, so remove the setting before you replace a lost one.
     * {@linkplain Discovery#inStore In a database}, it replaces the stored state unless a file of this name was restored before. The node
     * then waits until no group runs.
     */
    public RaftNodeBuilder<C, R> restore(Path backup) {
        plan.backup = backup;
        return this;
    }

    /** Supplies a new transport each time a node with a {@link Discovery} starts to search for a group. The node closes each transport. */
    public RaftNodeBuilder<C, R> transports(Supplier<? extends Transport> transports) {
        plan.transports = transports;
        return this;
    }

    /** Supplies a new log store each time a {@link Discovery} starts to search for a group. It is never reopened, so needs no fsync. */
    public RaftNodeBuilder<C, R> logStores(Supplier<? extends LogStore> logStores) {
        plan.logStores = logStores;
        return this;
    }

    /** Supplies a new snapshot store each time a node with a {@link Discovery} starts to search for a group. */
    public RaftNodeBuilder<C, R> snapshotStores(Supplier<? extends SnapshotStore> snapshotStores) {
        plan.snapshotStores = snapshotStores;
        return this;
    }

    /**
     * Sets the directory for the log and the snapshots. No other node may ever use it, except that groups which share a {@link
     * #logStore} in one process also share the directory. Their nodes must have the same node id and cluster id.
     *
     * <p>A node with a {@link Discovery} creates a temporary subdirectory each time it starts to search for a group, and deletes it when it
     * leaves that group or stops. For such a node, the default is {@code java.io.tmpdir}.
     *
     * <p>Such a node also writes its state to a file there if that state would otherwise be lost when it joins another
     * group.
     */
    public RaftNodeBuilder<C, R> dataDir(Path dataDir) {
        plan.dataDir = dataDir;
        return this;
    }

    /**
     * Sets the initial members, each as {@code id=host:port}. All members must list the same ids. A node with an empty data directory
     * joins the group if a listed member already belongs to one. Otherwise the members bootstrap the group once all have responded.
     * After that, the log stores the membership, and this list only provides more addresses to try.
     */
    public RaftNodeBuilder<C, R> members(String... members) {
        return members(java.util.Arrays.stream(members).map(Member::parse).toList());
    }

    /** Sets the initial members. See {@link #members(String...)}. */
    public RaftNodeBuilder<C, R> members(List<Member> members) {
        plan.members = List.copyOf(members);
        return this;
    }

    /**
     * Bootstraps the group without the {@link #members} that have these ids. Use this only for lost members that certainly hold no data.
     * They can join later with empty data directories. If the group has an initial state ({@link #found}), first add them with {@link
     * Membership#add}.
     */
    public RaftNodeBuilder<C, R> foundWithout(String... ids) {
        plan.foundWithout = Set.copyOf(List.of(ids));
        return this;
    }

    /**
     * Joins an existing group through these members, each given as {@code host:port}. This requires {@link #address}, and has an effect
     * only if the data directory is empty. The node becomes a voter once it has caught up.
     */
    public RaftNodeBuilder<C, R> join(String... seeds) {
        plan.seeds = List.of(seeds);
        plan.joinsAsLearner = false;
        return this;
    }

    /** Like {@link #join}, but the node remains a learner, which does not vote. */
    public RaftNodeBuilder<C, R> joinAsLearner(String... seeds) {
        plan.seeds = List.of(seeds);
        plan.joinsAsLearner = true;
        return this;
    }

    /**
     * Makes this node the only member of its group, as a last resort after a majority is permanently lost. Entries that only other
     * members had are lost, so choose the node with the most recent log. The group rejects former members that are still running.
     *
     * <p>This takes effect once, and only if this node's log ends at {@code lastIndex}. Otherwise, and at every later start, the node
     * only logs a warning. New members can then join as usual.
     *
     * @param nodeId the id of the node that continues. The call has no effect on any other node
     * @param report receives a few lines that describe what was done. It runs on the node's threads, and must return quickly
     */
    public RaftNodeBuilder<C, R> forceNewCluster(String nodeId, long lastIndex, Consumer<String> report) {
        plan.force = new NodeSettings.Force(nodeId, lastIndex, report);
        return this;
    }

    /** Sets the {@code host:port} at which peers reach this node. By default it comes from {@link #members} or the {@link Discovery}. */
    public RaftNodeBuilder<C, R> address(String address) {
        plan.address = address;
        return this;
    }

    /**
     * Sets the {@code host:port} to bind, by default the node's address. With discovery through a database and no {@link #address}, port 0
     * selects a free port.
     */
    public RaftNodeBuilder<C, R> listen(String listen) {
        plan.listen = listen;
        return this;
    }

    /**
     * Lets the node listen without TLS on an address other than loopback. <b>Whoever reaches the port can then join the group, and read and
     * change its state.</b> It has no effect on a node with TLS, which a node {@linkplain Discovery#inStore in a database} has by itself.
     */
    public RaftNodeBuilder<C, R> insecure() {
        plan.isInsecure = true;
        return this;
    }

    /**
     * Adds metadata about this node that all members can read, for example the key {@code http} with a URL.
     *
     * <p>With a {@link Discovery}, the tag {@code zone} names this instance's availability zone, and the group spreads
     * its voters across the zones.
     */
    public RaftNodeBuilder<C, R> tag(String key, String value) {
        plan.tags.put(key, value);
        return this;
    }

    /**
     * Sets the cluster id. Peers with another cluster id are rejected. The default is the first of {@link Discovery#serviceNames}, or
     * else {@code default}. A group {@linkplain Discovery#inStore in a database} has no default, since other applications may use its table.
     */
    public RaftNodeBuilder<C, R> clusterId(String clusterId) {
        plan.clusterId = clusterId;
        return this;
    }

    /** Sets the id that distinguishes this group from the other groups of the cluster. The default is {@code default}. */
    public RaftNodeBuilder<C, R> groupId(String groupId) {
        plan.groupId = groupId;
        return this;
    }

    /**
     * Adds a part: an additional state machine with its own commands, results and version. Access it through {@link RaftNode#part}. All
     * state machines of a group share one leader, one log and one snapshot.
     *
     * <p>The group activates the part once all members have it. After that, no member can start without the part, or roll back to a
     * release that does not support parts.
     *
     * @param name must be the same on all members, and must never change
     * @throws IllegalArgumentException if the name is already in use, or if there are too many parts
     */
    @SuppressWarnings("ReferenceEquality") // the same object is meant
    public RaftNodeBuilder<C, R> part(String name, StateMachine<?, ?> part) {
        requireName("the name of a part", name);
        if (plan.parts.size() == MAX_PARTS) {
            throw new IllegalArgumentException(
                    "a group has at most " + MAX_PARTS + " parts, and '" + name + "' is one more");
        }
        if (part == plan.stateMachine || plan.parts.values().stream().anyMatch(other -> other == part)) {
            throw new IllegalArgumentException("the part '" + name + "' needs a state machine object of its own");
        }
        if (plan.parts.putIfAbsent(name, part) != null) {
            throw new IllegalArgumentException("there are two parts of the name '" + name + "'");
        }
        return this;
    }

    /**
     * Sets this node's priority, which is 0 by default and may be negative. A leader hands over to a healthy voter with a higher
     * priority once its running jobs have ended. In a new group, the highest priority campaigns first, but any voter may lead.
     */
    public RaftNodeBuilder<C, R> leaderPriority(int priority) {
        plan.leaderPriority = priority;
        return this;
    }

    /** Sets the timeouts and limits. */
    public RaftNodeBuilder<C, R> config(RaftConfig config) {
        plan.config = config;
        return this;
    }

    /** Uses this transport instead of the one on the class path. The caller must close it. */
    public RaftNodeBuilder<C, R> transport(Transport transport) {
        plan.transport = transport;
        return this;
    }

    /** Uses this log store instead of the one on the class path. The caller must close it. */
    public RaftNodeBuilder<C, R> logStore(LogStore logStore) {
        plan.logStore = logStore;
        plan.ownsLogStore = false;
        return this;
    }

    /** Like {@link #logStore}, but the node closes the log store, so no other node may share it. */
    public RaftNodeBuilder<C, R> ownLogStore(LogStore logStore) {
        plan.logStore = logStore;
        plan.ownsLogStore = true;
        return this;
    }

    /** Uses this snapshot store instead of the one on the class path. The caller must close it. */
    public RaftNodeBuilder<C, R> snapshotStore(SnapshotStore snapshotStore) {
        plan.snapshotStore = snapshotStore;
        return this;
    }

    /** Sets where the node records its metrics. By default, no metrics are recorded. */
    public RaftNodeBuilder<C, R> metrics(RaftMetrics metrics) {
        plan.metrics = metrics;
        return this;
    }

    /** Sets how proposals are traced across members. By default, tracing is off. */
    public RaftNodeBuilder<C, R> tracing(Tracing tracing) {
        plan.tracing = tracing;
        return this;
    }

    /** Emits the node's signals on one worker of this scheduler. The default is the node's own threads, which you must not block. */
    public RaftNodeBuilder<C, R> signalOn(Scheduler scheduler) {
        plan.signals = scheduler;
        return this;
    }

    /**
     * Creates the node without starting it.
     *
     * @throws IllegalArgumentException if a setting is missing or contradicts another. The message names the setting
     */
    public RaftNode<C, R> build() {
        return plan.build();
    }

    /**
     * Writes the initial state of a new group into an empty data directory. Call this with exactly the same bytes for each of the {@link
     * #members}, before any of them starts. Then build and start the nodes as usual. The group bootstraps once all members have
     * responded, except those in {@link #foundWithout}. Completes on the snapshot store's thread once the state is durable.
     *
     * <p>Fails with {@link io.reactorraft.spi.StartRefusedException} if the directory is not empty or not usable, or with the error of
     * {@code state}. Do not use a partly written directory: empty it, and try again.
     *
     * <p>It also fails with that exception if {@link SavedState} reads a state from a backup that was written under a later
     * {@link StateMachine#version} than this node's state machine or part knows, or from a file that also has the state of a
     * {@link #part}, such as the tables.
     *
     * @param state the bytes that {@link StateMachine#snapshot} has emitted
     * @throws IllegalArgumentException in the same cases as {@link #build}, and if the node has parts: use {@link #found(Flux, Map)} then
     */
    public Mono<Void> found(Flux<ByteBuffer> state) {
        return plan.found(state);
    }

    /**
     * Like {@link #found(Flux)}, with initial states for the parts as well. It fails if {@link SavedState} reads from a file that has the
     * state of a part that is not listed. To drop that state, list the part with {@link SavedState#drop}.
     *
     * @param ofParts the snapshot of each {@link #part}, by its name. A part that is not listed starts empty
     */
    public Mono<Void> found(Flux<ByteBuffer> state, Map<String, Flux<ByteBuffer>> ofParts) {
        return plan.found(state, ofParts);
    }
}
