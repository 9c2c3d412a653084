package io.reactorraft;

import static io.reactorraft.BuilderChecks.makerOf;
import static io.reactorraft.BuilderChecks.refuse;
import static io.reactorraft.BuilderChecks.requireName;
import static io.reactorraft.BuilderChecks.theOne;

import io.reactorraft.internal.bootstrap.Founding;
import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.context.TypedAddresses;
import io.reactorraft.internal.discovery.InstanceServices;
import io.reactorraft.internal.discovery.InstanceSettings;
import io.reactorraft.internal.discovery.TemporaryDirectories;
import io.reactorraft.internal.discovery.node.SelfManagedNode;
import io.reactorraft.internal.node.NodeFactory;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.spi.SettingRefusedException;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.spi.Tracing;
import io.reactorraft.spi.Transport;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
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
 * Puts a {@link RaftNode} together; made by {@link RaftNode#builder}.
 *
 * <p>Only {@link #dataDir} and {@link #members} are needed, and with a {@link Discovery} not even these: transport and log are found on the class path. Nothing is
 * opened before {@link RaftNode#start}.
 */
public final class RaftNodeBuilder<C, R> {
    /** Parts that a group may have beside the application's own state. */
    static final int MAX_PARTS = 100;

    private final String id;
    private final StateMachine<C, R> stateMachine;
    private final Map<String, StateMachine<?, ?>> parts = new LinkedHashMap<>();
    private final Map<String, String> tags = new LinkedHashMap<>();
    private List<Member> members = List.of();
    private Set<String> foundWithout = Set.of();
    private @Nullable String clusterId;
    private String groupId = "default";
    private RaftConfig config = RaftConfig.defaults();
    private RaftMetrics metrics = RaftMetrics.NONE;
    private @Nullable List<String> seeds;
    private boolean joinsAsLearner;
    private NodeSettings.@Nullable Force force;
    private Tracing tracing = Tracing.NONE;
    private @Nullable Path dataDir;
    private @Nullable String address;
    private @Nullable String listen;
    private @Nullable Transport transport;
    private @Nullable LogStore logStore;
    private boolean ownsLogStore = true;
    private @Nullable SnapshotStore snapshotStore;
    private @Nullable Scheduler signals;
    private int leaderPriority;
    private NodeFactory.Maker maker = NodeFactory::create;
    private boolean isHosted;
    private boolean isSelfManaged;
    private @Nullable Discovery discovery;
    private @Nullable Duration settle;
    private int maxVoters;
    private boolean stateMayBeLost;
    private @Nullable Supplier<? extends Transport> transports;
    private @Nullable Supplier<? extends LogStore> logStores;
    private @Nullable Supplier<? extends SnapshotStore> snapshotStores;

    RaftNodeBuilder(String id, StateMachine<C, R> stateMachine) {
        this.id = id;
        this.stateMachine = stateMachine;
    }

    static RaftNodeBuilder<Void, Void> withoutStateMachine(String id) {
        return new RaftNodeBuilder<>(id, NodeFactory.noStateMachine());
    }

    /** Without a discovery, the node is standalone. */
    RaftNodeBuilder<C, R> selfManaged(@Nullable Discovery discovery) {
        this.isSelfManaged = true;
        this.discovery = discovery;
        return this;
    }

    /** A node with fixed members is made by this maker, which chooses its threads. */
    RaftNodeBuilder<C, R> hostedBy(NodeFactory.Maker maker) {
        this.maker = maker;
        this.isHosted = true;
        return this;
    }

    /**
     * With a {@link Discovery}: how long an instance without a group waits before it agrees to a bootstrap. Take the age of the oldest
     * answer that the list may give, plus 5 s. 40 s unless set; below 30 s only for development.
     */
    public RaftNodeBuilder<C, R> settle(Duration settle) {
        if (settle.compareTo(Duration.ofSeconds(1)) < 0 || settle.compareTo(Duration.ofHours(1)) > 0) {
            throw BuilderChecks.refusal("settle", "must be between 1 s and 1 h, got " + settle);
        }
        this.settle = settle;
        return this;
    }

    /** With a {@link Discovery}: the number of voters in a large group, 3 or 5. 5 unless set. */
    public RaftNodeBuilder<C, R> maxVoters(int maxVoters) {
        if (maxVoters != 3 && maxVoters != 5) {
            throw BuilderChecks.refusal("maxVoters", "must be 3 or 5, got " + maxVoters);
        }
        this.maxVoters = maxVoters;
        return this;
    }

    /**
     * With a {@link Discovery}: accepts that the state is lost with the last instance, and its latest writes with a majority of the voters.
     * A state machine or a {@link #part} needs this, unless it {@linkplain StateMachine#acceptsLoss accepts the loss} itself.
     */
    public RaftNodeBuilder<C, R> stateMayBeLost() {
        this.stateMayBeLost = true;
        return this;
    }

    /** With a {@link Discovery}, instead of the transport on the class path: makes one for each membership. The node closes each. */
    public RaftNodeBuilder<C, R> transports(Supplier<? extends Transport> transports) {
        this.transports = transports;
        return this;
    }

    /** The same for the log. Its directory is never opened a second time, so it needs no fsync. */
    public RaftNodeBuilder<C, R> logStores(Supplier<? extends LogStore> logStores) {
        this.logStores = logStores;
        return this;
    }

    /** The same for the snapshots. */
    public RaftNodeBuilder<C, R> snapshotStores(Supplier<? extends SnapshotStore> snapshotStores) {
        this.snapshotStores = snapshotStores;
        return this;
    }

    /**
     * Where log and snapshots lie. Belongs to this node alone, for ever; if groups of one process share a {@link #logStore}, to all
     * nodes of that process, which have one id and one cluster id.
     *
     * <p>With a {@link Discovery}, each membership makes a temporary directory in this one, and removes it at its end. {@code
     * java.io.tmpdir} unless set.
     */
    public RaftNodeBuilder<C, R> dataDir(Path dataDir) {
        this.dataDir = dataDir;
        return this;
    }

    /**
     * The members that found the group, each {@code id=host:port}, the same ids on every one of them. With an empty data directory
     * the node waits until each of them has answered: then they bootstrap the group together, or it joins the one that somebody
     * belongs to. Afterwards the log knows the members, and these are further places to look for them.
     */
    public RaftNodeBuilder<C, R> members(String... members) {
        return members(java.util.Arrays.stream(members).map(Member::parse).toList());
    }

    /** As {@link #members(String...)}. */
    public RaftNodeBuilder<C, R> members(List<Member> members) {
        this.members = List.copyOf(members);
        return this;
    }

    /**
     * Ids of {@link #members} that are lost before the bootstrap: the others bootstrap the group without them. Only for members
     * that certainly hold no data. They may join later, with empty directories. If the group begins with a state ({@link #found}), have
     * them added first ({@link Membership#add}).
     */
    public RaftNodeBuilder<C, R> foundWithout(String... ids) {
        this.foundWithout = Set.copyOf(List.of(ids));
        return this;
    }

    /**
     * Members to ask to be let in, each {@code host:port}, where this node is none of those that start the group. Needs
     * {@link #address}. Counts for an empty data directory only; it is a voter once it has caught up.
     */
    public RaftNodeBuilder<C, R> join(String... seeds) {
        this.seeds = List.of(seeds);
        this.joinsAsLearner = false;
        return this;
    }

    /** As {@link #join}, and stays without a vote. */
    public RaftNodeBuilder<C, R> joinAsLearner(String... seeds) {
        this.seeds = List.of(seeds);
        this.joinsAsLearner = true;
        return this;
    }

    /**
     * The last resort, where a majority of the members is lost for good: this node goes on alone, as the group's only member,
     * with all that its log holds. What only others had is lost, which is why the one whose log is furthest is to be taken;
     * and the others, should they still run, are left behind: nobody of the group talks to them again.
     *
     * <p>Happens once: where this node's log ends at {@code lastIndex}. Anywhere else, and at every later start, it does
     * nothing but warn. New members then join as ever.
     *
     * @param nodeId this node's id; that of another one does nothing here
     * @param report is told in a few lines what was done; on threads of the node's own, and must be quick
     */
    public RaftNodeBuilder<C, R> forceNewCluster(String nodeId, long lastIndex, Consumer<String> report) {
        this.force = new NodeSettings.Force(nodeId, lastIndex, report);
        return this;
    }

    /** Where peers reach this node, {@code host:port}; unless set, what {@link #members} says of it, or the address
     * that the {@link Discovery} lists for this machine. */
    public RaftNodeBuilder<C, R> address(String address) {
        this.address = address;
        return this;
    }

    /** Where this node listens, {@code host:port}; unless set, at its address. With a store and no address, port 0 takes a free port. */
    public RaftNodeBuilder<C, R> listen(String listen) {
        this.listen = listen;
        return this;
    }

    /** Something all members may know of this one, for instance {@code http} and a URL. */
    public RaftNodeBuilder<C, R> tag(String key, String value) {
        tags.put(key, value);
        return this;
    }

    /** Keeps clusters apart: members of another one are refused. Unless set, the first of {@link Discovery#serviceNames}, or {@code default}. */
    public RaftNodeBuilder<C, R> clusterId(String clusterId) {
        this.clusterId = clusterId;
        return this;
    }

    /** Keeps the groups of one cluster apart. {@code default} unless set. */
    public RaftNodeBuilder<C, R> groupId(String groupId) {
        this.groupId = groupId;
        return this;
    }

    /**
     * Adds a part to the group's state: a state machine beside the application's own, with its own commands, results and version. {@link
     * RaftNode#part} gives access to it. All share one leader, one log and one snapshot.
     *
     * <p>The group begins with the part once all members know it. After that no member starts without it, and none goes back to a
     * release that knows no parts.
     *
     * @param name the same on all members, and for ever
     * @throws IllegalArgumentException if there is a part of this name already, or too many
     */
    public RaftNodeBuilder<C, R> part(String name, StateMachine<?, ?> part) {
        requireName("the name of a part", name);
        if (parts.size() == MAX_PARTS) {
            throw new IllegalArgumentException(
                    "a group has at most " + MAX_PARTS + " parts, and '" + name + "' is one more");
        }
        if (part == stateMachine || parts.values().stream().anyMatch(other -> other == part)) {
            throw new IllegalArgumentException("the part '" + name + "' needs a state machine object of its own");
        }
        if (parts.putIfAbsent(name, part) != null) {
            throw new IllegalArgumentException("there are two parts of the name '" + name + "'");
        }
        return this;
    }

    /**
     * A leader hands over to a fit voter with a higher priority, once its running jobs have ended. The highest priority campaigns
     * first in a new group, but every voter may lead. 0 unless set; may be negative.
     */
    public RaftNodeBuilder<C, R> leaderPriority(int priority) {
        this.leaderPriority = priority;
        return this;
    }

    /** Times and limits. */
    public RaftNodeBuilder<C, R> config(RaftConfig config) {
        this.config = config;
        return this;
    }

    /** Instead of the transport on the class path; its maker closes it. */
    public RaftNodeBuilder<C, R> transport(Transport transport) {
        this.transport = transport;
        return this;
    }

    /** Instead of the log on the class path; its maker closes it. */
    public RaftNodeBuilder<C, R> logStore(LogStore logStore) {
        this.logStore = logStore;
        this.ownsLogStore = false;
        return this;
    }

    /** Instead of the log on the class path; the node closes it, so it is for one alone. */
    public RaftNodeBuilder<C, R> ownLogStore(LogStore logStore) {
        this.logStore = logStore;
        this.ownsLogStore = true;
        return this;
    }

    /** Instead of the snapshots on the class path; its maker closes it. */
    public RaftNodeBuilder<C, R> snapshotStore(SnapshotStore snapshotStore) {
        this.snapshotStore = snapshotStore;
        return this;
    }

    /** Where measurements go. Nowhere unless set. */
    public RaftNodeBuilder<C, R> metrics(RaftMetrics metrics) {
        this.metrics = metrics;
        return this;
    }

    /** Who follows proposals across members. Nobody unless set. */
    public RaftNodeBuilder<C, R> tracing(Tracing tracing) {
        this.tracing = tracing;
        return this;
    }

    /** Where publishers signal, through one worker. Unless set, on threads of the node's own, which must not be blocked. */
    public RaftNodeBuilder<C, R> signalOn(Scheduler scheduler) {
        this.signals = scheduler;
        return this;
    }

    /**
     * The node, not yet started.
     *
     * @throws IllegalArgumentException where something is missing or contradictory, naming it
     */
    public RaftNode<C, R> build() {
        RaftVersion.log(groupId);
        if (isSelfManaged) {
            return buildSelfManaged();
        }
        NodeSettings settings = settings();
        NodeServices services = new NodeServices(
                transport == null ? theOne(Transport.class) : transport,
                transport == null,
                logStore == null ? theOne(LogStore.class) : logStore,
                ownsLogStore,
                snapshotStore == null ? theOne(SnapshotStore.class) : snapshotStore,
                snapshotStore == null,
                metrics,
                tracing);
        TypedAddresses.check(settings, services.transport());
        BuilderChecks.requireFsync(stateMachine, services.log());
        return maker.create(settings, services, stateMachine, parts, signals);
    }

    /**
     * Instead of {@link #build}: makes an empty data directory that of a member of a new group, which begins with this state
     * and not with none. Do it with the same state, byte for byte, for each of {@link #members}, before any of them starts. Then build
     * and start them as usual. The group begins once all of them have answered, or those without {@link #foundWithout}. Completes once
     * the state is durable, on the snapshot store's thread.
     *
     * <p>Errors: {@link io.reactorraft.spi.StartRefusedException} where the directory is not empty, or cannot be used; that
     * of {@code state}. What was begun then is not to be used: empty the directory, and do it again.
     *
     * @param state as {@link StateMachine#snapshot} emits it
     * @throws IllegalArgumentException as {@link #build}
     */
    public Mono<Void> found(Flux<ByteBuffer> state) {
        return found(state, Map.of());
    }

    /**
     * The same, if the group begins with a state of its parts, too.
     *
     * @param ofParts by the name of each {@link #part}, what its state machine emitted; parts that are not named begin anew
     */
    public Mono<Void> found(Flux<ByteBuffer> state, Map<String, Flux<ByteBuffer>> ofParts) {
        NodeSettings settings = settings();
        ofParts.keySet().stream().filter(name -> !parts.containsKey(name)).forEach(name -> {
            throw new IllegalArgumentException("node '" + id + "' has no part '" + name + "': add it with part(...)");
        });
        if (!settings.isFounder()) {
            throw new SettingRefusedException(
                    "members", "node '" + id + "' is not among members(...), which start the group");
        }
        BuilderChecks.transportIfAny(transport).ifPresent(peers -> TypedAddresses.check(settings, peers, () -> false));
        return new Founding(settings, stateMachine.version(), ofParts)
                .write(
                        logStore == null ? theOne(LogStore.class) : logStore,
                        ownsLogStore,
                        snapshotStore == null ? theOne(SnapshotStore.class) : snapshotStore,
                        snapshotStore == null,
                        state);
    }

    private RaftNode<C, R> buildSelfManaged() {
        String fixed = "is for groups with fixed members, and this node "
                + (discovery == null ? "is standalone" : "has a Discovery");
        refuse(!members.isEmpty(), "members(...)", fixed);
        refuse(seeds != null, "join(...)", fixed);
        refuse(!foundWithout.isEmpty(), "foundWithout(...)", fixed);
        refuse(force != null, "forceNewCluster(...)", fixed);
        refuse(transport != null, "transport(...)", fixed + ": use transports(...)");
        refuse(logStore != null, "logStore(...)", fixed + ": use logStores(...)");
        refuse(snapshotStore != null, "snapshotStore(...)", fixed + ": use snapshotStores(...)");
        refuse(
                settle != null && discovery instanceof StoreDiscovery,
                "settle(...)",
                "is for a list of instances, and this node has a store");
        if (discovery != null) {
            BuilderChecks.requireFitForDiscovery(stateMachine, parts, stateMayBeLost);
        }
        List<String> names = discovery == null ? List.of() : discovery.serviceNames();
        String cluster = clusterId != null ? clusterId : names.isEmpty() ? "default" : names.get(0);
        requireName("clusterId", cluster);
        requireName("groupId", groupId);
        if (discovery == null) {
            InstanceSettings alone = InstanceSettings.standalone(cluster, groupId, tags, config);
            return SelfManagedNode.create(
                    alone,
                    InstanceServices.inMemory(stateMachine, dataDir, metrics, tracing),
                    stateMachine,
                    parts,
                    signals);
        }
        InstanceSettings settings = new InstanceSettings(
                cluster,
                groupId,
                discovery,
                address,
                listen,
                tags,
                logStores == null ? config.forTemporaryLog() : config,
                settle == null ? InstanceSettings.DEFAULT_SETTLE : settle,
                maxVoters == 0 ? InstanceSettings.DEFAULT_MAX_VOTERS : maxVoters,
                false,
                leaderPriority);
        return SelfManagedNode.create(settings, servicesOfEachMembership(settings), stateMachine, parts, signals);
    }

    private InstanceServices servicesOfEachMembership(InstanceSettings settings) {
        Supplier<? extends Transport> network = TypedAddresses.check(
                settings.address(), listen, transports == null ? makerOf(Transport.class) : transports);
        Supplier<? extends LogStore> logs = logStores == null ? makerOf(LogStore.class) : logStores;
        Supplier<? extends SnapshotStore> snapshots =
                snapshotStores == null ? makerOf(SnapshotStore.class) : snapshotStores;
        boolean isOwnLog = logStores != null;
        long largestEntry = config.maxProposalBytes() * 9 / 8; // an entry has more than its command
        return new InstanceServices(
                member -> network.get(),
                member -> isOwnLog ? logs.get() : logs.get().temporary(largestEntry),
                member -> snapshots.get(),
                new TemporaryDirectories(dataDir),
                metrics,
                tracing);
    }

    private NodeSettings settings() {
        refuse(isSelfManaged, "found(...)", "is for groups with fixed members");
        refuse(
                settle != null || maxVoters > 0 || transports != null || logStores != null || snapshotStores != null,
                "settle, maxVoters, transports, logStores and snapshotStores",
                "need a Discovery: see RaftNode.builder(Discovery)");
        String clusterId = this.clusterId == null ? "default" : this.clusterId;
        // A host's directory may know the members. If it does not, the start is refused.
        boolean mayBeUnlisted = seeds != null || (isHosted && address != null);
        Member listed = BuilderChecks.listed(id, members, mayBeUnlisted);
        Member self = BuilderChecks.self(id, listed, address, joinsAsLearner, tags);
        Path directory = dataDir;
        if (directory == null) {
            throw new SettingRefusedException("dataDir", "node '" + id + "' needs a dataDir(...)");
        }
        requireName("clusterId", clusterId);
        requireName("groupId", groupId);
        return new NodeSettings(
                clusterId,
                groupId,
                self,
                listen == null ? self.address() : listen,
                members,
                foundWithout,
                directory,
                config,
                seeds == null ? List.of() : seeds,
                force,
                0,
                leaderPriority);
    }
}
