package io.reactorraft.coordination;

import io.reactorraft.Consistency;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.internal.replica.Group;
import io.reactorraft.coordination.internal.replica.PartGroup;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.testkit.TestRaft;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import reactor.core.publisher.Mono;

/** A group in memory with the coordination alone. Each {@link #join} is a process of its own, as far as the group can tell. */
public final class TestCoordination implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final TestRaft raft = new TestRaft().part("coordination", Coordination::state);
    private final RaftNode<Void, Void> node = raft.node();
    private final Group group = new PartGroup(node);

    public TestCoordination() {
        node.start().block(PATIENCE);
    }

    /** Another process. */
    Coordination join(String id, Duration sessionTime) {
        return new LocalCoordination(group(id), Workers.start(id), sessionTime).start();
    }

    public Coordination join(String id) {
        return join(id, Limits.DEFAULT_SESSION_TIME);
    }

    FaultyGroup group(String id) {
        return new FaultyGroup(id, group);
    }

    TestRaft raft() {
        return raft;
    }

    public RaftNode<Void, Void> node() {
        return node;
    }

    /** What the group agrees on now. */
    public <T> T look(Function<CoordinationState, T> query) {
        return Objects.requireNonNull(
                group.read(Consistency.LINEARIZABLE, query).block(PATIENCE));
    }

    /** Waits until this is so. */
    public void await(Predicate<CoordinationState> reached) {
        Mono.defer(() -> group.read(Consistency.STALE, reached::test))
                .filter(Boolean::booleanValue)
                .repeatWhenEmpty(looks -> looks.delayElements(Duration.ofMillis(1)))
                .block(PATIENCE);
    }

    @Override
    public void close() {
        raft.close();
    }
}
