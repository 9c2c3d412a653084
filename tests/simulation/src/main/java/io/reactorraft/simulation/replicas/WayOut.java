package io.reactorraft.simulation.replicas;

import io.reactorraft.Alarm;
import io.reactorraft.testkit.SimulatedWorld;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * What the manual tells the operator of fixed members: start each member that differs with the code of the leader that decided, and
 * replace it if it halts again. Some operators first roll the canary back.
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

    WayOut(Group group, Clients clients, Operator operator, Ending ending, Verdicts verdicts) {
        this.group = group;
        this.world = group.world();
        this.clients = clients;
        this.operator = operator;
        this.ending = ending;
        this.verdicts = verdicts;
    }

    void run(Replica canary) {
        if (!Operator.isHalted(canary) && verdicts.hasSeenHalt() && world.percent(30)) {
            group.count(WrongReached.ROLLBACK_OF_THE_LEADER);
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
        if (restarted.add(replica) || leader.isEmpty()) {
            group.count(WrongReached.RESTART_WITH_THE_DECIDING_CODE);
            restart(replica, verdict.leader().code());
        } else {
            group.count(WrongReached.REPLACEMENT_AFTER_A_SECOND_HALT);
            replica.install(leader.get().code());
            operator.replace(replica, leader.get());
        }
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
