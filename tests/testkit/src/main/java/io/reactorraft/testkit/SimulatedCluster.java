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
 * Runs <em>your</em> state machine on whole clusters under every fault we know, from a seed: lost, late, doubled and
 * overtaking messages, partitions in both directions and in one, crashes that lose all that was not synced, slow,
 * stalled and failing disks, processes that stand still, drifting clocks, slow appliers.
 *
 * <pre>{@code
 * @Test void survivesEveryFault() {
 *   SimulatedCluster.of(Counter::new).commands(random -> random.nextLong(1, 10)).check(1, 200);
 * }
 * }</pre>
 *
 * <p>Checked at every step: the properties of the paper's figure 3; that nothing acknowledged is lost, nothing refused is
 * applied and nothing is applied twice; that reads and writes are linearizable; that replicas agree on every result, and
 * in the end on their snapshots; that leadership is shown at most once a term, and only when caught up; and that the
 * group gets to work again once the faults are over. In the end the commands are repeated on new state machines, which finds
 * usual mistakes in {@code apply}, {@code snapshot} and {@code restore}, and names them. {@link #inOtherJvms} and
 * {@link #upgradingFrom} add checks for what one JVM and one release cannot show.
 *
 * <p>A {@link DiskStateMachine} gets a temporary directory for each simulated disk. A crash closes its store, which drops what was not
 * committed. Its snapshots and restores must stay on the thread that calls them, or a seed is not the same run twice.
 *
 * <p>Immutable: each method answers a changed copy. {@link #check} runs on the caller's thread and takes no real time to
 * wait; a seed is a few ten milliseconds of work.
 *
 * @param <C> commands of the state machine
 * @param <R> its results
 */
public final class SimulatedCluster<C, R> {
    private static final long FAULTS_NANOS = TimeUnit.SECONDS.toNanos(12);
    private static final int CLIENTS = 4;

    /** A seed with fewer events proves nothing. */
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

    /** A cluster of three. {@code replica} makes an empty state machine, for each start of each node a new one. */
    public static <C, R> SimulatedCluster<C, R> of(Supplier<? extends StateMachine<C, R>> replica) {
        return new SimulatedCluster<>(Plan.of(replica), null, null);
    }

    /** Where commands come from. Use nothing but the generator that is given, or a seed is not the same run twice. */
    public SimulatedCluster<C, R> commands(Function<? super RandomGenerator, ? extends C> next) {
        return with(plan.withCommands(next));
    }

    /**
     * Clients also ask these, linearizably, on any node.
     *
     * @param next calls that change nothing
     * @param answer what your state machine answers; runs on the apply thread
     */
    public SimulatedCluster<C, R> queries(
            Function<? super RandomGenerator, ? extends C> next,
            BiFunction<? super StateMachine<C, R>, ? super C, ? extends R> answer) {
        return with(plan.withQueries(new Plan.Queries<>(next, answer)));
    }

    /**
     * The history of all clients, commands and queries, must be linearizable with respect to this model. That the order
     * of the log explains it is checked without any model; this checks the answers themselves, and trusts no index.
     */
    public SimulatedCluster<C, R> model(SequentialModel<?, C, R> single) {
        return with(plan.withModel(single));
    }

    /** How many nodes; 1 to 9. */
    public SimulatedCluster<C, R> nodes(int count) {
        if (count < 1 || count > 9) {
            throw new IllegalArgumentException("a simulated cluster has 1 to 9 nodes, got " + count);
        }
        return with(plan.withNodes(count));
    }

    /**
     * The state machine is a part of the group's state ({@link RaftNodeBuilder#part}). The group begins with it once all members have met,
     * and the application's own state machine is another one.
     */
    public SimulatedCluster<C, R> asPart() {
        return with(plan.withPart());
    }

    /**
     * Members come and go while all else happens: they are added, removed, promoted, demoted and replaced with empty disks,
     * and the whole group is told what to be. Also checked then: that each such request is answered in time and truly, that
     * who is a member stays one, and that in the end the group is what it was told to be.
     */
    public SimulatedCluster<C, R> changingMembers() {
        return with(plan.withChangingMembers());
    }

    /** Times and limits of each node. Unless set, nodes take a snapshot after 15 entries, so that others have to load them. */
    public SimulatedCluster<C, R> config(RaftConfig changed) {
        return with(plan.withConfig(changed));
    }

    /** Which faults; unless set, even seeds meet the one kind and odd seeds the other. */
    public SimulatedCluster<C, R> faults(FaultMode kind) {
        return with(plan.withMode(kind));
    }

    /** Is told, line by line, what happens. */
    public SimulatedCluster<C, R> tellingTo(Consumer<String> lines) {
        return with(plan.withListener(lines));
    }

    /**
     * Also finds a state machine that reads the wall clock, or that depends on the order of {@code Set.of}, {@code Map.of} or a hash table
     * of enums. The replicas of a simulation share one JVM, so they all make such a mistake alike. This check applies the same commands in
     * three child JVMs, under other clocks and in other orders, and compares the outcome and the state after each command.
     *
     * <p>It takes the first 20 seeds, or 2 of a {@link DiskStateMachine}. Each child has two minutes, and its clock stands still. A
     * snapshot may list its content in any order, unless it is compressed or has a checksum.
     *
     * @param replica makes the same state machine as the supplier of {@link #of}, such as {@code Seats::new}
     */
    public SimulatedCluster<C, R> inOtherJvms(StateMachineFactory<C, R> replica) {
        return new SimulatedCluster<>(plan, new JvmCheck<>(replica), oldRelease);
    }

    /**
     * Also checks that this state machine can run beside the release before it, replace it, and be rolled back. Both apply the same encoded
     * commands under the old {@link StateMachine#version}. Their outcomes and states must agree after each command, and each must restore
     * the other's snapshot. The reason of a rejection may change.
     *
     * <p>Some of the new {@link #commands} are mixed in. Those that a node would hold back are left out: with {@link VersionedCommands} the
     * commands of a later version, and otherwise those that an {@link EvolvingCodec} refuses. The old release must read all others.
     *
     * @param oldReplica makes an empty state machine of the old release, whose classes may all be others
     * @param oldCommands what the old release proposes, as for {@link #commands}
     */
    public <O, P> SimulatedCluster<C, R> upgradingFrom(
            Supplier<? extends StateMachine<O, P>> oldReplica,
            Function<? super RandomGenerator, ? extends O> oldCommands) {
        return new SimulatedCluster<>(plan, otherJvms, new UpgradeCheck.Release<>(oldReplica, oldCommands));
    }

    /**
     * Runs these seeds, both ends included.
     *
     * @throws AssertionError at the first violation, with its seed
     * @throws IllegalStateException if a child JVM of {@link #inOtherJvms} fails, with the end of its output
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
     * Runs one seed to its end, or to its first violation.
     *
     * @throws IllegalStateException where nothing says where {@link #commands} come from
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
        Function<? super RandomGenerator, ? extends C> unused = plan.requireCommands();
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

    /** Starts a cluster that meets no faults but those the test makes. */
    public Simulation<C, R> start(long seed) {
        return new Simulation<>(seed, new SimulatedGroup<>(plan, seed));
    }
}
