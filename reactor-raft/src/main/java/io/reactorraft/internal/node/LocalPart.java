package io.reactorraft.internal.node;

import io.reactorraft.Applied;
import io.reactorraft.Committed;
import io.reactorraft.Consistency;
import io.reactorraft.RaftPart;
import io.reactorraft.Session;
import io.reactorraft.StateMachine;
import io.reactorraft.internal.context.BeforeStopHooks;
import io.reactorraft.internal.context.GroupClock;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.proposal.CommandStream;
import io.reactorraft.internal.proposal.DryRun;
import io.reactorraft.internal.proposal.LocalSession;
import io.reactorraft.internal.proposal.ProposalPipeline;
import io.reactorraft.internal.proposal.Proposer;
import io.reactorraft.internal.read.Reader;
import io.reactorraft.internal.rollout.MemberVersions;
import io.reactorraft.internal.state.Machine;
import io.reactorraft.internal.stream.CommitStreams;
import io.reactorraft.internal.stream.FollowStream;
import io.reactorraft.stream.Position;
import io.reactorraft.stream.Positioned;
import io.reactorraft.stream.Update;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Proposes to one state machine of the node, and reads it. Any thread. */
final class LocalPart<S extends StateMachine<C, R>, C, R> implements RaftPart<S, C, R> {
    private final NodeContext node;
    private final Reader reader;
    private final BeforeStopHooks lastWork;
    private final CommitStreams streams;
    private final Machine<C, R> machine;
    private final S state;
    private final GroupClock clock;
    private final MemberVersions rules;
    private final Proposer<C, R> proposer;

    private LocalPart(NodeComponents<?, ?> parts, Machine<C, R> machine, S state, ProposalPipeline<R> proposals) {
        this.node = parts.node();
        this.reader = parts.reader();
        this.lastWork = parts.lastWork();
        this.streams = parts.streams();
        this.machine = machine;
        this.state = state;
        this.clock = parts.clock();
        this.rules = new MemberVersions(node, parts.directory(), parts.applier()::view);
        DryRun<C> trial = new DryRun<>(
                node,
                machine,
                parts.applier(),
                reader,
                clock,
                () -> parts.leadership().latest().term());
        this.proposer = new Proposer<>(node, machine, parts.applier(), proposals, trial);
    }

    /** The application's own state. */
    static <C, R> LocalPart<?, C, R> ofApplication(NodeComponents<C, R> parts) {
        Machine<C, R> own = parts.applier().machines().own();
        return new LocalPart<>(parts, own, own.state(), parts.proposals());
    }

    /** The part whose state machine is of this type. */
    @SuppressWarnings("unchecked") // the class says what its commands are, and the proposal names the part
    static <S extends StateMachine<C, R>, C, R> RaftPart<S, C, R> of(NodeComponents<?, ?> parts, Class<S> type) {
        Machine<C, R> machine =
                (Machine<C, R>) parts.applier().machines().partOf(type).machine();
        ProposalPipeline<R> proposals = (ProposalPipeline<R>) parts.proposals();
        return new LocalPart<>(parts, machine, type.cast(machine.state()), proposals);
    }

    Proposer<C, R> proposer() {
        return proposer;
    }

    @Override
    public Mono<Applied<R>> propose(C command) {
        return proposer.propose(command);
    }

    @Override
    public Flux<Applied<R>> proposeAll(Publisher<? extends C> commands) {
        return new CommandStream<>(node, proposer, commands);
    }

    @Override
    public Mono<Session<C, R>> session() {
        return LocalSession.open(node, proposer, streams.positions());
    }

    @Override
    public void beforeStop(Supplier<? extends Mono<?>> work) {
        lastWork.add(work);
    }

    @Override
    public <T> Mono<T> read(Consistency consistency, Function<? super S, ? extends @Nullable T> query) {
        return reader.read(consistency, index -> query.apply(state));
    }

    @Override
    public <T> Flux<T> watch(Function<? super S, ? extends @Nullable T> query) {
        return streams.watch(() -> query.apply(state));
    }

    @Override
    public <T extends @Nullable Object> Flux<Update<T, C>> follow(
            @Nullable Position after, Function<? super S, ? extends T> query) {
        return new FollowStream(node.threads().timers()).follow(this, after, query);
    }

    @Override
    public Flux<Committed<C>> committed(Position after) {
        return streams.committed(machine, Objects.requireNonNull(after));
    }

    @Override
    public <T extends @Nullable Object> Mono<Positioned<T>> readAt(Function<? super S, ? extends T> query) {
        return streams.positions().read(() -> query.apply(state));
    }

    @Override
    public <T extends @Nullable Object> Mono<Positioned<T>> readAt(
            Position atLeast, Function<? super S, ? extends T> query) {
        return streams.positions().read(Objects.requireNonNull(atLeast), () -> query.apply(state));
    }

    @Override
    public Mono<Positioned<R>> proposeAt(C command) {
        return streams.positions().write(propose(command));
    }

    @Override
    public Mono<Instant> time() {
        return Mono.fromSupplier(clock::estimate);
    }

    @Override
    public Mono<Map<String, OptionalInt>> versionsOfPeers() {
        return Mono.fromSupplier(() -> rules.versionsOfPeers(machine.part()));
    }
}
