package io.reactorraft.simulation.replicas;

import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import reactor.core.publisher.Mono;

/** The end of a run, without faults: the group has to work again, {@code skip} included, and all replicas have to be alike. */
final class Ending {
    private static final long RECOVERY_MILLIS = 120_000;
    private static final long REQUEST_MILLIS = 30_000;
    private static final long CHECK_MILLIS = 2_000;

    private final Group group;
    private final SimulatedWorld world;
    private final Clients clients;
    private final Operator operator;

    Ending(Group group, Clients clients, Operator operator) {
        this.group = group;
        this.world = group.world();
        this.clients = clients;
        this.operator = operator;
    }

    void run() {
        clients.stopWriting();
        for (Machine machine : Machine.values()) {
            succeed("a command for " + machine, () -> propose(machine, Set.of()));
        }
        if (group.isOnDisk()) {
            new StoreEnding(group, operator, this).run();
        }
        for (Replica replica : group.replicas()) {
            succeed("a snapshot of " + replica.id(), () -> replica.snapshot());
            group.count(Reached.SNAPSHOT);
        }
        skipOnceMore();
        checkOnceMore();
        for (Replica replica : group.replicas()) {
            for (Machine machine : Machine.values()) {
                succeed("a read of " + machine + " on " + replica.id(), () -> clients.read(replica, machine));
            }
        }
        recover();
        if (!world.hasEnded()) {
            compareStates();
        }
    }

    /** All members have a snapshot and hear each other. So a skip has to free them, without any restart. */
    private void skipOnceMore() {
        Set<String> all = group.replicas().stream().map(Replica::id).collect(Collectors.toSet());
        long before = skips();
        long limit = world.now() + Group.nanos(RECOVERY_MILLIS);
        while (skips() == before && world.now() < limit && recover()) {
            operator.restarts(false);
            group.count(Reached.FAILURE_ON_ALL);
            propose(world.oneOf(List.of(Machine.values())), all).subscribe(applied -> {}, failure -> {});
            group.await(10_000, () -> skips() > before);
        }
    }

    /** A skip makes the checks before it void, and a run may have had no others. So the leader gets time to check one more command. */
    private void checkOnceMore() {
        succeed("a command after the skip", () -> propose(Machine.APPLICATION, Set.of()));
        group.pass(CHECK_MILLIS);
    }

    private long skips() {
        return group.reached().getOrDefault(Reached.SKIP, 0L);
    }

    private Mono<?> propose(Machine machine, Set<String> failsOn) {
        return clients.propose(world.oneOf(group.replicas()), group.oracle().newCommand(machine, false, failsOn, 0));
    }

    /** Repeats the request until it succeeds. */
    void succeed(String what, Supplier<Mono<?>> request) {
        Throwable[] failure = {null};
        boolean[] isDone = {false};
        for (int tries = 0; !isDone[0] && recover(); tries++) {
            if (tries == 10) {
                world.violation(what + " fails, although all faults have ended: " + failure[0]);
                return;
            }
            failure[0] = null;
            request.get().subscribe(result -> isDone[0] = true, error -> failure[0] = error);
            group.await(REQUEST_MILLIS, () -> isDone[0] || failure[0] != null);
            group.pass(isDone[0] ? 0 : 1_000);
        }
    }

    /** Waits until all members have applied the whole log. False if the run has ended. */
    boolean recover() {
        long limit = world.now() + Group.nanos(RECOVERY_MILLIS);
        while (!world.hasEnded() && !group.await(1_000, this::isSettled)) {
            operator.replaceHopeless();
            if (world.now() > limit) {
                world.violation("the group does not work again: " + standings(group));
            }
        }
        return !world.hasEnded();
    }

    private boolean isSettled() {
        long last =
                group.leader().map(leader -> leader.node().status().lastIndex()).orElse(-1L);
        return last == group.log().nextIndex() - 1
                && group.replicas().stream()
                        .allMatch(replica -> replica.isUp()
                                && replica.node().status().appliedIndex() == last
                                && replica.node().membership().members().stream()
                                                .filter(member -> !member.learner())
                                                .count()
                                        == group.replicas().size()
                                && !Operator.isHalted(replica));
    }

    private static String standing(Replica replica) {
        return replica.isUp()
                ? replica.node().status().leadership().role() + ", applied "
                        + replica.node().status().appliedIndex() + " of "
                        + replica.node().status().lastIndex() + ", " + replica.alarms()
                : "down";
    }

    private void compareStates() {
        boolean isQuiet = group.await(
                RECOVERY_MILLIS,
                () -> isSettled()
                        && group.replicas().stream()
                                .flatMap(replica -> replica.alarms().stream())
                                .allMatch(Replica::tellsOfUndoneWrite));
        if (!isQuiet) {
            world.violation("alarms stay: " + standings(group));
            return;
        }
        Replica first = group.replicas().get(0);
        for (Machine machine : Machine.values()) {
            for (Replica replica : group.replicas()) {
                Line state = stateOf(replica, machine);
                group.oracle()
                        .holds(replica.id(), machine, replica.node().status().appliedIndex(), state);
                if (!state.equals(stateOf(first, machine))) {
                    world.violation(replica.id() + " and " + first.id() + " end with different states of " + machine);
                }
            }
        }
        List<Oracle.Revoked> revoked = List.of(Machine.values()).stream()
                .flatMap(machine -> group.oracle().revokedAnswers(machine, stateOf(first, machine)).stream())
                .toList();
        if (!revoked.isEmpty()) {
            group.count(Reached.ACKNOWLEDGEMENT_UNDONE);
        }
        if (group.replicas().stream().noneMatch(Replica::hasToldOfUndoneWrite)) {
            revoked.stream()
                    .filter(answer -> !isForgotten(answer.source()))
                    .forEach(answer -> world.violation(
                            "lost in silence: " + answer.words() + ", and no member has raised an alarm"));
        }
    }

    /** Only the member that gave an answer has to raise the alarm, and cannot once it has forgotten the answer. */
    private boolean isForgotten(Oracle.Source source) {
        return group.replicas().stream()
                .anyMatch(replica ->
                        source.members().contains(replica.id()) && replica.hasForgottenSince(source.nanos()));
    }

    private static Line stateOf(Replica replica, Machine machine) {
        return Objects.requireNonNull(replica.ledgers().get(machine)).state();
    }

    static String standings(Group group) {
        return group.replicas().stream()
                .map(replica -> replica.id() + ": " + standing(replica))
                .collect(Collectors.joining("; "));
    }
}
