package io.reactorraft.testkit.internal.cluster;

import io.reactorraft.Consistency;
import io.reactorraft.Ending;
import io.reactorraft.Leadership;
import io.reactorraft.Membership;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftStatus;
import io.reactorraft.SelfManagedGroup;
import io.reactorraft.SnapshotMeta;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A node that stands in front of a real one, and passes on each call that has nothing to do with commands. */
public abstract class WrappedNode<C, R> implements RaftNode<C, R> {
    private final RaftNode<?, ?> node;

    public WrappedNode(RaftNode<?, ?> node) {
        this.node = node;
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
        return node.statuses();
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
    public Mono<Void> ready() {
        return node.ready();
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
    public Flux<Leadership> leadership() {
        return node.leadership();
    }

    @Override
    public <T> Flux<T> whileLeader(Function<? super Leadership, ? extends Publisher<? extends T>> work) {
        return node.whileLeader(work);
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
        return node.backup(file);
    }

    @Override
    public Mono<Long> readIndex(Consistency consistency) {
        return node.readIndex(consistency);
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
}
