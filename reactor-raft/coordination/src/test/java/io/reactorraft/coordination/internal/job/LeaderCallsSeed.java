package io.reactorraft.coordination.internal.job;

import io.reactorraft.coordination.ModelGroup;
import io.reactorraft.coordination.internal.state.CoordinationState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/**
 * One seed: three instances make leader-only calls and run jobs, through handovers, shutdowns, expired leases and busy
 * signal threads. Odd seeds add partitions, pauses and kills. {@link CallLedger} checks each call.
 */
final class LeaderCallsSeed {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final Duration SESSION_TIME = Duration.ofSeconds(6);

    private final SplittableRandom random;
    private final boolean hasFaults;
    private final JobWorld world;
    private final Map<String, LeaderApplication> applications = new TreeMap<>();
    private final List<String> violations = new ArrayList<>();

    LeaderCallsSeed(long seed) {
        this.random = new SplittableRandom(seed);
        this.hasFaults = seed % 2 == 1;
        this.world = new JobWorld(random.split(), CoordinationState::apply, ModelGroup.BEGIN, SESSION_TIME);
    }

    /** Throws an {@link AssertionError} at a violation. */
    void run() {
        if (!hasFaults) {
            world.group().calmDown();
        }
        IDS.forEach(this::start);
        for (int step = 0; step < 25; step++) {
            world.pass(Duration.ofSeconds(2));
            List<LeaderApplication> all = List.copyOf(applications.values());
            LeaderApplication any = all.get(random.nextInt(all.size()));
            disturb(
                    any,
                    all.stream()
                            .filter(each -> each.instance().member().leads())
                            .findFirst()
                            .orElse(any));
        }
        world.group().calmDown();
        world.pass(Duration.ofSeconds(25));
        LeaderApplication.NAMES.forEach(this::requireCalls);
        if (!violations.isEmpty()) {
            throw new AssertionError(violations.get(0));
        }
    }

    private void disturb(LeaderApplication any, LeaderApplication leader) {
        JobInstance instance = any.instance();
        if (random.nextInt(3) == 0) {
            leader.blockSignalThread();
        }
        switch (random.nextInt(hasFaults ? 9 : 5)) {
            case 0, 1 -> leader.handOver(world.group()::loseLeader);
            case 2 -> leader.loseLease();
            case 3 -> any.outrank(random.nextBoolean());
            case 4 -> restart(instance, any::close, then -> world.stop(instance, SESSION_TIME, then));
            case 5 ->
                restart(instance, Mono::empty, then -> {
                    world.kill(instance);
                    then.run();
                });
            case 6 -> forAWhile(instance.member()::cut);
            case 7 -> forAWhile(instance::standStill);
            default -> world.group().loseLeader();
        }
    }

    /** Restarts one instance at a time, so that the group keeps its majority. */
    private void restart(JobInstance instance, Supplier<Mono<Void>> drain, Consumer<Runnable> stop) {
        if (applications.size() == IDS.size()) {
            applications.remove(instance.id());
            Runnable startAgain = () -> world.group().after(Duration.ofSeconds(1), () -> start(instance.id()));
            drain.get()
                    .doOnSuccess(drained -> stop.accept(startAgain))
                    .subscribe(null, error -> violations.add(error.toString()));
        }
    }

    private void forAWhile(Consumer<Boolean> fault) {
        fault.accept(true);
        world.group().after(Duration.ofMillis(random.nextLong(2 * SESSION_TIME.toMillis())), () -> fault.accept(false));
    }

    private void start(String id) {
        applications.put(
                id, new LeaderApplication(world.start(id, Duration.ZERO), random.split(), hasFaults, violations));
    }

    private void requireCalls(String name) {
        int before = accepted(name);
        for (int second = 0; second < 60 && accepted(name) == before; second++) {
            world.pass(Duration.ofSeconds(1));
        }
        if (accepted(name) == before) {
            violations.add("no instance accepts calls under the leadership '" + name + "'");
        }
    }

    private int accepted(String name) {
        return applications.values().stream()
                .mapToInt(each -> each.accepted(name))
                .sum();
    }
}
