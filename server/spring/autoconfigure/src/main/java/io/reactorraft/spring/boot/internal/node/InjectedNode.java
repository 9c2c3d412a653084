package io.reactorraft.spring.boot.internal.node;

import io.reactorraft.Applied;
import io.reactorraft.Committed;
import io.reactorraft.Consistency;
import io.reactorraft.Ending;
import io.reactorraft.Leadership;
import io.reactorraft.Membership;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftPart;
import io.reactorraft.RaftStatus;
import io.reactorraft.SelfManagedGroup;
import io.reactorraft.Session;
import io.reactorraft.SnapshotMeta;
import io.reactorraft.StateMachine;
import io.reactorraft.spring.boot.internal.lifecycle.LeadershipStreams;
import io.reactorraft.stream.Position;
import io.reactorraft.stream.Positioned;
import io.reactorraft.stream.Update;
import java.nio.file.Path;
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

/**
 * Fits the node into the life of the application. A bean may wait for {@code ready()}, a write or a read while it is made. The node's
 * streams of leadership and of committed commands, and its leader-only work, end when a shutdown begins. Not final, so that Spring can
 * advise the bean.
 */
public class InjectedNode<C, R> implements RaftNode<C, R> {
    private final RaftNode<C, R> node;
    private final LeadershipStreams streams;
    private final EarlyStart early;

    /** The beans that such a node needs. */
    public record Factory(LeadershipStreams streams, EarlyStart early) {
        public <C, R> RaftNode<C, R> of(RaftNode<C, R> node) {
            return new InjectedNode<>(node, streams, early);
        }
    }

    protected InjectedNode(RaftNode<C, R> node, LeadershipStreams streams, EarlyStart early) {
        this.node = node;
        this.streams = streams;
        this.early = early;
    }

    @Override
    public Flux<Leadership> leadership() {
        return streams.untilTheEnd(node.leadership());
    }

    @Override
    public <T> Flux<T> whileLeader(Function<? super Leadership, ? extends Publisher<? extends T>> work) {
        return node.<T>whileLeader(work).takeUntilOther(streams.ended());
    }

    @Override
    public Mono<Void> ready() {
        return early.ifBlockedOn(node.ready().flux()).then();
    }

    @Override
    public Mono<Applied<R>> propose(C command) {
        return early.afterFirstGroup(node.propose(command));
    }

    @Override
    public Flux<Applied<R>> proposeAll(Publisher<? extends C> commands) {
        return early.afterFirstGroup(node.proposeAll(commands));
    }

    @Override
    public Mono<Session<C, R>> session() {
        return early.afterFirstGroup(node.session());
    }

    @Override
    public <T> Mono<T> read(Supplier<? extends @Nullable T> query) {
        return early.afterFirstGroup(node.<T>read(query));
    }

    @Override
    public <T> Mono<T> read(Consistency consistency, Supplier<? extends @Nullable T> query) {
        return unlessStale(consistency, node.read(consistency, query));
    }

    @Override
    public Mono<Long> readIndex(Consistency consistency) {
        return unlessStale(consistency, node.readIndex(consistency));
    }

    @Override
    public <T> Flux<T> watch(Supplier<? extends @Nullable T> query) {
        return streams.failAtTheEnd(early.ifBlockedOn(node.<T>watch(query)));
    }

    @Override
    public <S extends @Nullable Object> Flux<Update<S, C>> follow(
            @Nullable Position after, Supplier<? extends S> state) {
        return streams.failAtTheEnd(early.ifBlockedOn(node.<S>follow(after, state)));
    }

    @Override
    public Flux<Committed<C>> committed(Position after) {
        return streams.failAtTheEnd(early.ifBlockedOn(node.committed(after)));
    }

    @Override
    public <T extends @Nullable Object> Mono<Positioned<T>> readAt(Supplier<? extends T> query) {
        return early.afterFirstGroup(node.<T>readAt(query));
    }

    @Override
    public <T extends @Nullable Object> Mono<Positioned<T>> readAt(Position atLeast, Supplier<? extends T> query) {
        return early.afterFirstGroup(node.<T>readAt(atLeast, query));
    }

    @Override
    public Mono<Positioned<R>> proposeAt(C command) {
        return early.afterFirstGroup(node.proposeAt(command));
    }

    private <T> Mono<T> unlessStale(Consistency consistency, Mono<T> read) {
        return consistency == Consistency.STALE ? read : early.afterFirstGroup(read);
    }

    @Override
    public String id() {
        return node.id();
    }

    @Override
    public String groupId() {
        return node.groupId();
    }

    @Override
    public Flux<RaftStatus> statuses() {
        return streams.completeAtTheEnd(node.statuses());
    }

    @Override
    public RaftStatus status() {
        return node.status();
    }

    @Override
    public Mono<Void> start() {
        return node.start();
    }

    @Override
    public Mono<Void> prepareToStop() {
        return node.prepareToStop();
    }

    @Override
    public Disposable beforeHandover(Function<Mono<Void>, Mono<Void>> drain) {
        return node.beforeHandover(drain);
    }

    @Override
    public Disposable aroundPriorityHandover(BiFunction<String, Mono<Void>, Mono<Void>> guard) {
        return node.aroundPriorityHandover(guard);
    }

    @Override
    public Optional<SelfManagedGroup> selfManaged() {
        return node.selfManaged();
    }

    @Override
    public Mono<Void> stop() {
        return node.stop();
    }

    @Override
    public Mono<Ending> closed() {
        return node.closed();
    }

    @Override
    public <T> Mono<T> leaderOnly(Function<? super Leadership, ? extends Mono<? extends T>> work) {
        return node.leaderOnly(work);
    }

    @Override
    public Mono<Leadership> transferLeadership(String toId) {
        return node.transferLeadership(toId);
    }

    @Override
    public <S extends StateMachine<A, B>, A, B> RaftPart<S, A, B> part(Class<S> type) {
        return new InjectedPart<>(node.part(type), streams, early);
    }

    @Override
    public Mono<Void> skip(long index) {
        return node.skip(index);
    }

    @Override
    public Mono<Void> skip(long index, Set<String> absentVoters) {
        return node.skip(index, absentVoters);
    }

    @Override
    public boolean hasLeaseReads() {
        return node.hasLeaseReads();
    }

    @Override
    public Mono<Void> setLeaseReads(boolean on) {
        return node.setLeaseReads(on);
    }

    @Override
    public Membership membership() {
        return node.membership();
    }

    @Override
    public Mono<SnapshotMeta> snapshot() {
        return node.snapshot();
    }

    @Override
    public Mono<Void> backup(Path file) {
        return early.afterFirstGroup(node.backup(file));
    }

    @Override
    public <T> Mono<T> inspect(Supplier<? extends @Nullable T> query) {
        return node.inspect(query);
    }

    @Override
    public String toString() {
        return node.toString();
    }
}
