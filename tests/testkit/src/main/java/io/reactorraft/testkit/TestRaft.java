package io.reactorraft.testkit;

import io.reactorraft.Committed;
import io.reactorraft.DiskStateMachine;
import io.reactorraft.Leadership;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.StateMachine;
import io.reactorraft.testkit.internal.world.StateMachineTrial;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * An in-memory group for application tests, in which the test controls the leadership. The application gets the node
 * {@code n1}, which runs the production code. The other members are {@code n2} and {@code n3}. No socket is opened, and
 * the leadership never changes spontaneously, however slow the machine is. No file is written, except that a
 * {@link DiskStateMachine} keeps its store in a temporary directory until {@link #close}.
 *
 * <pre>{@code
 * var raft = new TestRaft();
 * RaftNode<Long, Long> node = raft.start(new Counter()); // leads
 * raft.loseLeadership();
 * }</pre>
 *
 * <p>The methods that change the leadership wait until the node has seen the change. By then,
 * {@link RaftNode#whileLeader} has started or cancelled its work, and all existing subscribers of
 * {@link RaftNode#leadership} have been notified.
 *
 * <p>The methods may be called from any thread that is allowed to block.
 */
public final class TestRaft implements AutoCloseable {
    /** More than a busy machine ever needs. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** A monotonic clock counts nanoseconds in a {@code long}, which lasts for 292 years. */
    static final Duration MAX_ADVANCE = Duration.ofDays(36_525);

    private final Map<String, Supplier<? extends StateMachine<?, ?>>> parts = new LinkedHashMap<>();
    private final NextFailures failures = new NextFailures();
    private final AtomicReference<Duration> advance = new AtomicReference<>(Duration.ZERO);
    private @Nullable TestGroup group;
    private Runnable closing = () -> {};

    /**
     * Adds a {@linkplain RaftNodeBuilder#part part} to the group. Call this before building the node.
     *
     * @param part creates a new state machine for each of the three members
     */
    public synchronized TestRaft part(String name, Supplier<? extends StateMachine<?, ?>> part) {
        if (group != null) {
            throw new IllegalStateException("this TestRaft has made its node already: add parts before that");
        }
        parts.put(name, part);
        return this;
    }

    private <C, R> RaftNodeBuilder<C, R> withParts(RaftNodeBuilder<C, R> builder) {
        parts.forEach((name, part) -> builder.part(name, part.get()));
        return builder;
    }

    /** Builds a node without a state machine. It becomes the leader when the application starts it. */
    public synchronized RaftNode<Void, Void> node() {
        TestGroup made = newGroup();
        RaftNode<Void, Void> node =
                made.add(withParts(RaftNode.builder(TestGroup.ids().get(0))));
        made.others().forEach(id -> made.add(withParts(RaftNode.builder(id))));
        return new ApplicationNode<>(node, failures, made.start());
    }

    /** Builds a node for an unused state machine. It becomes the leader when the application starts it. */
    public synchronized <C, R> RaftNode<C, R> node(StateMachine<C, R> stateMachine) {
        TestGroup made = newGroup();
        Consumer<Boolean> use = StateMachineTrial.take("a TestRaft", stateMachine);
        if (stateMachine instanceof DiskStateMachine) {
            made.keepFiles();
        }
        SharedResults<C, R> results =
                new SharedResults<>(stateMachine, made.others().size());
        closing = () -> {
            results.close();
            use.accept(results.isUsed());
        };
        RaftNode<C, R> node =
                made.add(withParts(RaftNode.builder(TestGroup.ids().get(0), results.original())));
        made.others().forEach(id -> made.add(withParts(RaftNode.builder(id, results.mirror()))));
        return new ApplicationNode<>(node, failures, made.start());
    }

    private TestGroup newGroup() {
        if (group != null) {
            throw new IllegalStateException("this TestRaft has made its node already: make another TestRaft");
        }
        TestGroup made = new TestGroup(advance::get);
        group = made;
        return made;
    }

    /** Builds a node that replicates {@code stateMachine}, and starts it as the leader. */
    public <C, R> RaftNode<C, R> start(StateMachine<C, R> stateMachine) {
        RaftNode<C, R> node = node(stateMachine);
        node.start().block(PATIENCE);
        return node;
    }

    /** Makes the node the leader. Does nothing if it already is the leader. */
    public Leadership gainLeadership() {
        return moveLeadershipTo(TestGroup.ids().get(0));
    }

    /**
     * Makes the given member the leader, as in a graceful handover.
     *
     * @param id {@code n2} or {@code n3}, or {@code n1} for the application's node
     */
    public synchronized Leadership moveLeadershipTo(String id) {
        if (!TestGroup.ids().contains(id)) {
            throw new IllegalArgumentException("the members are " + TestGroup.ids() + ", got '" + id + "'");
        }
        Leadership seen = await("'" + id + "' to lead", group().lead(id));
        failures.leaderless(false);
        return seen;
    }

    /**
     * Leaves the group without a leader until the test chooses one, as if a majority were unreachable. Meanwhile,
     * proposals and reads fail immediately with {@link RaftException.NotLeader}. In production, they would first wait
     * for a new leader, for two election timeouts or until the request times out.
     */
    public synchronized Leadership loseLeadership() {
        failures.leaderless(true);
        return await("nobody to lead", group().vacate());
    }

    /** Makes the next proposal or read fail with this error, without being applied. Each call queues one failure. */
    public void failNext(RaftException failure) {
        failures.refuse(failure);
    }

    /** Makes the next proposal fail with {@link RaftException.OutcomeUnknown} even though it is applied. */
    public void loseNextAnswer() {
        failures.loseAnswer(
                new RaftException.OutcomeUnknown("the answer was lost; the test knows that it was applied"));
    }

    /**
     * Moves the group's clocks forward, and with them {@link Committed#time} of all later commands. A session that has been idle for too long
     * by then expires with the next command. Timers of tables follow these clocks. The node's own timers, request timeouts
     * and the JVM's clock do not.
     *
     * @throws IllegalArgumentException if the duration is negative, or if the clocks would be more than 100 years ahead
     */
    public void advanceTime(Duration duration) {
        advance.updateAndGet(before -> {
            if (duration.isNegative() || duration.compareTo(MAX_ADVANCE.minus(before)) > 0) {
                throw new IllegalArgumentException("time can only advance, and by 100 years in all. It has advanced by "
                        + before + ", got " + duration);
            }
            return before.plus(duration);
        });
    }

    /** Returns the group's time, which is the system time plus any time added by {@link #advanceTime}. */
    public Instant now() {
        return Instant.now().plus(advance.get());
    }

    /**
     * Prepares for the next test by making the node the leader and clearing queued failures. The replicated state is
     * kept. The time is kept too, because the state may contain timestamps and the log's time never decreases.
     */
    public Leadership reset() {
        failures.clear();
        return gainLeadership();
    }

    /** Stops the other members, and also the application's node if it is still running. */
    @Override
    public synchronized void close() {
        if (group != null) {
            group.stop(closing).block(PATIENCE);
            group.deleteFiles();
        }
    }

    private TestGroup group() {
        TestGroup made = group;
        if (made == null) {
            throw new IllegalStateException("this TestRaft has no node yet: call node(...) or start(...) first");
        }
        return made;
    }

    private static Leadership await(String what, Mono<Leadership> change) {
        return change.timeout(PATIENCE)
                .onErrorMap(error ->
                        new IllegalStateException("waited for " + what + " in vain; was the node started?", error))
                .blockOptional()
                .orElseThrow(() -> new IllegalStateException("the node has stopped"));
    }
}
