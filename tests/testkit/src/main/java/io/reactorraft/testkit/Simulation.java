package io.reactorraft.testkit;

import io.reactorraft.DiskStateMachine;
import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.testkit.internal.cluster.SimulatedGroup;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A simulated cluster that a test controls. Real nodes run on one thread, with a simulated network and simulated disks.
 * Nothing happens until {@link #advance} moves virtual time forward. The same seed reproduces the same run.
 *
 * <p>The invariants of {@link SimulatedCluster} are checked at every step. On a violation, {@link #advance} throws an
 * {@link AssertionError} that includes the seed.
 *
 * <p>Not thread-safe. The nodes' publishers signal inside {@link #advance}, so never block on them.
 *
 * @param <C> the type of the state machine's commands
 * @param <R> the type of the state machine's results
 */
public final class Simulation<C, R> implements AutoCloseable {
    private static final long FOR_A_LEADER_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final Duration STEP = Duration.ofMillis(10);

    private final long seed;
    private final SimulatedGroup<C, R> group;

    Simulation(long seed, SimulatedGroup<C, R> group) {
        this.seed = seed;
        this.group = group;
    }

    /** Returns the seed of this run. */
    public long seed() {
        return seed;
    }

    /** The ids of all members: {@code n1}, {@code n2} and so on. */
    public List<String> members() {
        return group.members();
    }

    /**
     * Returns the member's node.
     *
     * @throws IllegalStateException if the member has crashed and was not restarted
     */
    public RaftNode<C, R> node(String id) {
        return group.member(id).node();
    }

    /** Returns the member's state machine, which you can inspect between calls to {@link #advance}. */
    public StateMachine<C, R> stateMachine(String id) {
        return group.member(id).replica().machine();
    }

    /**
     * Advances virtual time until a node reports that it is the leader, and returns that node.
     *
     * @throws AssertionError if there is no leader within 30 seconds
     */
    public RaftNode<C, R> leader() {
        long limit = group.time().now() + FOR_A_LEADER_NANOS;
        String leader = group.leader();
        while (leader == null && group.time().now() < limit) {
            advance(STEP);
            leader = group.leader();
        }
        if (leader == null) {
            throw new AssertionError("seed " + seed + ": no leader within 30 s of virtual time");
        }
        return node(leader);
    }

    /**
     * Lets this much virtual time pass.
     *
     * @throws AssertionError as soon as an invariant is violated
     */
    public void advance(Duration duration) {
        group.pass(duration.toNanos());
        String violation = group.story().violation();
        if (violation != null) {
            throw new AssertionError("seed " + seed + ": " + violation);
        }
    }

    /** Cuts the member off from all others, in both directions. */
    public void isolate(String id) {
        group.isolate(group.member(id).id());
    }

    /** Undoes every {@link #isolate}. */
    public void heal() {
        group.heal();
    }

    /** Kills the member's process. Unsynced writes are lost, and its clients receive no more responses. */
    public void crash(String id) {
        group.crash(id);
    }

    /**
     * Restarts the member from the data on its disk.
     *
     * @throws IllegalStateException if the member is running
     */
    public void restart(String id) {
        if (group.member(id).isRunning()) {
            throw new IllegalStateException(id + " runs already; crash(\"" + id + "\") it first");
        }
        group.restart(id);
    }

    /**
     * Ends the run: closes the stores of a {@link DiskStateMachine}, and deletes their temporary directories. Without this call they stay
     * until the JVM ends. Other state machines do not need it.
     */
    @Override
    public void close() {
        group.deleteFiles();
    }
}
