package io.reactorraft.coordination;

import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.replica.Group;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Result;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** The way of one process to the group, which a test can cut. */
public final class FaultyGroup implements Group {
    private final String id;
    private final Group group;
    private volatile boolean cut;
    private volatile boolean halted;
    private volatile Sinks.Empty<Void> way = open();
    private volatile Supplier<Mono<Void>> lastWork = Mono::empty;

    FaultyGroup(String id, Group group) {
        this.id = id;
        this.group = group;
    }

    /** From now on the group hears nothing of this process. */
    public void cut() {
        cut = true;
    }

    /** What this process proposes from now on is under way until {@link #letThrough}. */
    void holdUp() {
        way = Sinks.empty();
    }

    void letThrough() {
        way.tryEmitEmpty();
    }

    /** What the node does before it stops. */
    public Mono<Void> lastWork() {
        return Mono.defer(lastWork);
    }

    private static Sinks.Empty<Void> open() {
        Sinks.Empty<Void> open = Sinks.empty();
        open.tryEmitEmpty();
        return open;
    }

    /** The state machines of this process have halted on a command. */
    void halt() {
        halted = true;
    }

    public void mend() {
        cut = false;
        halted = false;
    }

    @Override
    public boolean mayUseFirstRules() {
        return group.mayUseFirstRules();
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public Mono<Void> ready() {
        return Mono.defer(() -> halted ? unreachable() : group.ready());
    }

    @Override
    public Mono<Void> ended() {
        return group.ended();
    }

    @Override
    public boolean leads() {
        return group.leads();
    }

    @Override
    public void beforeStop(Supplier<Mono<Void>> work) {
        lastWork = work;
    }

    @Override
    public Mono<Result> propose(Command command) {
        return Mono.defer(() -> cut || halted ? unreachable() : way.asMono().then(group.propose(command)));
    }

    @Override
    public <T> Mono<T> read(Consistency consistency, Function<CoordinationState, ? extends @Nullable T> query) {
        return Mono.defer(() ->
                halted || (cut && consistency != Consistency.STALE) ? unreachable() : group.read(consistency, query));
    }

    private <T> Mono<T> unreachable() {
        return Mono.error(
                halted
                        ? new RaftException.Stopped("the test has halted the state machines", null)
                        : new RaftException.NotLeader("the test has cut the way to the leader", null));
    }
}
