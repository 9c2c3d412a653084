package io.reactorraft.coordination;

import io.reactorraft.coordination.ModelGroup.Program;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.proto.Kind;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * One seed: three processes take locks and stand for a leadership, while members lose touch, stand still, die, stop and lead in turn. Once
 * all is well, each process must get each lock, and nothing may be left behind when they rest.
 */
final class LockRun {
    private static final Duration SESSION_TIME = Duration.ofSeconds(2);
    private static final Duration FAULTY_TIME = Duration.ofSeconds(10);
    private static final Duration QUIET_TIME = Duration.ofSeconds(3);
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final List<String> LOCKS = List.of("stock", "orders");
    private static final List<String> LEADERSHIPS = List.of("feed");

    private final SplittableRandom random;
    private final double drift;
    private final ModelGroup group;
    private final Recorder recorder = new Recorder();
    private final Map<String, Instance> running = new TreeMap<>();
    private List<ByteBuffer> backup = List.of();
    private int starts;
    private boolean isCalm;

    /** A member and the application in its process. */
    private record Instance(ModelMember member, SimulatedProcess process) {}

    /** @param drift how far the speed of clocks may be wrong: 0.1 for a tenth */
    LockRun(long seed, Program program, double drift) {
        this.random = new SplittableRandom(seed);
        this.drift = drift;
        this.group = new ModelGroup(random.split(), program, SESSION_TIME.multipliedBy(3));
    }

    /** @throws AssertionError if the locks broke a promise */
    void run() {
        IDS.forEach(this::start);
        group.loseLeader();
        planMishap();
        pass(FAULTY_TIME);
        calmDown();
        pass(QUIET_TIME);
        Map<String, Integer> before = accepted();
        pass(QUIET_TIME);
        Map<String, Integer> after = accepted();
        before.forEach((who, count) -> require(after.getOrDefault(who, 0) > count, "no progress with " + who));
        running.values().forEach(each -> each.process.rest());
        pass(SESSION_TIME);
        while (!running.values().stream().allMatch(each -> each.member.hasAppliedAll())) {
            pass(Duration.ofMillis(1));
        }
        requireRest();
    }

    private void requireRest() {
        CoordinationState state = group.newest();
        for (Kind kind : List.of(Kind.LOCK, Kind.LEADERSHIP)) {
            require(state.names(kind).all().isEmpty(), "nobody works, and some still have a " + kind);
            require(state.names(kind).requests() == 0, "requests were counted wrongly: " + kind);
        }
        require(
                state.sessions().size() == IDS.size(),
                "sessions are left over: " + state.sessions().size());
        state.sessions()
                .values()
                .forEach(session -> require(
                        session.closed().ranges().size() <= 2,
                        "gaps are left between closed requests: "
                                + session.closed().ranges()));
        running.values()
                .forEach(each -> require(
                        bytes(each.member.state()).equals(bytes(state)),
                        each.member.id() + " has another state than the group"));
    }

    private static List<ByteBuffer> bytes(CoordinationState state) {
        return state.snapshot().collectList().blockOptional().orElseThrow();
    }

    private void start(String id) {
        ModelMember member = group.join(id);
        double speed = 1 + random.nextDouble(-drift, drift);
        SimulatedProcess process =
                new SimulatedProcess(id + "." + ++starts, member, SESSION_TIME, speed, random.split(), recorder);
        process.passUntil(group.now());
        running.put(id, new Instance(member, process));
        process.work(LOCKS, LEADERSHIPS);
        if (isCalm) {
            process.calmDown();
        }
    }

    private void planMishap() {
        if (!isCalm) {
            group.after(Duration.ofMillis(random.nextInt(50, 1_500)), () -> {
                mishap(IDS.get(random.nextInt(IDS.size())));
                planMishap();
            });
        }
    }

    private void mishap(String id) {
        Instance instance = running.get(id);
        int kind = random.nextInt(16);
        if (isCalm || instance == null) {
            return;
        }
        if (kind < 3) {
            group.loseLeader();
        } else if (kind < 7) {
            instance.member.cut(true);
            group.after(upTo(SESSION_TIME.multipliedBy(2)), () -> instance.member.cut(false));
        } else if (kind < 11) {
            standStill(instance, true);
            group.after(upTo(SESSION_TIME.multipliedBy(2)), () -> standStill(instance, false));
        } else if (kind < 13) {
            crash(id, instance);
            group.after(upTo(SESSION_TIME), () -> startAgain(id));
        } else if (kind < 14 && !instance.process.standsStill()) {
            instance.member.stop(() -> {
                running.remove(id, instance);
                recorder.dies(instance.process.toString());
                group.after(upTo(SESSION_TIME), () -> startAgain(id));
            });
        } else if (kind < 15) {
            backup = bytes(group.newest());
        } else if (!backup.isEmpty()) {
            Map.copyOf(running).forEach(this::crash);
            group.beginAnew(backup);
            IDS.forEach(this::startAgain);
        }
    }

    private void crash(String id, Instance instance) {
        if (running.remove(id, instance)) {
            instance.member.crash();
            recorder.dies(instance.process.toString());
        }
    }

    private void startAgain(String id) {
        if (!running.containsKey(id)) {
            start(id);
        }
    }

    private static void standStill(Instance instance, boolean still) {
        instance.process.standStill(still);
        instance.member.standStill(still);
    }

    private void calmDown() {
        isCalm = true;
        group.calmDown();
        IDS.forEach(this::startAgain);
        running.values().forEach(each -> {
            standStill(each, false);
            each.member.cut(false);
            each.process.calmDown();
        });
    }

    private Duration upTo(Duration longest) {
        return Duration.ofMillis(random.nextLong(longest.toMillis()));
    }

    /** Goes from event to event. */
    private void pass(Duration duration) {
        long end = group.now() + duration.toNanos();
        while (group.now() < end) {
            long next = Math.min(end, group.time().nextAt());
            for (Instance each : running.values()) {
                next = Math.min(next, each.process.nextAt());
            }
            long now = Math.max(next, group.now());
            running.values().forEach(each -> each.process.passUntil(now));
            group.time().runUntil(now);
            if (!recorder.violations().isEmpty()) {
                throw new AssertionError(recorder.violations().get(0));
            }
        }
    }

    /** Writes so far of each process under each lock, and of all together under each leadership. */
    private Map<String, Integer> accepted() {
        Map<String, Integer> counts = new TreeMap<>();
        for (Instance each : running.values()) {
            String who = each.process.toString();
            LOCKS.forEach(name -> counts.put("'" + name + "' for " + who, recorder.accepted(who, name)));
            LEADERSHIPS.forEach(
                    name -> counts.merge("'" + name + "' for anybody", recorder.accepted(who, name), Integer::sum));
        }
        return counts;
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }
}
