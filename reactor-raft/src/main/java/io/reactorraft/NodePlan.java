package io.reactorraft;

import static io.reactorraft.BuilderChecks.makerOf;
import static io.reactorraft.BuilderChecks.refuse;
import static io.reactorraft.BuilderChecks.requireName;
import static io.reactorraft.BuilderChecks.theOne;

import io.reactorraft.SavedState.OmittedParts;
import io.reactorraft.internal.bootstrap.BootstrapFromBackup;
import io.reactorraft.internal.context.AddressValidation;
import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.discovery.InstanceServices;
import io.reactorraft.internal.discovery.InstanceSettings;
import io.reactorraft.internal.discovery.TemporaryDirectories;
import io.reactorraft.internal.discovery.node.SelfManagedNode;
import io.reactorraft.internal.node.NodeFactory;
import io.reactorraft.internal.state.Machine;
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
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** The settings that a {@link RaftNodeBuilder} has collected. Checks that they fit together, and assembles the node from them. */
final class NodePlan<C, R> {
    final String id;
    final StateMachine<C, R> stateMachine;
    final Map<String, StateMachine<?, ?>> parts = new LinkedHashMap<>();
    final Map<String, String> tags = new LinkedHashMap<>();
    List<Member> members = List.of();
    Set<String> foundWithout = Set.of();

    @Nullable
    String clusterId;

    String groupId = "default";
    RaftConfig config = RaftConfig.defaults();
    RaftMetrics metrics = RaftMetrics.NONE;

    @Nullable
    List<String> seeds;

    boolean joinsAsLearner;
    NodeSettings.@Nullable Force force;
    Tracing tracing = Tracing.NONE;

    @Nullable
    Path dataDir;

    @Nullable
    String address;

    @Nullable
    String listen;

    @Nullable
    Transport transport;

    @Nullable
    LogStore logStore;

    boolean ownsLogStore = true;

    @Nullable
    SnapshotStore snapshotStore;

    @Nullable
    Scheduler signals;

    int leaderPriority;
    NodeFactory.Maker maker = NodeFactory::create;
    boolean isHosted;
    boolean isSelfManaged;

    @Nullable
    Discovery discovery;

    @Nullable
    Duration settle;

    int maxVoters;
    boolean stateMayBeLost;
    boolean isInsecure;

    @Nullable
    Path backup;

    @Nullable
    Supplier<? extends Transport> transports;

    @Nullable
    Supplier<? extends LogStore> logStores;

    @Nullable
    Supplier<? extends SnapshotStore> snapshotStores;

    NodePlan(String id, StateMachine<C, R> stateMachine) {
        this.id = id;
        this.stateMachine = stateMachine;
    }

    RaftNode<C, R> build() {
        RaftVersion.log(groupId);
        if (isSelfManaged) {
            return buildSelfManaged();
        }
        NodeSettings settings = settings();
        NodeServices services = new NodeServices(
                prepared(transport == null ? theOne(Transport.class) : transport),
                transport == null,
                logStore == null ? theOne(LogStore.class) : logStore,
                ownsLogStore,
                snapshotStore == null ? theOne(SnapshotStore.class) : snapshotStore,
                snapshotStore == null,
                metrics,
                tracing);
        AddressValidation.check(settings, services.transport());
        BuilderChecks.requireFsync(stateMachine, services.log());
        return maker.create(settings, services, stateMachine, parts, signals);
    }

    Mono<Void> found(Flux<ByteBuffer> state) {
        if (!parts.isEmpty() && !isSelfManaged) {
            throw new IllegalArgumentException(
                    "node '" + id + "' has the parts " + parts.keySet()
                            + ", which found(state) would leave empty: pass their states in found(state, ofParts), or Map.of() if they are new");
        }
        return found(state, Map.of());
    }

    Mono<Void> found(Flux<ByteBuffer> state, Map<String, Flux<ByteBuffer>> ofParts) {
        NodeSettings settings = settings();
        OmittedParts omitted = new OmittedParts(Set.copyOf(ofParts.keySet()));
        Map<String, Flux<ByteBuffer>> guarded = new TreeMap<>(ofParts);
        guarded.values().removeIf(SavedState.drop()::equals);
        guarded.keySet().stream().filter(name -> !parts.containsKey(name)).forEach(name -> {
            throw new IllegalArgumentException("node '" + id + "' has no part '" + name + "': add it with part(...)");
        });
        if (!settings.isFounder()) {
            throw new SettingRefusedException(
                    "members", "node '" + id + "' is not among members(...), which start the group");
        }
        BuilderChecks.transportIfAny(transport)
                .ifPresent(peers -> AddressValidation.check(settings, peers, () -> false));
        guarded.replaceAll((name, ofPart) -> new KnownVersion(
                        Machine.describe(name),
                        Objects.requireNonNull(parts.get(name)).version())
                .guard(omitted.guard(ofPart)));
        return new BootstrapFromBackup(settings, stateMachine.version(), guarded)
                .write(
                        logStore == null ? theOne(LogStore.class) : logStore,
                        ownsLogStore,
                        snapshotStore == null ? theOne(SnapshotStore.class) : snapshotStore,
                        snapshotStore == null,
                        new KnownVersion(Machine.describe(""), stateMachine.version()).guard(omitted.guard(state)));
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
            BuilderChecks.requireFitForDiscovery(stateMachine, stateMayBeLost || discovery instanceof StoreDiscovery);
        }
        if (backup != null && !(discovery instanceof StoreDiscovery)) {
            throw BuilderChecks.refusal(
                    "restore",
                    "needs a durable place for the state: use a database, or fixed members with data directories");
        }
        if (clusterId == null && discovery instanceof StoreDiscovery) {
            String shared =
                    "all unnamed applications in one database would share one group, with its locks and its state";
            throw new SettingRefusedException(
                    "clusterId",
                    shared,
                    shared + ". Name the application with clusterId(...). If it has run without a name before, call"
                            + " clusterId(\"default\"), since a new name would start a second group");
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
                leaderPriority,
                new InstanceSettings.Durability(stateMayBeLost, backup));
        return SelfManagedNode.create(settings, servicesOfEachMembership(settings), stateMachine, parts, signals);
    }

    private InstanceServices servicesOfEachMembership(InstanceSettings settings) {
        Supplier<? extends Transport> network = AddressValidation.check(
                settings.address(), listen, transports == null ? makerOf(Transport.class) : transports);
        Supplier<? extends LogStore> logs = logStores == null ? makerOf(LogStore.class) : logStores;
        Supplier<? extends SnapshotStore> snapshots =
                snapshotStores == null ? makerOf(SnapshotStore.class) : snapshotStores;
        boolean isOwnLog = logStores != null;
        long largestEntry = config.maxProposalBytes() * 9 / 8; // leaves room for the entry's metadata
        return new InstanceServices(
                member -> prepared(network.get()),
                member -> isOwnLog ? logs.get() : logs.get().temporary(largestEntry),
                member -> snapshots.get(),
                new TemporaryDirectories(dataDir),
                metrics,
                tracing);
    }

    private Transport prepared(Transport peers) {
        if (isInsecure) {
            peers.acceptInsecure();
        }
        return peers;
    }

    private NodeSettings settings() {
        refuse(isSelfManaged, "found(...)", "is for groups with fixed members: use restore(...)");
        refuse(
                settle != null || maxVoters > 0 || transports != null || logStores != null || snapshotStores != null,
                "settle, maxVoters, transports, logStores and snapshotStores",
                "need a Discovery: see RaftNode.builder(Discovery)");
        String clusterId = this.clusterId == null ? "default" : this.clusterId;
        // A node of a RaftHost needs no member list if its log already records the members. Otherwise its start fails.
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
                leaderPriority,
                backup);
    }
}
