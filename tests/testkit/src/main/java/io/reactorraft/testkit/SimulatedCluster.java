package io.reactorraft.testkit;

import io.reactorraft.DiskStateMachine;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.StateMachine;
import io.reactorraft.codec.EvolvingCodec;
import io.reactorraft.evolution.VersionedCommands;
import io.reactorraft.testkit.internal.cluster.Plan;
import io.reactorraft.testkit.internal.cluster.SimulatedGroup;
import io.reactorraft.testkit.internal.cluster.Trial;
import io.reactorraft.testkit.internal.replay.JvmCheck;
import io.reactorraft.testkit.internal.replay.Rehearsal;
import io.reactorraft.testkit.internal.replay.UpgradeCheck;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs <em>your</em> state machine in a simulated cluster with faults that are reproducible from a seed. Messages are
 * lost, delayed, duplicated and reordered. The network is partitioned in one or both directions. Processes pause, or
 * crash and lose unsynced writes. Disks slow down, stall and fail, clocks drift, and state machines run slowly.
 *
 * <pre>{@code
 * @Test void survivesEveryFault() {
 *   SimulatedCluster.of(Counter::new).commands(random -> random.nextLong(1, 10)).check(1, 200);
 * }
 * }</pre>
 *
 * <p>At every step, the simulation checks the safety properties in figure 3 of the Raft paper, and that:
 *
 * <ul>
 *   <li>No acknowledged command is lost, no rejected command is applied, and no command is applied twice.
 *   <li>Reads and writes are linearizable. Replicas agree on every result and, at the end, on their snapshots.
 *   <li>Leadership is reported at most once per term, and only by a leader that has caught up.
 *   <li>The group recovers once the faults stop.
 * </ul>
 *
 * <p>Finally, it replays the commands on new state machines to diagnose common mistakes in {@code apply},
 * {@code snapshot} and {@code restore}. {@link #inOtherJvms} and {@link #upgradingFrom} add checks across JVMs and
 * releases.
 *
 * <p>A {@link DiskStateMachine} gets a temporary directory for each simulated disk. A crash closes its store, which
 * discards uncommitted changes. Its snapshots and restores must stay on the calling thread, or runs are not
 * reproducible.
 *
 * <p>This class is immutable: each option returns a modified copy. {@link #check} runs on the calling thread in virtual
 * time, and takes a few tens of milliseconds per seed.
 *
 * <p>The simulation also compares each {@code stateHash}, and reports a snapshot that reuses a buffer after emitting
 * it. For a {@code PureMachine} whose state codec is an {@code ExactCodec}, it uses the codec's hash. It thereby finds
 * a random number in the state, and an {@code apply} that changes the state in place, even if no result shows the
 * mistake. A set in a result needs a deterministic order, because serialized results are compared.
 *
 * <p>{@link #inOtherJvms} and {@link #upgradingFrom} both apply 200 commands per seed, and advance the time by up to a
 * day between commands. They compare states by their hashes, if there are any, and by their snapshots, ignoring the
 * order of the bytes. So if two values are merely swapped, only a hash or a later outcome reveals the difference. They
 * do not compare the messages of rejections. With {@link VersionedCommands}, different seeds test different versions
 * between {@code wantedVersion()} and {@code version()}, so run several seeds.
 *
 * @param <C> the type of the state machine's commands
 * @param <R> the type of the state machine's results
 */
public final class SimulatedCluster<C, R> {
    private static final long FAULTS_NANOS = TimeUnit.SECONDS.toNanos(12);
    private static final int CLIENTS = 4;

    /** The minimum number of events that a run needs to be meaningful. */
    public static final long LEAST_EVENTS = 5_000;

    private final Plan<C, R> plan;
    private final @Nullable JvmCheck<C, R> otherJvms;
    private final UpgradeCheck.@Nullable Release<?, ?> oldRelease;

    private SimulatedCluster(
            Plan<C, R> plan, @Nullable JvmCheck<C, R> otherJvms, UpgradeCheck.@Nullable Release<?, ?> oldRelease) {
        this.plan = plan;
        this.otherJvms = otherJvms;
        this.oldRelease = oldRelease;
    }

    private SimulatedCluster<C, R> with(Plan<C, R> changed) {
        return new SimulatedCluster<>(changed, otherJvms, oldRelease);
    }

    /** Creates a three-node cluster. {@code replica} must return a new, empty state machine for each node start. */
    public static <C, R> SimulatedCluster<C, R> of(Supplier<? extends StateMachine<C, R>> replica) {
        return new SimulatedCluster<>(Plan.of(replica), null, null);
    }

    /** Sets the command generator. Use only the supplied random generator, or runs are not reproducible. */
    public SimulatedCluster<C, R> commands(Function<? super RandomGenerator, ? extends C> next) {
        return with(plan.withCommands(next));
    }

    /**
     * Makes the clients also run linearizable queries on any node.
     *
     * @param next generates read-only requests
     * @param answer computes your state machine's response, on the apply thread
     */
    public SimulatedCluster<C, R> queries(
            Function<? super RandomGenerator, ? extends C> next,
            BiFunction<? super StateMachine<C, R>, ? super C, ? extends R> answer) {
        return with(plan.withQueries(new Plan.Queries<>(next, answer)));
    }

    /**
     * Checks that the history of all commands and queries is linearizable with respect to this model. Without a model,
     * the history is checked only against the order of the log. A model verifies the responses themselves, without
     * relying on log indices.
     */
    public SimulatedCluster<C, R> model(SequentialModel<?, C, R> single) {
        return with(plan.withModel(single));
    }

    /** Sets the number of nodes, from 1 to 9. */
    public SimulatedCluster<C, R> nodes(int count) {
        if (count < 1 || count > 9) {
            throw new IllegalArgumentException("a simulated cluster has 1 to 9 nodes, got " + count);
        }
        return with(plan.withNodes(count));
    }

    /**
     * Runs the state machine as a part ({@link RaftNodeBuilder#part}) alongside a different main state machine. The
     * group activates the part once all members have connected.
     */
    public SimulatedCluster<C, R> asPart() {
        return with(plan.withPart());
    }

    /**
     * Adds membership changes during the faults. Members are added, removed, promoted, demoted and replaced with empty
     * disks, and the whole member list is reconciled. The simulation checks that each request gets a timely and correct
     * response, that no member is dropped unintentionally, and that the group finally has the requested members.
     */
    public SimulatedCluster<C, R> changingMembers() {
        return with(plan.withChangingMembers());
    }

    /** Sets each node's configuration. By default, nodes take a snapshot every 15 entries, to exercise restores. */
    public SimulatedCluster<C, R> config(RaftConfig changed) {
        return with(plan.withConfig(changed));
    }

    /** Sets the fault mode. By default, even seeds use one mode and odd seeds use the other. */
    public SimulatedCluster<C, R> faults(FaultMode kind) {
        return with(plan.withMode(kind));
    }

    /** Sets a listener that receives a line for each event. */
    public SimulatedCluster<C, R> tellingTo(Consumer<String> lines) {
        return with(plan.withListener(lines));
    }

    /**
     * Also detects a state machine that reads the wall clock, or depends on the iteration order of {@code Set.of},
     * {@code Map.of} or a hash table of enums. Simulated replicas share one JVM, so such bugs do not make them diverge.
     * This check applies the same commands in three child JVMs with different clocks and iteration orders, and compares
     * the outcome and the state after each command.
     *
     * <p>The check uses the first 20 seeds, or 2 for a {@link DiskStateMachine}. Each child JVM has a frozen clock, and
     * fails if it finishes no command for two minutes. A snapshot may list its content in any order, unless it is
     * compressed or has a checksum.
     *
     * <p>The clocks are set to years between 1975 and 2222, and the identity hash codes differ too. Every child gets
     * the same commands with the same timestamps, which start in November 2023, so commands may contain absolute times.
     * Reading the wall clock only for logging or metrics does not fail the check. An exception in {@code apply} does.
     *
     * <p>A child has the same class path, working directory and system properties as the test, but no Spring context
     * and no mocks. A Java agent freezes its clock, so the check is not suitable for an embedded database that waits
     * for time to pass. The agent does not change clocks in native code, such as SQLite's, nor the time zone or the
     * locale.
     *
     * @param replica creates the same state machine as the supplier passed to {@link #of}, such as {@code Seats::new}
     */
    public SimulatedCluster<C, R> inOtherJvms(StateMachineFactory<C, R> replica) {
        return new SimulatedCluster<>(plan, new JvmCheck<>(replica), oldRelease);
    }

    /**
     * Also checks that this state machine can run alongside its previous release, replace it, and be rolled back. Both
     * releases apply the same encoded commands under the old {@link StateMachine#version}. Their outcomes and states
     * must agree after each command, and each must restore the other's snapshot. Rejection messages may differ.
     *
     * <p>The check includes some of the new {@link #commands}, which the old release must be able to read. It omits
     * those that a node would keep out of the log: with {@link VersionedCommands}, commands that need a later version,
     * and with an {@link EvolvingCodec}, commands that do not fit the old codec's description.
     *
     * <p>With neither of these, a real node would propose every command, so none is omitted. If your application itself
     * avoids a new command during a rollout, do not generate it. The codecs' hashes are compared only if the state's
     * classes have the same shape in both releases.
     *
     * @param oldReplica creates an empty state machine of the old release, which may use entirely different classes
     * @param oldCommands generates the old release's commands, as for {@link #commands}
     */
    public <O, P> SimulatedCluster<C, R> upgradingFrom(
            Supplier<? extends StateMachine<O, P>> oldReplica,
            Function<? super RandomGenerator, ? extends O> oldCommands) {
        return new SimulatedCluster<>(plan, otherJvms, new UpgradeCheck.Release<>(oldReplica, oldCommands));
    }

    /**
     * Runs the simulation for each seed in the inclusive range.
     *
     * @throws AssertionError at the first violated invariant. The message includes the seed
     * @throws IllegalStateException if a child JVM of {@link #inOtherJvms} fails. The message includes its last output
     */
    public void check(long fromSeed, long toSeed) {
        JvmCheck.Finding found =
                findInOtherJvms(fromSeed, toSeed); // first, since it names the cause of what a cluster sees
        if (found != null) {
            throw failure(found.seed(), found.message());
        }
        Rehearsal<C, R> first = null;
        Rehearsal.Outcome before = null;
        for (long seed = fromSeed; seed <= toSeed; seed++) {
            SimulatedGroup<C, R> group = tried(seed);
            Rehearsal<C, R> rehearsal = rehearsal(group);
            SimulationReport report = report(seed, group, rehearsal);
            if (report.violation() != null) {
                throw new AssertionError("seed " + seed + " (" + plan.modeOf(seed) + ", " + plan.nodes() + " nodes): "
                        + report.violation() + "\n  replay: check(" + seed + ", " + seed
                        + "), with tellingTo(System.out::println) for the whole story");
            }
            String mistake = findInUpgrade(seed);
            if (mistake != null) {
                throw failure(seed, mistake);
            }
            if (first == null) {
                first = rehearsal;
                before = rehearsal.outcome();
            }
        }
        if (first != null && !first.outcome().equals(before)) { // a clock of seconds stands still during one seed
            throw new AssertionError("seeds " + fromSeed + " to " + toSeed + ": " + Rehearsal.unequal());
        }
    }

    private static AssertionError failure(long seed, String mistake) {
        return new AssertionError("seed " + seed + ": " + mistake + "\n  replay: check(" + seed + ", " + seed + ")");
    }

    private JvmCheck.@Nullable Finding findInOtherJvms(long fromSeed, long toSeed) {
        return otherJvms == null ? null : otherJvms.find(fromSeed, toSeed, plan.requireCommands());
    }

    private @Nullable String findInUpgrade(long seed) {
        return oldRelease == null
                ? null
                : new UpgradeCheck(oldRelease, new UpgradeCheck.Release<>(plan.machines(), plan.requireCommands()))
                        .mistake(seed);
    }

    /**
     * Runs one seed until it finishes or violates an invariant.
     *
     * @throws IllegalStateException if {@link #commands} was not set
     */
    public SimulationReport run(long seed) {
        SimulatedGroup<C, R> group = tried(seed);
        SimulationReport report = report(seed, group, rehearsal(group));
        JvmCheck.Finding found = findInOtherJvms(seed, seed);
        String violation = found == null ? report.violation() : found.message();
        return new SimulationReport(
                seed,
                report.events(),
                report.digest(),
                report.counts(),
                violation == null ? findInUpgrade(seed) : violation);
    }

    private SimulatedGroup<C, R> tried(long seed) {
        var _ = plan.requireCommands();
        SimulatedGroup<C, R> group = new SimulatedGroup<>(plan, seed);
        try {
            new Trial<>(group, plan, CLIENTS).run(plan.modeOf(seed), FAULTS_NANOS, LEAST_EVENTS);
        } finally {
            group.deleteFiles();
        }
        return group;
    }

    private Rehearsal<C, R> rehearsal(SimulatedGroup<C, R> group) {
        return new Rehearsal<>(plan.machines(), group.outcomes().recording());
    }

    /** A mistake of the state machine explains what the cluster saw. */
    private static SimulationReport report(long seed, SimulatedGroup<?, ?> group, Rehearsal<?, ?> rehearsal) {
        String mistake = rehearsal.mistake();
        return new SimulationReport(
                seed,
                group.time().happened(),
                group.story().digest(),
                group.story().counts(),
                mistake == null ? group.story().violation() : mistake);
    }

    /** Starts a cluster whose only faults are those that the test injects. */
    public Simulation<C, R> start(long seed) {
        return new Simulation<>(seed, new SimulatedGroup<>(plan, seed));
    }
}
