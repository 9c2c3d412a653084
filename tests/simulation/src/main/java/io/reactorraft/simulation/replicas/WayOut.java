package io.reactorraft.simulation.replicas;

import io.reactorraft.Alarm;
import io.reactorraft.RaftConfig;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * What the manual tells the operator of fixed members: start each member that differs with the code of the leader that decided, and
 * replace it if it halts again. If the new member halts too, leaders with different code have written the log, and no code can replay it.
 * The leader must then drop its log by a snapshot before the next replacement. Some operators first roll the canary back. Its
 * replay may then put the other outcome into its snapshot, and if all members have such a snapshot, only the last resort is left.
 */
final class WayOut {
    private static final int MOST_STEPS = 20;

    private final Group group;
    private final SimulatedWorld world;
    private final Clients clients;
    private final Operator operator;
    private final Ending ending;
    private final Verdicts verdicts;
    private final Set<Replica> restarted = new HashSet<>();
    private final Set<Replica> replaced = new HashSet<>();
    private boolean hasRolledBack;

    WayOut(Group group, Clients clients, Operator operator, Ending ending, Verdicts verdicts) {
        this.group = group;
        this.world = group.world();
        this.clients = clients;
        this.operator = operator;
        this.ending = ending;
        this.verdicts = verdicts;
    }

    void run(Replica canary) {
        if (!Operator.isHalted(canary) && verdicts.hasSeenHalt() && world.percent(40)) {
            group.count(WrongReached.ROLLBACK_OF_THE_LEADER);
            hasRolledBack = true;
            restart(canary, Code.FIRST);
        }
        group.pass(world.between(0, 3_000));
        attendToAll();
        clients.stopWriting(); // members may still have different code, and each further write may halt one
        group.pass(1_000);
        attendToAll();
        for (Replica replica : group.replicas()) {
            ending.succeed("a write on " + replica.id(), () -> clients.propose(replica, undisputed()));
            ending.succeed("a read on " + replica.id(), () -> clients.read(replica, Machine.APPLICATION));
        }
        if (ending.recover()) {
            group.replicas().forEach(verdicts::judgeState);
            group.count(WrongReached.SERVICE_RESTORED);
            group.count(WrongReached.ACKNOWLEDGEMENT_THAT_THE_GROUP_REJECTED, verdicts.overruledAcknowledgements());
        }
    }

    private Command undisputed() {
        Command command = group.oracle().newCommand(Machine.APPLICATION, false, Set.of(), 0);
        return command.dependsOnState() ? undisputed() : command;
    }

    private void attendToAll() {
        for (int steps = 0; !world.hasEnded(); steps++) {
            WrongRun.awaitCalm(group);
            group.pass(3_000);
            Optional<Replica> halted = group.replicas().stream()
                    .filter(Operator::isHalted)
                    .min((one, other) -> Boolean.compare(restarted.contains(one), restarted.contains(other)));
            if (halted.isEmpty()) {
                return;
            } else if (steps == MOST_STEPS) {
                world.violation("the way out does not restore service: " + Ending.standings(group));
            } else {
                attend(halted.get());
            }
        }
    }

    private void attend(Replica replica) {
        Verdicts.Verdict verdict = replica.differences().stream()
                .filter(alarm -> alarm.kind() == Alarm.Kind.OUTCOME_DIFFERS)
                .findFirst()
                .map(alarm -> verdicts.of(Verdicts.indexOf(alarm)))
                .orElse(null);
        if (verdict == null) {
            world.violation("a false halt of " + replica.id() + ": " + replica.alarms());
            return;
        }
        Optional<Replica> leader = group.leader().filter(each -> !Operator.isHalted(each));
        if (restarted.add(replica)) {
            group.count(WrongReached.RESTART_WITH_THE_DECIDING_CODE);
            restart(replica, verdict.leader().code());
        } else if (leader.isEmpty()) {
            takeLastResort(replica);
        } else if (replaced.add(replica)) {
            group.count(WrongReached.REPLACEMENT_AFTER_A_SECOND_HALT);
            replace(replica, leader.get());
        } else {
            group.count(WrongReached.REPLACEMENT_FROM_A_SNAPSHOT);
            dropLog(leader.get(), group.config());
            WrongRun.awaitCalm(group).ifPresent(next -> replace(replica, next));
        }
    }

    /** The rollback has destroyed the last state that agrees with the log, so one of the differing states has to do. */
    private void takeLastResort(Replica replica) {
        if (!hasRolledBack) {
            world.violation("no member has the state of the group: " + Ending.standings(group));
        }
        group.count(WrongReached.LAST_RESORT_AFTER_A_ROLLBACK);
        verdicts.giveUp();
        dropLog(replica, group.config().withHaltOnOtherOutcome(false));
        dropLog(replica, group.config());
    }

    private void dropLog(Replica leader, RaftConfig config) {
        leader.configure(config.withKeepEntries(0));
        restart(leader, leader.code());
        WrongRun.awaitCalm(group);
        if (leader.isUp()) {
            leader.snapshot().subscribe(taken -> {}, failure -> {});
        }
        group.pass(2_000);
    }

    private void replace(Replica replica, Replica leader) {
        replica.install(leader.code());
        operator.replace(replica, leader);
    }

    private void restart(Replica replica, Code code) {
        world.tell("operator", () -> "restarts " + replica.id() + " with the code " + code);
        if (world.percent(50)) {
            replica.stop();
        }
        replica.crash();
        replica.install(code);
        replica.start();
    }
}
