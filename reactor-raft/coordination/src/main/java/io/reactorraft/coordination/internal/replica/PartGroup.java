package io.reactorraft.coordination.internal.replica;

import io.reactorraft.Applied;
import io.reactorraft.Consistency;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftPart;
import io.reactorraft.SelfManagedGroup;
import io.reactorraft.coordination.internal.state.Commands;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.JobCommand;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.spi.Tracing;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/** A node of which the coordination is a part. */
public final class PartGroup implements Group {
    /** To a job, a group with the claims of all earlier groups is the only one that there ever was. */
    private static final Duration EVER = Duration.ofDays(365_000);

    static final Context OWN_WRITE = Context.of(Tracing.BEGINS_NO_TRACE, true);

    private final RaftNode<?, ?> node;
    private final RaftPart<CoordinationState, Command, Result> part;
    private final @Nullable SelfManagedGroup store;

    /** @throws IllegalArgumentException if the node was built without the coordination */
    public PartGroup(RaftNode<?, ?> node) {
        this.node = node;
        this.part = node.part(CoordinationState.class);
        this.store =
                node.selfManaged().filter(group -> group.store().isPresent()).orElse(null);
    }

    private Mono<Applied<Result>> applyAndStore(Command command) {
        Mono<Applied<Result>> applied = part.propose(command);
        if (store == null || !mustOutlastTheGroup(command)) {
            return applied;
        }
        // The lease outlasts the store by seconds. A firing that is claimed then could not begin, and would count as
        // broken off.
        Mono<Void> storeAnswers =
                command.getJob().hasBegin() ? part.propose(Commands.beat(0)).flatMap(store::awaitStored) : Mono.empty();
        return storeAnswers.then(applied).delayUntil(store::awaitStored);
    }

    /** The next group must know how long a session lasts, and what became of a job, before anybody relies on it. */
    private static boolean mustOutlastTheGroup(Command command) {
        return command.hasOpen()
                || (command.getJob().getActionCase() != JobCommand.ActionCase.ACTION_NOT_SET
                        && !command.getJob().hasLook());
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
        return applyAndStore(command).map(Applied::result).contextWrite(OWN_WRITE);
    }

    /** Returns a new access for tables. */
    public TableLog tableLog(Workers workers) {
        return new TableLog(node, this, workers);
    }

    @Override
    public boolean mayUseFirstRules() {
        return true;
    }

    @Override
    public <T> Mono<T> read(Consistency consistency, Function<CoordinationState, ? extends @Nullable T> query) {
        return part.read(consistency, query);
    }

    @Override
    public Optional<Duration> onlyGroupFor() {
        return node.selfManaged()
                .map(group -> group.hasAllClaims() ? EVER : group.onlyGroupFor().orElse(Duration.ZERO));
    }

    @Override
    public Mono<Instant> time() {
        return part.time();
    }

    @Override
    public Mono<Map<String, OptionalInt>> versionsOfPeers() {
        return part.versionsOfPeers();
    }
}
