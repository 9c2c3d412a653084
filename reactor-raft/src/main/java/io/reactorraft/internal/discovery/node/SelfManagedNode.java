package io.reactorraft.internal.discovery.node;

import io.reactorraft.Consistency;
import io.reactorraft.Ending;
import io.reactorraft.Leadership;
import io.reactorraft.Membership;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftPart;
import io.reactorraft.RaftStatus;
import io.reactorraft.SelfManagedGroup;
import io.reactorraft.SnapshotMeta;
import io.reactorraft.StateMachine;
import io.reactorraft.internal.context.BeforeStopHooks;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.directory.Advice;
import io.reactorraft.internal.discovery.Instance;
import io.reactorraft.internal.discovery.InstanceServices;
import io.reactorraft.internal.discovery.InstanceSettings;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.internal.node.PartBackedNode;
import io.reactorraft.internal.standalone.NoTransport;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.threads.NodeThreads;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * The {@link RaftNode} that the builder returns for a node with discovery, and for a standalone node.
 *
 * <p>This node outlives its memberships, so that the application can keep one object and its subscriptions when a group
 * is lost. Each membership runs an ordinary {@link LocalNode} with a new id, and all memberships share the state
 * machines. This class is only the facade: {@link Memberships} runs the memberships, and {@link SelfManagedRequests} forwards
 * calls to the current member. {@link SelfManagedGroup} says what carries over from one membership to the next.
 *
 * <p><b>Threads.</b> Any.
 */
public final class SelfManagedNode<C, R> extends PartBackedNode<C, R> {

    private final Instance instance;
    private final Memberships<C, R> memberships;
    private final SelfManagedRequests<C, R> requests;
    private final BeforeStopHooks lastWork;
    private final RaftPart<StateMachine<C, R>, C, R> own;
    private final Membership membership;

    /**
     * Makes a node on the given threads. The ids of its memberships come from the seed of {@code threads}, so a
     * simulation can repeat them.
     */
    public SelfManagedNode(
            InstanceSettings settings, InstanceServices services, Machines<C, R> machines, NodeThreads threads) {
        this.instance = Instance.of(settings, services, machines, threads);
        this.memberships = new Memberships<>(instance, machines);
        this.requests = new SelfManagedRequests<>(instance, memberships);
        this.lastWork = new BeforeStopHooks(
                instance.lifecycle(), NodeSettings.shareOfGrace(settings.config(), 1), threads.timers());
        this.own = new SelfManagedPart<>(requests, lastWork, SelfManagedNode::ownPartOf);
        this.membership = new ManagedMembership<>(memberships);
        instance.lifecycle().connect(Mono.defer(memberships::start), Mono.defer(memberships::stop));
    }

    /** Makes a node on real threads. If {@code signals} is null, publishers signal on the node's own threads. */
    public static <C, R> RaftNode<C, R> create(
            InstanceSettings settings,
            InstanceServices services,
            StateMachine<C, R> stateMachine,
            Map<String, StateMachine<?, ?>> parts,
            @Nullable Scheduler signals) {
        Advice.load();
        Machines<C, R> machines = new Machines<>(stateMachine, parts);
        NodeThreads threads =
                NodeThreads.real(settings.groupId(), signals, new NoTransport(), machines.needOneThread());
        return new SelfManagedNode<>(settings, services, machines, threads);
    }

    @SuppressWarnings("unchecked") // every member has the state machines of this node
    private static <C, R> RaftPart<StateMachine<C, R>, C, R> ownPartOf(LocalNode<?, ?> member) {
        return (RaftPart<StateMachine<C, R>, C, R>) member.ownPart();
    }

    @Override
    protected RaftPart<?, C, R> ownPart() {
        return own;
    }

    @Override
    public String id() {
        return memberships.current().id();
    }

    @Override
    public String groupId() {
        return instance.settings().groupId();
    }

    @Override
    public Flux<RaftStatus> statuses() {
        return memberships.raftStatuses();
    }

    @Override
    public RaftStatus status() {
        return memberships.raftStatus();
    }

    @Override
    public Mono<Void> start() {
        return instance.lifecycle().start();
    }

    @Override
    public Mono<Void> ready() {
        return instance.lifecycle().ready();
    }

    @Override
    public Mono<Void> prepareToStop() {
        return memberships.prepareToStop();
    }

    @Override
    public Disposable beforeHandover(Function<Mono<Void>, Mono<Void>> drain) {
        return memberships.beforeHandover(drain);
    }

    @Override
    public Disposable aroundPriorityHandover(BiFunction<String, Mono<Void>, Mono<Void>> guard) {
        return memberships.aroundPriorityHandover(guard);
    }

    @Override
    public Optional<SelfManagedGroup> selfManaged() {
        return Optional.of(memberships);
    }

    @Override
    public Mono<Void> stop() {
        return lastWork.thenStop();
    }

    @Override
    public Mono<Ending> closed() {
        return instance.lifecycle().closed();
    }

    @Override
    public Flux<Leadership> leadership() {
        return memberships.leadership();
    }

    @Override
    public <T> Flux<T> whileLeader(Function<? super Leadership, ? extends Publisher<? extends T>> work) {
        return memberships.ofEachMember(member -> member.<T>whileLeader(work), Flux.empty());
    }

    @Override
    public <T> Mono<T> leaderOnly(Function<? super Leadership, ? extends Mono<? extends T>> work) {
        return requests.mono(member -> member.<T>leaderOnly(work));
    }

    @Override
    public Mono<Leadership> transferLeadership(String toId) {
        if (toId.isBlank()) {
            throw new IllegalArgumentException("leadership can only be handed to somebody: the id is empty");
        }
        return requests.mono(member -> member.transferLeadership(toId));
    }

    @Override
    public <S extends StateMachine<A, B>, A, B> RaftPart<S, A, B> part(Class<S> type) {
        // This call throws at once if the node has no such part, even while there is no member.
        instance.machines().partOf(type);
        return new SelfManagedPart<>(requests, lastWork, member -> member.part(type));
    }

    @Override
    public Mono<Void> skip(long index, Set<String> absentVoters) {
        if (index < 1) {
            throw new IllegalArgumentException("entries have an index of 1 and more, got " + index);
        }
        return memberships
                .skipInReplay(index)
                .flatMap(isSkipped ->
                        isSkipped ? Mono.empty() : requests.mono(member -> member.skip(index, absentVoters)));
    }

    @Override
    public boolean hasLeaseReads() {
        LocalNode<C, R> member = requests.serving();
        return member != null && member.hasLeaseReads();
    }

    @Override
    public Mono<Void> setLeaseReads(boolean on) {
        return requests.mono(member -> member.setLeaseReads(on));
    }

    @Override
    public Membership membership() {
        return membership;
    }

    @Override
    public Mono<SnapshotMeta> snapshot() {
        return requests.mono(LocalNode::snapshot);
    }

    @Override
    public Mono<Void> backup(Path file) {
        return requests.mono(member -> member.backup(file));
    }

    @Override
    public <T> Mono<T> read(Consistency consistency, Supplier<? extends @Nullable T> query) {
        return requests.mono(member -> member.<T>read(consistency, query));
    }

    @Override
    public <T> Mono<T> inspect(Supplier<? extends @Nullable T> query) {
        return requests.mono(member -> member.<T>inspect(query));
    }

    @Override
    public Mono<Long> readIndex(Consistency consistency) {
        return requests.mono(member -> member.readIndex(consistency));
    }

    /** Returns the member of the latest membership, even if it joins or has ended. Returns null during a search. */
    public @Nullable LocalNode<C, R> member() {
        return memberships.current().member();
    }
}
