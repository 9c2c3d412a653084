package io.reactorraft.simulation.replicas;

import io.reactorraft.Alarm;
import io.reactorraft.Role;
import io.reactorraft.testkit.SimulationReport;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One seed in which a member, the canary, is restarted with other {@link Code}. It leads in half of the seeds, and faults follow in two
 * thirds. Once the group is calm, each difference must be reported in time, and the {@link WayOut} must restore service.
 */
final class WrongRun {
    private static final long OUTCOME_MILLIS = 3_000;

    /** Two intervals between hashes. */
    private static final long HASH_MILLIS = 120_000;

    /** A halted leader waits a minute between two handovers. */
    static final long CALM_MILLIS = 90_000;

    private final SimulatedWorld world;
    private final Group group;
    private final Clients clients;
    private final Operator operator;
    private final Faults faults;
    private final Ending ending;
    private final Map<String, Long> worstMillis = new HashMap<>();

    private WrongRun(SimulatedWorld world, Mode mode) {
        this.world = world;
        this.group = new Group(world, mode);
        Absences absences = new Absences(group);
        this.clients = new Clients(group);
        this.operator = new Operator(group, absences);
        this.faults = new Faults(group, clients, operator, absences);
        this.ending = new Ending(group, clients, operator);
    }

    static ReplicaRun.Result run(long seed, @Nullable Consumer<String> story) {
        try (SimulatedWorld world = new SimulatedWorld(seed, story)) {
            WrongRun run = new WrongRun(world, seed % 4 == 0 ? Mode.ON_DISK : Mode.IN_MEMORY);
            run.play(seed % 5 == 0 ? Code.OTHER_EFFECT : Code.OTHER_RULE);
            SimulationReport report = world.report(seed);
            Map<Goal, Long> reached = Map.copyOf(run.group.reached());
            run.group.replicas().forEach(Replica::crash);
            return new ReplicaRun.Result(
                    report.events(), report.digest(), reached, Map.copyOf(run.worstMillis), report.violation());
        }
    }

    private void play(Code code) {
        boolean hasSkip = world.percent(20);
        boolean includesPast = !hasSkip && world.percent(20);
        Verdicts verdicts = begin(hasSkip);
        Replica canary = world.oneOf(group.replicas());
        if (includesPast) {
            group.oracle().dispute(true);
        }
        deploy(canary, code);
        if (Operator.isHalted(canary)) {
            group.count(WrongReached.HALT_IN_A_REPLAY);
        } else if (world.percent(50)) {
            lead(canary);
        }
        group.oracle().dispute(includesPast);
        group.await(10_000, () -> group.running().stream().anyMatch(other -> differ(canary, other)));
        group.pass(world.percent(50) ? 0 : world.between(0, 2_000));
        for (long left = world.between(0, 2); left > 0; left--) {
            disturb();
        }
        faults.end();
        operator.skips(false);
        faults.awaitHandovers();
        Optional<Replica> leader = awaitCalm(group);
        if (code == Code.OTHER_EFFECT) {
            leader.ifPresent(calm -> expectOtherHash(calm, canary));
        } else {
            leader.ifPresent(calm -> expectOtherOutcome(calm, canary, verdicts));
            group.count(WrongReached.DIFFERENCE_AFTER_A_SKIP, hasSkip && verdicts.hasSeenHalt() ? 1 : 0);
            new WayOut(group, clients, operator, ending, verdicts).run(canary);
        }
        verdicts.judgeHalts();
    }

    private Verdicts begin(boolean hasSkip) {
        group.replicas().forEach(replica -> replica.install(EnumSet.allOf(Machine.class)));
        group.replicas().forEach(Replica::start);
        Verdicts fromTheStart = hasSkip ? null : new Verdicts(group, 0);
        clients.begin();
        operator.begin();
        faults.pass(world.between(2_000, 8_000));
        if (hasSkip) {
            faults.failingCommand();
            faults.end();
            ending.recover();
            group.pass(3_000); // a check that the skip has made void may still be under way
        }
        operator.skips(false);
        operator.restarts(false);
        return fromTheStart == null ? new Verdicts(group, group.log().nextIndex() - 1) : fromTheStart;
    }

    private void deploy(Replica canary, Code code) {
        if (world.percent(50)) {
            canary.stop();
        }
        canary.crash();
        canary.install(code);
        canary.start();
        awaitCalm(group);
    }

    private void lead(Replica next) {
        group.pass(1_500); // until the leader knows that the member is back
        group.leader()
                .ifPresent(leader -> leader.node().transferLeadership(next.id()).subscribe(done -> {}, failure -> {}));
        group.await(3_000, () -> group.leader().equals(Optional.of(next)));
    }

    private void disturb() {
        switch ((int) world.between(0, 5)) {
            case 0 -> group.replicas().forEach(faults::snapshot); // may hold an outcome that is not checked yet
            case 1 -> stopTwoLeaders();
            default -> faults.disturb();
        }
    }

    /** The leader stops in order, and so does the next one, before it has applied the last check of the first. */
    private void stopTwoLeaders() {
        group.leader().ifPresent(first -> {
            List<Replica> others =
                    group.running().stream().filter(each -> !each.equals(first)).toList();
            others.forEach(each -> each.host().lagApplier(Group.nanos(300)));
            first.node().stop().subscribe();
            group.await(1_000, () -> others.stream().anyMatch(WrongRun::hasWon));
            others.stream().filter(WrongRun::hasWon).toList().forEach(Replica::stop);
            others.forEach(each -> each.host().lagApplier(0));
        });
    }

    private static boolean hasWon(Replica replica) {
        return replica.isUp() && replica.node().status().leadership().role() == Role.LEADER;
    }

    /** Waits until all members run, and each has halted or caught up with a leader that serves. Answers that leader. */
    static Optional<Replica> awaitCalm(Group group) {
        BooleanSupplier haveAllHalted = () -> group.replicas().stream().allMatch(Operator::isHalted);
        if (!group.await(CALM_MILLIS, () -> haveAllHalted.getAsBoolean() || isCalm(group))) {
            group.world().violation("the group does not calm down: " + Ending.standings(group));
        }
        return group.leader().filter(leader -> !group.world().hasEnded() && isCalm(group));
    }

    private static boolean isCalm(Group group) {
        Replica leader = group.leader().filter(each -> !Operator.isHalted(each)).orElse(null);
        return leader != null
                && group.replicas().stream()
                        .allMatch(replica ->
                                Operator.isHalted(replica) || (replica.isUp() && applied(replica) >= applied(leader)));
    }

    private static long applied(Replica replica) {
        return replica.node().status().appliedIndex();
    }

    /** Whether their ledgers differ in the entries that both have applied. */
    private static boolean differ(Replica one, Replica other) {
        long upTo = Math.min(applied(one), applied(other));
        return one.ledgers().keySet().stream()
                .anyMatch(machine -> !times(one, machine, upTo).equals(times(other, machine, upTo)));
    }

    private static List<List<Long>> times(Replica replica, Machine machine, long upTo) {
        return StreamOracle.ledger(replica, machine).state().all().stream()
                .filter(line -> line.index() <= upTo)
                .map(line -> List.of(line.index(), line.timeMillis()))
                .toList();
    }

    private void expectOtherOutcome(Replica leader, Replica canary, Verdicts verdicts) {
        long upTo = applied(leader);
        List<Replica> differing = group.replicas().stream()
                .filter(replica -> !Verdicts.between(leader, replica, upTo).isEmpty())
                .toList();
        expect(
                "another outcome",
                OUTCOME_MILLIS,
                () -> differing.stream()
                        .allMatch(replica -> (shows(replica, Alarm.Kind.OUTCOME_DIFFERS) && Operator.isHalted(replica))
                                || Verdicts.between(leader, replica, upTo).stream()
                                        .allMatch(verdicts::isExempt)));
        if (differing.stream().anyMatch(replica -> !Operator.isHalted(replica))) {
            group.count(WrongReached.EXEMPT_DIFFERENCE);
        }
        if (Operator.isHalted(canary)) {
            group.count(WrongReached.FOLLOWER_WITH_ANOTHER_RULE_HALTED);
        } else if (group.replicas().stream().anyMatch(Operator::isHalted)) {
            group.count(WrongReached.LEADER_WITH_ANOTHER_RULE_HALTED_THE_OTHERS);
        }
    }

    private void expectOtherHash(Replica leader, Replica canary) {
        List<Replica> differing = group.replicas().stream()
                .filter(replica -> differ(leader, replica))
                .toList();
        expect(
                "another hash",
                HASH_MILLIS,
                () -> differing.stream().allMatch(replica -> shows(replica, Alarm.Kind.STATE_DIFFERS)));
        if (!differing.isEmpty()) {
            group.count(
                    leader.equals(canary)
                            ? WrongReached.LEADER_WITH_ANOTHER_EFFECT_REPORTED
                            : WrongReached.FOLLOWER_WITH_ANOTHER_EFFECT_REPORTED);
        }
        if (group.replicas().stream().anyMatch(Operator::isHalted)) {
            world.violation("another effect halts a member: " + Ending.standings(group));
        }
    }

    private void expect(String what, long millis, BooleanSupplier isReported) {
        long begun = world.now();
        if (group.await(millis, isReported)) {
            worstMillis.put(what + " is reported in a calm group", (world.now() - begun) / Group.nanos(1));
        } else {
            world.violation(what + " is not reported within " + millis + " ms: " + Ending.standings(group));
        }
    }

    private static boolean shows(Replica replica, Alarm.Kind kind) {
        return replica.alarms().stream().anyMatch(alarm -> alarm.kind() == kind);
    }
}
