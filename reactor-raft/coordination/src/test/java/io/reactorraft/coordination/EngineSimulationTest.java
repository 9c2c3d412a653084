package io.reactorraft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.harness.Campaigns;
import io.reactorraft.testkit.SimulatedCluster;
import io.reactorraft.testkit.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The same as {@link LockSimulationTest} on whole nodes, which takes a hundred times as long. */
class EngineSimulationTest {
    private static final Duration SESSION_TIME = Duration.ofSeconds(4);
    private static final Duration STEP = Duration.ofMillis(10);
    private static final List<String> NAMES = List.of("stock", "orders");
    private static final int FAULTY_STEPS = 2_500;
    private static final int QUIET_STEPS = 1_000;

    @Test
    @Tag("slow")
    void locksExcludeWhateverFails() {
        run(1, 1);
    }

    @Test
    @Tag("campaign")
    void locksExcludeOverManySeeds() {
        run(1_000, 999 + Long.getLong("engine.seeds", Campaigns.share(20, 2)));
    }

    private static void run(long from, long to) {
        for (long seed = from; seed <= to; seed++) {
            try {
                new Run(seed).run();
            } catch (AssertionError violation) {
                throw new AssertionError("seed " + seed + ": " + violation.getMessage(), violation);
            }
        }
    }

    /** One seed. */
    private static final class Run {
        private final SplittableRandom random;
        private final Simulation<Command, Result> group;
        private final Recorder recorder = new Recorder();
        private final Map<String, SimulatedProcess> processes = new TreeMap<>();
        private long now;
        private int starts;
        private boolean isHurt;

        Run(long seed) {
            random = new SplittableRandom(seed);
            group = SimulatedCluster.of(CoordinationState::new).start(seed);
        }

        void run() {
            group.leader();
            group.members().forEach(this::start);
            for (int step = 0; step < FAULTY_STEPS; step++) {
                if (random.nextInt(400) == 0) {
                    changeMember();
                }
                if (random.nextInt(300) == 0) {
                    changePace(random.nextInt(3));
                }
                pass();
            }
            repair();
            processes.values().forEach(process -> {
                process.standStill(false);
                process.calmDown();
            });
            pass(QUIET_STEPS);
            Map<String, Integer> before = accepted();
            pass(QUIET_STEPS);
            Map<String, Integer> after = accepted();
            before.forEach((who, count) -> assertThat(after.get(who))
                    .as("writes of %s once all was well", who)
                    .isGreaterThan(count));
            pass(3 * QUIET_STEPS); // until the second comparison of hashes, at whose alarm the simulation would fail
        }

        private void start(String id) {
            PlainGroup node = new PlainGroup(group.node(id), (CoordinationState) group.stateMachine(id));
            SimulatedProcess process = new SimulatedProcess(
                    id + "." + ++starts, node, SESSION_TIME, random.nextDouble(0.95, 1.05), random.split(), recorder);
            processes.put(id, process);
            process.passUntil(now);
            process.work(NAMES, List.of());
        }

        /** One member at a time is down or cut off, so that the others go on. */
        private void changeMember() {
            String id = group.members().get(random.nextInt(3));
            if (isHurt) {
                repair();
            } else if (random.nextInt(3) == 0) {
                group.crash(id);
                recorder.dies(Objects.requireNonNull(processes.remove(id)).toString());
                isHurt = true;
            } else {
                group.isolate(id);
                isHurt = true;
            }
        }

        private void repair() {
            group.heal();
            group.members().stream().filter(id -> !processes.containsKey(id)).forEach(id -> {
                group.restart(id);
                start(id);
            });
            isHurt = false;
        }

        private void changePace(int place) {
            SimulatedProcess process = processes.get(group.members().get(place));
            if (process != null) {
                process.standStill(!process.standsStill());
            }
        }

        private void pass(int steps) {
            for (int step = 0; step < steps; step++) {
                pass();
            }
        }

        private void pass() {
            group.advance(STEP);
            now += STEP.toNanos();
            processes.values().forEach(process -> process.passUntil(now));
            assertThat(recorder.violations()).isEmpty();
        }

        private Map<String, Integer> accepted() {
            Map<String, Integer> counts = new TreeMap<>();
            for (SimulatedProcess process : processes.values()) {
                NAMES.forEach(name -> counts.put(process + " " + name, recorder.accepted(process.toString(), name)));
            }
            return counts;
        }
    }
}
