package io.reactorraft;

import static io.reactorraft.BuilderChecks.refuse;

import io.reactorraft.internal.context.HostMetrics;
import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.context.TypedAddresses;
import io.reactorraft.internal.node.HostedNodes;
import io.reactorraft.internal.node.ListedNodes;
import io.reactorraft.internal.state.StoreFolder;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.spi.RaftSchedulers;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.spi.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * The implementation of {@code RaftHost}. It owns the transport and the stores, and gives them to the builder of each
 * node.
 */
final class LocalHost implements RaftHost {
    private final Settings settings;
    private final Transport transport;
    private final LogStore log;
    private final SnapshotStore snapshots;
    private final HostMetrics metrics;
    private final ListedNodes listed = new ListedNodes();
    private final HostedNodes nodes;
    private final Mono<Void> stop;

    /** Whether the directory was empty before this host opened it. */
    private final boolean isNew;

    /** {@code ofEachNode}: what the builder of each node is told, beside the other settings. */
    record Settings(
            String id,
            String clusterId,
            Path dataDir,
            long maxPendingBytes,
            List<Consumer<RaftNodeBuilder<?, ?>>> ofEachNode) {}

    LocalHost(Settings settings, Transport transport, LogStore log, SnapshotStore snapshots, RaftMetrics metrics) {
        this.settings = settings;
        this.transport = transport;
        this.log = log;
        this.snapshots = snapshots;
        this.metrics = new HostMetrics(metrics);
        this.isNew = !TypedAddresses.hasData(settings.dataDir);
        this.nodes = new HostedNodes(settings.id, transport, settings.maxPendingBytes);
        this.stop = Flux.concatDelayError(
                        nodes.stop(),
                        closing("its port", transport::close),
                        closing("its snapshots", snapshots::close),
                        closing("its log in " + settings.dataDir, log::close))
                .then()
                .cache();
    }

    private Mono<Void> closing(String what, Supplier<Mono<Void>> close) {
        Duration patience = RaftConfig.defaults().stopGrace();
        Mono<Void> late = Mono.error(() -> new IllegalStateException("host '" + settings.id + "' has stopped, but "
                + what + " has not closed within " + patience.toSeconds() + " s"));
        return Mono.defer(close).timeout(patience, late, RaftSchedulers.timers());
    }

    @Override
    public <C, R> RaftNodeBuilder<C, R> group(String groupId, StateMachine<C, R> stateMachine) {
        return hosted(groupId, RaftNode.builder(settings.id, stateMachine));
    }

    @Override
    public RaftNodeBuilder<Void, Void> group(String groupId) {
        return hosted(groupId, RaftNode.builder(settings.id));
    }

    private <C, R> RaftNodeBuilder<C, R> hosted(String groupId, RaftNodeBuilder<C, R> node) {
        settings.ofEachNode.forEach(setting -> setting.accept(node));
        return node.groupId(groupId)
                .clusterId(settings.clusterId)
                .dataDir(settings.dataDir)
                .transport(transport)
                .logStore(log)
                .snapshotStore(snapshots)
                .metrics(metrics)
                .hostedBy(this::create);
    }

    private <C, R> RaftNode<C, R> create(
            NodeSettings node,
            NodeServices services,
            StateMachine<C, R> stateMachine,
            Map<String, StateMachine<?, ?>> parts,
            @Nullable Scheduler signals) {
        String ofTheHost = "is the same for all groups of a host: set it on RaftHost.builder(...)";
        refuse(!node.clusterId().equals(settings.clusterId), "clusterId(...)", ofTheHost);
        refuse(!node.dataDir().equals(settings.dataDir), "dataDir(...)", ofTheHost);
        refuse(services.transport() != transport, "transport(...)", ofTheHost);
        refuse(services.log() != log || services.ownsLog(), "logStore(...)", ofTheHost);
        refuse(services.snapshots() != snapshots, "snapshotStore(...)", ofTheHost);
        if (isNew) { // the builder only warns once groups() or another group has filled the directory
            TypedAddresses.check(node, transport, () -> false);
        }
        long largest = node.config().maxProposalBytes();
        refuse(
                largest > settings.maxPendingBytes / 2,
                "maxProposalBytes=" + largest,
                "is more than half of the host's maxPendingBytes=" + settings.maxPendingBytes);
        return listed.add(nodes.create(node, services, stateMachine, parts, signals));
    }

    @Override
    public SortedMap<String, RaftNode<?, ?>> nodes() {
        return listed.byGroup();
    }

    @Override
    public void useDefaultMetrics(RaftMetrics metrics) {
        this.metrics.offer(metrics);
    }

    @Override
    public Mono<SortedSet<String>> groups() {
        return open().then(Mono.fromSupplier(() -> Collections.unmodifiableSortedSet(new TreeSet<>(log.groups()))))
                .publishOn(RaftSchedulers.blocking());
    }

    @Override
    public Mono<Void> delete(String groupId) {
        // The log goes first: a snapshot that no mark names is removed at the next start, but a mark without its
        // snapshot is damage.
        Mono<Void> deletion =
                open().then(Mono.defer(() -> log.delete(groupId))).then(Mono.defer(() -> deleteState(groupId)));
        return nodes.withoutNode(groupId, "delete the group", deletion.doOnSuccess(done -> forget(groupId)))
                .publishOn(RaftSchedulers.blocking());
    }

    private void forget(String groupId) {
        listed.forget(groupId);
        metrics.forgetGroup(groupId);
    }

    @Override
    public Mono<Void> reuse(String groupId) {
        // A deletion that broke off may have left snapshots, or a store.
        Mono<Void> leftovers = Mono.defer(() -> log.groups().contains(groupId) ? Mono.empty() : deleteState(groupId));
        Mono<Void> reuse = open().then(leftovers).then(Mono.defer(() -> log.reuse(groupId)));
        return nodes.withoutNode(groupId, "reuse its id", reuse).publishOn(RaftSchedulers.blocking());
    }

    /** Deletes the snapshots, and the store of a {@link DiskStateMachine}. */
    private Mono<Void> deleteState(String groupId) {
        Mono<Void> store = Mono.fromCallable(() -> {
            new StoreFolder(settings.dataDir, groupId).delete();
            return null;
        });
        return snapshots.delete(groupId).then(store.subscribeOn(RaftSchedulers.blocking()));
    }

    /** Both stores open once, whoever asks first. */
    private Mono<Void> open() {
        return Mono.defer(() -> {
                    nodes.requireNotStopped();
                    log.measure(metrics);
                    return log.open(settings.dataDir, settings.clusterId, settings.id);
                })
                .flatMap(owner -> snapshots.open(settings.dataDir, owner, log));
    }

    @Override
    public Mono<Void> stop() {
        return stop.publishOn(RaftSchedulers.blocking());
    }
}
