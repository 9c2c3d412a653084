package io.reactorraft.coordination;

import io.reactorraft.Applied;
import io.reactorraft.Consistency;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.internal.replica.Group;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Result;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** A simulated node, which has no parts: the state of the coordination is its only one. */
final class PlainGroup implements Group {
    private final RaftNode<Command, Result> node;
    private final CoordinationState state;

    PlainGroup(RaftNode<Command, Result> node, CoordinationState state) {
        this.node = node;
        this.state = state;
    }

    @Override
    public String id() {
        return node.id();
    }

    @Override
    public Mono<Void> ready() {
        return node.ready();
    }

    @Override
    public Mono<Void> ended() {
        return node.closed().then().onErrorComplete();
    }

    @Override
    public boolean leads() {
        return node.status().leadership().leading();
    }

    @Override
    public void beforeStop(Supplier<Mono<Void>> work) {} // simulated processes crash

    @Override
    public Mono<Result> propose(Command command) {
        return node.propose(command).map(Applied::result);
    }

    @Override
    public <T> Mono<T> read(Consistency consistency, Function<CoordinationState, ? extends @Nullable T> query) {
        return node.read(consistency, () -> query.apply(state));
    }
}
