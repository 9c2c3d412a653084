package io.reactorraft.simulation.deployment;

import io.reactorraft.RaftConfig;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Replaces one instance after another, in every way, beside three that stay: the leader, a voter and a learner. These three must be no
 * larger in the end than after the first {@value #FIRST} replacements.
 */
public final class Growth {
    /** Every memory of former members has to be full by then. */
    public static final int FIRST = 50;

    /** Objects come and go with the requests under way. A leak of one object for each five instances is more. */
    private static final int SLACK_OBJECTS = 50;

    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(30);
    private static final long REST_MILLIS = 90_000;

    /** Each field counts with the least of so many samples, so that a wait for the lock is not taken for a leak. */
    private static final int SAMPLES = 12;

    private static final long SAMPLE_MILLIS = 7_300;

    private final SimulatedWorld world;
    private final Stage stage;
    private final Controller controller;
    private final Recovery recovery;
    private final Map<Instance, Meters> staying = new LinkedHashMap<>();

    /** @param objects by the field that keeps them: the roster, the directory and all else of node and coordination */
    private record Size(int members, int peers, int meters, int connections, SortedMap<String, Integer> objects) {
        int allObjects() {
            return objects.values().stream().mapToInt(Integer::intValue).sum();
        }

        @Override
        public String toString() {
            return members + " members, " + peers + " peers, " + meters + " peers with meters, " + connections
                    + " connections, " + allObjects() + " objects";
        }
    }

    /** Keeps a meter from its first value until it is told to forget the peer, as a registry does. */
    private static final class Meters implements RaftMetrics {
        private final Set<List<String>> names = new HashSet<>();

        @Override
        public void record(Metric metric, String groupId, @Nullable String peerId, long value) {
            if (peerId != null) {
                names.add(List.of(groupId, peerId, metric.name()));
            }
        }

        @Override
        public void forget(String groupId, String peerId) {
            names.removeIf(name -> name.subList(0, 2).equals(List.of(groupId, peerId)));
        }
    }

    private Growth(SimulatedWorld world) {
        RaftConfig config = RaftConfig.defaults()
                .withHeartbeatInterval(Duration.ofMillis(333))
                .withKeepEntries(2)
                .withSessionTimeout(SESSION_TIMEOUT);
        this.world = world;
        this.stage = new Stage(world, new Setup(6_000, 3, 0, 0, true, config, false, Setup.SLOW_RESTORE_MILLIS));
        Checks checks = Checks.of(stage);
        this.controller = new Controller(stage, checks, new AddressList(stage));
        this.recovery = new Recovery(stage, checks.holders());
    }

    /** Runs on the caller's thread, and tells {@code report} the sizes. Answers what is violated; null: nothing. */
    public static @Nullable String run(long seed, int replacements, Consumer<String> report) {
        Growth growth = new Growth(new SimulatedWorld(seed, null));
        growth.play(replacements, report);
        return growth.world.report(seed).violation();
    }

    private void play(int replacements, Consumer<String> report) {
        for (boolean stays : List.of(true, true, false, true, false)) { // the first three get the votes
            Meters meters = new Meters();
            Instance instance = controller.start(meters);
            if (stays) {
                staying.put(instance, meters);
            }
            recovery.afterFaults();
        }
        replace(FIRST);
        List<Size> first = measure();
        replace(replacements - FIRST);
        List<Size> last = measure();
        for (int i = 0; i < last.size(); i++) {
            report.accept("after " + FIRST + ": " + first.get(i) + "; after " + replacements + ": " + last.get(i));
            compare(first.get(i), last.get(i));
        }
    }

    private void replace(int count) {
        for (int i = 0; i < count && !world.hasEnded(); i++) {
            Instance old = world.oneOf(stage.running().stream()
                    .filter(instance -> !staying.containsKey(instance))
                    .toList());
            old.client().sendAny();
            stage.pass(20);
            switch (i % 5) {
                case 0 -> controller.kill(old);
                case 1 -> controller.vanish(old);
                case 2 -> controller.restartInPlace(old);
                default -> controller.stop(old);
            }
            controller.unlistTheDead();
            controller.scaleTo(5);
            recovery.afterFaults();
        }
    }

    /** After a rest, in which sessions expire, and a snapshot, which takes the place of the log. */
    private List<Size> measure() {
        stage.pass(REST_MILLIS);
        List<Size> sizes = new ArrayList<>();
        staying.forEach((instance, meters) -> {
            recovery.succeed("a snapshot", instance.node()::snapshot);
            Size size = sizeOf(instance, meters);
            for (int i = 0; i < SAMPLES; i++) {
                stage.pass(SAMPLE_MILLIS);
                Map<String, Integer> later = sizeOf(instance, meters).objects;
                size.objects.replaceAll((field, count) -> Math.min(count, later.getOrDefault(field, 0)));
            }
            sizes.add(size);
        });
        return world.hasEnded() ? List.of() : sizes;
    }

    private static Size sizeOf(Instance instance, Meters meters) {
        return new Size(
                instance.node().membership().members().size(),
                instance.node().status().peers().size(),
                (int) meters.names.stream().map(name -> name.get(1)).distinct().count(),
                instance.process().connections(),
                Footprint.of(List.of(instance.node(), instance.coordination())));
    }

    private void compare(Size first, Size last) {
        if (last.members > first.members
                || last.peers > first.peers
                || last.meters > first.meters
                || last.connections > first.connections
                || last.allObjects() > first.allObjects() + SLACK_OBJECTS) {
            List<String> grown = last.objects.entrySet().stream()
                    .filter(field ->
                            field.getValue() > first.objects.getOrDefault(field.getKey(), 0) + SLACK_OBJECTS / 5)
                    .map(field -> field.getKey() + " " + first.objects.getOrDefault(field.getKey(), 0) + " -> "
                            + field.getValue())
                    .toList();
            world.violation("an instance grows from " + first + " to " + last + ": " + grown);
        }
    }
}
