package io.reactorraft;

import static io.reactorraft.BuilderChecks.refuse;

import io.reactorraft.internal.context.AddressValidation;
import io.reactorraft.internal.context.HostMetrics;
import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.node.HostedNodes;
import io.reactorraft.internal.node.ListedNodes;
import io.reactorraft.internal.state.StoreFolder;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.spi.Transport;
import io.reactorraft.spi.internal.RaftSchedulers;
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
 * The implementation of {@code RaftHost}. It owns the transport, the log store and the snapshot store, and gives them to the builder of
 * each node.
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

    /** Whether the data directory was empty before this {@code RaftHost} opened it. */
    private final boolean isNew;

    /** The settings of a {@link RaftHost}. The functions in {@code ofEachNode} configure the builder of each of its nodes. */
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
        this.isNew = !AddressValidation.hasData(settings.dataDir);
        this.nodes = new HostedNodes(settings.id, transport, settings.maxPendingBytes);
        log.leaveFree(nodes::keptFromLog);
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

    @SuppressWarnings("ReferenceEquality") // the same object is meant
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
        if (isNew) { // reject bad addresses here: once the shared directory has files, the builder only warns
            AddressValidation.check(node, transport, () -> false);
        }
        long largest = node.config().maxProposalBytes();
        refuse(
                largest > settings.maxPendingBytes / 2,
                "maxProposalBytes=" + largest,
                "is more than half of the host's maxPendingBytes=" + settings.maxPendingBytes);
        RaftNode<C, R> created = listed.add(nodes.create(node, services, stateMachine, parts, signals));
        metrics.addGroup(node.groupId());
        return created;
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
        // Delete the log first, in case of a crash in between. The next start removes a snapshot that the log does not
        // refer to, but treats a reference to a missing snapshot as corruption.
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
        Mono<Void> reuse = open().then(deleteLeftovers(groupId)).then(Mono.defer(() -> log.reuse(groupId)));
        return nodes.withoutNode(groupId, "reuse its id", reuse).publishOn(RaftSchedulers.blocking());
    }

    @Override
    public Mono<Void> rejoin(String groupId) {
        if (!transport.supportsRejoin()) {
            return Mono.error(() ->
                    new UnsupportedOperationException(transport.getClass().getName() + " cannot let a group rejoin"));
        }
        Mono<Void> rejoin = open().then(deleteLeftovers(groupId)).then(Mono.defer(() -> log.rejoin(groupId)));
        return nodes.withoutNode(groupId, "let it rejoin", rejoin).publishOn(RaftSchedulers.blocking());
    }

    /**
     * Deletes the snapshots and on-disk state that an interrupted deletion has left, unless the group still has data in the log. The term
     * is checked too, because some log stores cannot list their groups.
     */
    private Mono<Void> deleteLeftovers(String groupId) {
        return Mono.defer(
                () -> log.groups().contains(groupId) || log.hardState(groupId).getTerm() > 0
                        ? Mono.empty()
                        : deleteState(groupId));
    }

    /** Deletes the snapshots, and the files of a {@link DiskStateMachine}. */
    private Mono<Void> deleteState(String groupId) {
        Mono<Void> store = Mono.fromCallable(() -> {
            new StoreFolder(settings.dataDir, groupId).delete();
            return null;
        });
        return snapshots.delete(groupId).then(store.subscribeOn(RaftSchedulers.blocking()));
    }

    /** Opens the log store and the snapshot store, unless a node or an earlier call has already opened them. */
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
