package io.reactorraft.simulation;

import io.reactorraft.core.StepTrace;
import io.reactorraft.simulation.deployment.CanaryRun;
import io.reactorraft.simulation.deployment.DeploymentRun;
import io.reactorraft.simulation.deployment.FailoverRun;
import io.reactorraft.simulation.deployment.StoreRun;
import io.reactorraft.simulation.deployment.TablesRun;
import io.reactorraft.simulation.hosts.HostRun;
import io.reactorraft.simulation.replicas.Mode;
import io.reactorraft.simulation.replicas.ReplicaRun;
import io.reactorraft.simulation.sleep.SleepRun;
import io.reactorraft.spi.internal.RaftSchedulers;
import io.reactorraft.testkit.FaultMode;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Schedulers;

/** What {@link BrokenCore} calls in its own copy of this class. */
final class Suites {

    private Suites() {}

    /** Ends the schedulers of this copy of the runtime. */
    static void endThreads() {
        RaftSchedulers.timers().dispose();
        RaftSchedulers.blocking().dispose();
        Schedulers.shutdownNow();
    }

    /** What differs from what the script expects; null: nothing. */
    static @Nullable String script(String name, String text) {
        return ScriptRunner.run(new ScriptFile(name, text)).orElse(null);
    }

    /** What this seed violates; null: nothing. */
    static @Nullable String seed(String layer, String mode, long seed) {
        return Layer.valueOf(layer)
                .run(FaultMode.valueOf(mode), Campaign.nodesOf(seed, 0), seed, null)
                .violation();
    }

    /** What this seed of {@code replicas} violates; null: nothing. */
    static @Nullable String replicas(long seed) {
        return ReplicaRun.run(Mode.IN_MEMORY, seed, null).violation();
    }

    /** What this seed of {@code replicas --on-disk} violates; null: nothing. */
    static @Nullable String disk(long seed) {
        return ReplicaRun.run(Mode.ON_DISK, seed, null).violation();
    }

    /** What this seed of {@code hosts} violates; null: nothing. */
    static @Nullable String hosts(long seed) {
        return HostRun.run(seed, null).violation();
    }

    /** What this seed of {@code hosts --sleep} violates; null: nothing. */
    static @Nullable String sleep(long seed) {
        return SleepRun.run(seed, null).violation();
    }

    /** What this seed of {@code deployment} violates; null: nothing. */
    static @Nullable String deployment(long seed) {
        return DeploymentRun.run(seed, null).violation();
    }

    /** What this seed of {@code deployment --store} violates; null: nothing. */
    static @Nullable String store(long seed) {
        return StoreRun.run(seed, null).violation();
    }

    /** What this seed of {@code deployment --failover} violates; null: nothing. */
    static @Nullable String failover(long seed) {
        return FailoverRun.run(seed, null).violation();
    }

    /** What this seed of {@code replicas --wrong} violates; null: nothing. */
    static @Nullable String wrong(long seed) {
        return ReplicaRun.run(Mode.WRONG_REPLICA, seed, null).violation();
    }

    /** What this seed of {@code deployment --canary} violates; null: nothing. */
    static @Nullable String canary(long seed) {
        return CanaryRun.run(seed, null).violation();
    }

    /** Returns what this seed of {@code tables} violates, or null. */
    static @Nullable String tables(long seed) {
        return TablesRun.run(seed, null).violation();
    }

    /** Returns what this seed of the simulation of jobs violates, or null. */
    static @Nullable String jobs(long seed) throws Throwable {
        return seedOfTest("JobSimulationTest", seed);
    }

    /** Returns what this seed of the simulation of handovers violates, or null. */
    static @Nullable String handovers(long seed) throws Throwable {
        return seedOfTest("HandoverSimulationTest", seed);
    }

    /** Only {@link BrokenCore} can load the coordination's tests, so the test is called by its name. */
    private static @Nullable String seedOfTest(String name, long seed) throws Throwable {
        Class<?> test = Class.forName("io.reactorraft.coordination.internal.job." + name);
        try {
            MethodHandles.privateLookupIn(test, MethodHandles.lookup())
                    .findStatic(test, "runSeed", MethodType.methodType(void.class, long.class))
                    .invoke(seed);
            return null;
        } catch (AssertionError violation) {
            return String.valueOf(violation.getMessage());
        }
    }

    /** Runs the script to its end; null, or why it cannot be read. */
    static @Nullable String traceScript(String name, String text, Consumer<String> steps) {
        StepTrace.to(steps);
        try {
            ScriptEnvironment environment = new InteractionEnvironment();
            for (Directive directive : Script.parse(name, text).directives()) {
                environment.run(directive);
                // Scripts do these two without the core.
                List<String> named = directive.positional();
                if (directive.command().equals("compact")) {
                    StepTrace.compacted(named.get(0), Long.parseLong(named.get(1)));
                } else if (directive.command().equals("send-snapshot")) {
                    StepTrace.sentByHand(named.get(0), named.get(1));
                }
            }
            return null;
        } catch (ScriptFormatException unreadable) {
            return unreadable.getMessage();
        }
    }

    /** What this seed of bare cores violates; null: nothing. */
    static @Nullable String traceSeed(String mode, long seed, Consumer<String> steps) {
        StepTrace.to(steps);
        return seed(Layer.CORES.name(), mode, seed);
    }
}
