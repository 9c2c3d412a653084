package io.reactorraft.simulation.deployment;

import io.reactorraft.RaftException;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/** The parts of a run with a store, and the steps that its scenarios share. */
final class StoreScene {
    /** For a lease and a session, for yielding, and for the removal of the dead. */
    static final long RECOVERY_MILLIS = 75_000;

    /** So many do not fit the record. */
    private static final int MANY_JOBS = 14;

    final SimulatedWorld world;
    final Stage stage;
    final Checks checks;
    final SimulatedStore store;
    final StoredRecords records;
    final Firings firings;
    final StorePlatform platform;
    final Controller controller;
    final Recovery recovery;
    final Faults faults;
    private final Succession succession;
    private final Durability durability;
    private long longestSessionMillis;
    private boolean isQuiet;

    StoreScene(SimulatedWorld world, Setup setup) {
        this.world = world;
        this.stage = new Stage(world, setup);
        this.checks = Checks.of(stage);
        this.store = new SimulatedStore(stage);
        this.records = new StoredRecords(stage, store);
        this.succession = new Succession(stage, checks, store, records);
        this.durability = new Durability(stage, checks.writes(), store, records);
        this.firings = new Firings(stage, checks.holders(), store, records, world.percent(15) ? MANY_JOBS : 0);
        this.platform = new StorePlatform(world, store, instance -> {
            succession.watch(instance);
            firings.schedule(instance);
        });
        this.controller = new Controller(stage, checks, platform);
        this.recovery = new Recovery(stage, checks.holders());
        this.faults = new Faults(stage, controller, recovery);
    }

    /** From now on a request comes every now and then, to any instance. */
    void sendRequests() {
        world.after(Stage.nanos(world.between(0, 3_000)), this::sendRequests);
        for (Instance instance : stage.some(stage.running(), isQuiet ? 0 : 1)) {
            instance.process()
                    .after(
                            0,
                            world.percent(90)
                                    ? instance.client()::sendAny
                                    : () -> firings.runNow(instance)
                                            .onErrorComplete(RaftException.class)
                                            .subscribe());
        }
    }

    void stopRequests() {
        isQuiet = true;
    }

    long recoveryMillis() {
        return RECOVERY_MILLIS + longestSessionMillis;
    }

    /** Ends all faults. Then the group has to be whole, and its jobs accounted for. */
    void recover() {
        store.heal();
        faults.end();
        recovery.within(recoveryMillis());
        if (!world.hasEnded()) {
            durability.requireAllIn(checks.writes().knownOf(leader().servedGroup()));
        }
        firings.runs().expectOutcomes();
        succeed("the list of jobs", firings::audit);
    }

    /** This request has to succeed on any instance. */
    void succeed(String what, Function<Instance, Mono<?>> request) {
        if (!world.hasEnded()) {
            recovery.succeed(what, () -> request.apply(world.oneOf(stage.staying())));
        }
    }

    /** Answers the state of the leader after a write. */
    Line write() {
        Instance leader = leader();
        recovery.succeed("a write", leader.client()::write);
        return checks.writes().knownOf(leader.servedGroup());
    }

    /** The group has to outlast these steps, for this reason. */
    void keepGroup(String reason, Runnable steps) {
        checks.groups().expectNoNewGroup(reason);
        keepWrites(steps);
        checks.groups().expectNoNewGroup(null);
    }

    /** All acknowledged writes have to outlast these steps. */
    void keepWrites(Runnable steps) {
        Supplier<List<Line>> acknowledged = succession.acknowledgedFromNowOn();
        steps.run();
        recover();
        acknowledged.get().forEach(line -> requireKept("a write is lost", line));
    }

    void recoverWith(Line kept) {
        recover();
        requireKept("an older state wins", kept);
    }

    private void requireKept(String otherwise, Line line) {
        Line now = world.hasEnded() ? line : checks.writes().knownOf(leader().servedGroup());
        if (!now.includes(line)) {
            world.violation(otherwise + ": the group has " + now + ", without " + line);
        }
    }

    void expectFiring(String after, long millis) {
        long before = firings.runsOf(Firings.OFTEN);
        if (!stage.awaitMoment(millis, () -> firings.runsOf(Firings.OFTEN) > before)) {
            world.violation("jobs stand still for " + millis + " ms after " + after + "; " + stage.running());
        }
    }

    /** With exact clocks. */
    void passUntilFiringIsDueIn(long millis) {
        stage.pass(Math.floorMod(-millis - world.now() / Stage.nanos(1), Firings.OFTEN_MILLIS));
    }

    /** Returns right after the replace that begins the next group. */
    void expectTakeover(long millis) {
        String before = records.latest().getOrigin().getFounder();
        if (!stage.awaitMoment(
                millis, () -> !records.latest().getOrigin().getFounder().equals(before))) {
            world.violation("nobody takes over within " + millis + " ms: " + stage.running());
        }
    }

    Instance startWithSession(Duration time) {
        stage.count(Reached.LONG_SESSION);
        longestSessionMillis = Math.max(longestSessionMillis, 2 * time.toMillis());
        platform.nextSession(time);
        return controller.start();
    }

    /** Returns at the moment at which the instance has a lock, which it never gives back. */
    void holdLock(Instance instance) {
        boolean[] holds = {false};
        instance.coordination()
                .lock("of " + instance.name())
                .hold(grant -> {
                    holds[0] = true;
                    return Mono.never().doOnCancel(checks.holders().begins(instance, grant));
                })
                .onErrorComplete(RaftException.class)
                .subscribe();
        if (!stage.awaitMoment(RECOVERY_MILLIS, () -> holds[0])) {
            world.violation(instance + " does not get a free lock");
        }
    }

    /** Cuts the instance off from the others, and from the store. */
    void isolate(Instance instance) {
        faults.moveTo(instance, 1, false);
        store.fail(instance, SimulatedStore.Fault.SILENT);
    }

    /** They end at the same moment, and nobody takes their place. */
    void lose(List<Instance> instances) {
        for (Instance instance : instances) {
            stage.count(Reached.KILL);
            if (world.percent(50)) {
                controller.kill(instance);
            } else {
                controller.vanish(instance);
            }
        }
    }

    /** All instances but one follower end, so that this follower cannot go on with the group. */
    void loseAllButAFollower() {
        lose(allBut(allBut(leader()).get(0)));
    }

    /** Planned stops of all instances, at the same moment or one after another. */
    void stopAll() {
        long longestGap = world.oneOf(List.of(0L, 0L, 20L, 500L, 4_000L));
        boolean drains = world.percent(50);
        stage.count(longestGap == 0 ? Reached.ALL_STOP_AT_ONCE : Reached.ALL_STOP_IN_TURN);
        for (Instance instance : stage.some(stage.staying(), Long.MAX_VALUE)) {
            long drain = drains ? stage.nanosUpTo(3_000) : 0;
            for (Instance asked : stage.some(stage.running(), 3)) {
                asked.process().after(drain - stage.nanosUpTo(5), asked.client()::sendAny);
                asked.process().after(drain + stage.nanosUpTo(1_000), asked.client()::sendAny);
            }
            controller.stop(instance, drain);
            stage.passUpTo(longestGap);
        }
    }

    void awaitStops() {
        stage.await(RECOVERY_MILLIS, () -> stage.running().stream().noneMatch(Instance::isStopping));
    }

    Instance leader() {
        stage.await(5_000, () -> stage.staying().stream().anyMatch(Instance::leads));
        return faults.leaderOrAny().get(0);
    }

    List<Instance> allBut(Instance one) {
        return stage.staying().stream().filter(each -> !each.equals(one)).toList();
    }

    SimulatedStore.Fault anyOutage() {
        return world.percent(50) ? SimulatedStore.Fault.REFUSES : SimulatedStore.Fault.SILENT;
    }
}
