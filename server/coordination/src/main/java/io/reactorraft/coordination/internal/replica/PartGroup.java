package io.reactorraft.coordination.internal.replica;

import io.reactorraft.Applied;
import io.reactorraft.Consistency;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftPart;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.spi.Tracing;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/** A node of which the coordination is a part. */
public final class PartGroup implements Group {
    private static final Context OWN_WRITE = Context.of(Tracing.BEGINS_NO_TRACE, true);

    private final RaftNode<?, ?> node;
    private final RaftPart<CoordinationState, Command, Result> part;
    private final RulesGate gate;

    /** @throws IllegalArgumentException if the node was built without the coordination */
    public PartGroup(RaftNode<?, ?> node) {
        this.node = node;
        this.part = node.part(CoordinationState.class);
        this.gate = new RulesGate(
                command -> part.propose(command).map(Applied::result).contextWrite(OWN_WRITE));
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
    public void beforeStop(Supplier<Mono<Void>> work) {
        part.beforeStop(work);
    }

    @Override
    public void onMembershipEnd(Supplier<Mono<Void>> cancelWork) {
        node.selfManaged().ifPresent(group -> group.onMembershipEnd(cancelWork));
    }

    @Override
    public Mono<Result> propose(Command command) {
        return gate.propose(command);
    }

    @Override
    public <T> Mono<T> read(Consistency consistency, Function<CoordinationState, ? extends @Nullable T> query) {
        return part.read(consistency, query);
    }

    @Override
    public Optional<Duration> onlyGroupFor() {
        return node.selfManaged().map(group -> group.onlyGroupFor().orElse(Duration.ZERO));
    }
}
