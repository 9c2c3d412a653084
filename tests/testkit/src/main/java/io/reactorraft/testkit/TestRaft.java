package io.reactorraft.testkit;

import io.reactorraft.Committed;
import io.reactorraft.DiskStateMachine;
import io.reactorraft.Leadership;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.StateMachine;
import io.reactorraft.StateMachineTrial;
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
 * A group in memory for the tests of an application, in which the test decides who leads. The application gets the node {@code
 * n1}, with the whole runtime of production behind it; {@code n2} and {@code n3} take part beside it. No socket is opened, and
 * leadership never changes by itself, however slow the machine is. No file is written, except by a {@link DiskStateMachine}: its store
 * lies in a temporary directory until {@link #close}.
 *
 * <pre>{@code
 * var raft = new TestRaft();
 * RaftNode<Long, Long> node = raft.start(new Counter()); // leads
 * raft.loseLeadership();
 * }</pre>
 *
 * <p>The methods that change leadership wait until the node has seen the change. By then {@link RaftNode#whileLeader} has begun
 * or cancelled its work, and everybody who subscribed to {@link RaftNode#leadership} before has been told.
 *
 * <p><b>Threads.</b> Any that may wait.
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
     * Adds a part to the group, before its node is built; see {@link RaftNodeBuilder#part}.
     *
     * @param part makes a new state machine for each of the three members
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

    /** Builds a node without a state machine. The application starts it, and it leads once it has started. */
    public synchronized RaftNode<Void, Void> node() {
        TestGroup made = newGroup();
        RaftNode<Void, Void> node =
                made.add(withParts(RaftNode.builder(TestGroup.ids().get(0))));
        made.others().forEach(id -> made.add(withParts(RaftNode.builder(id))));
        return new ApplicationNode<>(node, failures, made.start());
    }

    /**
     * Builds a node that replicates {@code stateMachine}, a new one. The application starts it, and it leads once it has started.
     */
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

    /** Builds and starts a node that replicates {@code stateMachine}; it leads. */
    public <C, R> RaftNode<C, R> start(StateMachine<C, R> stateMachine) {
        RaftNode<C, R> node = node(stateMachine);
        node.start().block(PATIENCE);
        return node;
    }

    /** The node leads. Nothing changes where it does already. */
    public Leadership gainLeadership() {
        return moveLeadershipTo(TestGroup.ids().get(0));
    }

    /**
     * Another member leads, as after an orderly handover.
     *
     * @param id {@code n2} or {@code n3}; {@code n1} is the node itself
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
     * Nobody leads until the test says otherwise, as where most members are out of reach. Meanwhile proposals and reads fail
     * with {@link RaftException.NotLeader} at once; in production they wait for a new leader first, for two election timeouts
     * or until their time limit.
     */
    public synchronized Leadership loseLeadership() {
        failures.leaderless(true);
        return await("nobody to lead", group().vacate());
    }

    /**
     * The next proposal or read of the application fails with {@code failure}, and nothing is applied. Said twice, the next two
     * do.
     */
    public void failNext(RaftException failure) {
        failures.refuse(failure);
    }

    /** The next proposal is applied, and fails with {@link RaftException.OutcomeUnknown} all the same. */
    public void loseNextAnswer() {
        failures.loseAnswer(
                new RaftException.OutcomeUnknown("the answer was lost; the test knows that it was applied"));
    }

    /**
     * Moves the group's clocks forward, and with them {@link Committed#time} of all later commands. A session that has been idle for too long
     * by then expires with the next command. Timers, request timeouts and the JVM's own clock are not affected.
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

    /** The time on the group's clocks, which is the machine's until {@link #advanceTime} is called. */
    public Instant now() {
        return Instant.now().plus(advance.get());
    }

    /**
     * For the next test on the same node: it leads, and no failure is left over. The replicated state stays as it is. So does the time,
     * since the state may hold times, and the log's time never falls.
     */
    public Leadership reset() {
        failures.clear();
        return gainLeadership();
    }

    /** Stops the node, unless the application has, and the members beside it. */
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
