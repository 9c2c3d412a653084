package io.reactorraft.internal.node;

import io.reactorraft.Alarm;
import io.reactorraft.Consistency;
import io.reactorraft.Ending;
import io.reactorraft.Leadership;
import io.reactorraft.Member;
import io.reactorraft.Membership;
import io.reactorraft.RaftException;
import io.reactorraft.RaftPart;
import io.reactorraft.RaftStatus;
import io.reactorraft.SnapshotMeta;
import io.reactorraft.StateMachine;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.apply.ApplierHalt;
import io.reactorraft.internal.context.ErrorWatch;
import io.reactorraft.internal.context.GroupLease;
import io.reactorraft.internal.context.HostShare;
import io.reactorraft.internal.context.Lifecycle;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.log.StoreFeed;
import io.reactorraft.internal.members.GroupMembers;
import io.reactorraft.internal.proposal.ForwardingProtocol;
import io.reactorraft.internal.snapshot.Backups;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.threads.NodeThreads;
import io.reactorraft.proto.ForwardReply;
import io.reactorraft.proto.ForwardRequest;
import io.reactorraft.proto.LeaseQuestion;
import io.reactorraft.proto.LeaseReport;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The implementation of {@code RaftNode} for one member. Each method hands its call to the part of the node
 * ({@link NodeComponents}) that does the work. {@link NodeStart} says how the node starts, and {@link NodeStop} how it
 * ends.
 */
public final class LocalNode<C, R> extends PartBackedNode<C, R> {
    private final NodeContext node;
    private final NodeComponents<C, R> parts;
    private final LocalPart<?, C, R> own;
    private final Backups backups;
    private final ErrorWatch errors = new ErrorWatch();

    public LocalNode(NodeSettings settings, NodeServices services, Machines<C, R> machines, NodeThreads threads) {
        this(settings, services, machines, threads, GroupLease.NONE);
    }

    public LocalNode(
            NodeSettings settings,
            NodeServices services,
            Machines<C, R> machines,
            NodeThreads threads,
            GroupLease lease) {
        this(settings, services, machines, threads, lease, null);
    }

    LocalNode(
            NodeSettings settings,
            NodeServices services,
            Machines<C, R> machines,
            NodeThreads threads,
            GroupLease lease,
            @Nullable HostShare share) {
        this.node = NodeContext.of(settings, errors.around(services), errors.around(threads), lease, share);
        this.parts = NodeComponents.of(node, machines);
        this.own = LocalPart.ofApplication(parts);
        this.backups = new Backups(node, parts.applier(), parts.reader());
        errors.tell(node.lifecycle()::fail);
        NodeStop.connect(parts);
    }

    @Override
    public String id() {
        return node.settings().id();
    }

    @Override
    public String groupId() {
        return node.groupId();
    }

    @Override
    public Flux<RaftStatus> statuses() {
        return parts.status().stream().flux();
    }

    @Override
    public RaftStatus status() {
        return parts.status().latest();
    }

    @Override
    public Mono<Void> start() {
        return Mono.defer(() -> {
            if (errors.begin()) {
                node.lifecycle().closed().subscribe(ending -> errors.end(), failure -> errors.end());
            }
            return node.lifecycle().start();
        });
    }

    @Override
    public Mono<Void> ready() {
        return node.lifecycle().ready();
    }

    /** Like {@link #ready}, but it outlasts a halt from which a leader's snapshot frees this member. */
    public Mono<Void> caughtUp() {
        return node.lifecycle().caughtUp();
    }

    @Override
    public Mono<Void> prepareToStop() {
        return Mono.defer(parts.members()::giveUpVote);
    }

    @Override
    public Disposable beforeHandover(Function<Mono<Void>, Mono<Void>> drain) {
        return parts.handover().drains().add(drain);
    }

    @Override
    public Disposable aroundPriorityHandover(BiFunction<String, Mono<Void>, Mono<Void>> guard) {
        return parts.handover().drains().addGuard(guard);
    }

    @Override
    public Mono<Void> stop() {
        return parts.lastWork().thenStop();
    }

    @Override
    public Mono<Ending> closed() {
        return node.lifecycle().closed();
    }

    @Override
    public Flux<Leadership> leadership() {
        return parts.leadership().flux();
    }

    @Override
    public <T> Flux<T> whileLeader(Function<? super Leadership, ? extends Publisher<? extends T>> work) {
        return parts.leaderWork().whileLeader(work);
    }

    @Override
    public <T> Mono<T> leaderOnly(Function<? super Leadership, ? extends Mono<? extends T>> work) {
        return node.lifecycle().whileRunning(() -> parts.leaderWork().leaderOnly(work));
    }

    @Override
    public Mono<Leadership> transferLeadership(String toId) {
        if (toId.isBlank()) {
            throw new IllegalArgumentException("leadership can only be handed to somebody: the id is empty");
        }
        return parts.transfer().transfer(toId);
    }

    /** See {@code TransferRequests.beginUrgently}. */
    public Mono<Void> handOverUrgently(String toId) {
        return parts.transfer().beginUrgently(toId);
    }

    @Override
    public <S extends StateMachine<A, B>, A, B> RaftPart<S, A, B> part(Class<S> type) {
        return LocalPart.of(parts, type);
    }

    @Override
    public Mono<Void> skip(long index, Set<String> absentVoters) {
        if (index < 1) {
            throw new IllegalArgumentException("entries have an index of 1 and more, got " + index);
        }
        return own.proposer().skip(index, absentVoters);
    }

    @Override
    public boolean hasLeaseReads() {
        return parts.applier().view().settings().leaseReads();
    }

    @Override
    public Mono<Void> setLeaseReads(boolean on) {
        return own.proposer().setLeaseReads(on);
    }

    @Override
    public Membership membership() {
        return parts.members().membership();
    }

    @Override
    public Mono<SnapshotMeta> snapshot() {
        return node.lifecycle()
                .whileRunning(() -> parts.snapshots().takeCurrent(parts.reader()))
                .publishOn(node.signals());
    }

    @Override
    public Mono<Void> backup(Path file) {
        return backups.write(file).publishOn(node.signals());
    }

    @Override
    public <T> Mono<T> read(Consistency consistency, Supplier<? extends @Nullable T> query) {
        return parts.reader().read(consistency, index -> query.get());
    }

    @Override
    public <T> Mono<T> inspect(Supplier<? extends @Nullable T> query) {
        return parts.reader().inspect(index -> query.get());
    }

    @Override
    public Mono<Long> readIndex(Consistency consistency) {
        return parts.reader().read(consistency, index -> index);
    }

    /** For the node that runs this one as one of its memberships, as are the methods below. */
    public GroupMembers groupMembers() {
        return parts.members();
    }

    public Applier<C, R> applier() {
        return parts.applier();
    }

    /** The alarms about this node itself, which its status shows only at the end of the loop's turn. Loop only. */
    public List<Alarm> raisedAlarms() {
        return parts.health().alarms();
    }

    @Override
    public RaftPart<?, C, R> ownPart() {
        return own;
    }

    /** Whether this member has committed entries that its leader lacks. */
    public boolean isQuarantined() {
        return parts.reader().isQuarantined();
    }

    public StoreFeed storeFeed() {
        return parts.proposals().storeFeed();
    }

    /** The term of the entry at which this member has halted, or 0 if it has not halted. */
    public long haltedTerm() {
        ApplierHalt halt = parts.applier().halt();
        return halt == null ? 0 : node.services().log().view(node.groupId()).term(halt.index());
    }

    /** The lease was renewed, and requests may wait for it. */
    public void wake() {
        node.loop().wake();
    }

    /** Asks the leader, which is another member. */
    public Mono<LeaseReport> askLeader(LeaseQuestion question) {
        Member leader = parts.directory()
                .find(Objects.requireNonNullElse(parts.leadership().latest().leaderId(), ""));
        return leader == null || leader.id().equals(id())
                ? Mono.error(new RaftException.NotLeader("no other member is known to lead", null))
                : ForwardingProtocol.askLeader(
                                node,
                                parts.directory(),
                                leader,
                                ForwardRequest.newBuilder().setLease(question),
                                "ask again")
                        .map(ForwardReply::getLease);
    }

    /** Whether the node has let go of the log and of the transport. */
    boolean isClosed() {
        return node.lifecycle().state() == Lifecycle.State.CLOSED;
    }

    /** Whether the node stops, or has stopped. */
    public boolean hasEnded() {
        return node.lifecycle().state().compareTo(Lifecycle.State.STOPPING) >= 0;
    }
}
