package io.reactorraft.simulation.deployment;

import io.reactorraft.Alarm;
import io.reactorraft.Consistency;
import io.reactorraft.Member;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Checks that the group is whole again in bounded time: one leader, the right members and voters, no alarm, and a job that runs. */
final class Recovery {
    /** Beyond the age of the list: for a stop, and for the members that join. */
    private static final long AFTER_A_PLAN_MILLIS = 20_000;

    /** Beyond the age of the list and the settle time: for giving a group up, and for the sessions of the dead. */
    private static final long AFTER_FAULTS_MILLIS = 60_000;

    private static final long REQUEST_MILLIS = 30_000;

    private final Stage stage;
    private final SimulatedWorld world;
    private final Holders holders;

    Recovery(Stage stage, Holders holders) {
        this.stage = stage;
        this.world = stage.world();
        this.holders = holders;
    }

    void afterAPlan() {
        within(stage.setup().oldestListMillis() + AFTER_A_PLAN_MILLIS);
    }

    void afterFaults() {
        within(afterFaultsMillis());
    }

    private long afterFaultsMillis() {
        return stage.setup().oldestListMillis() + stage.setup().settleMillis() + AFTER_FAULTS_MILLIS;
    }

    void expectLeader() {
        if (!stage.await(afterFaultsMillis(), () -> stage.running().stream().anyMatch(Instance::leads))) {
            world.violation("nobody leads after " + afterFaultsMillis() + " ms: " + stage.running());
        }
    }

    void within(long millis) {
        if (!stage.await(millis, () -> flaw() == null)) {
            world.violation("not whole after " + millis + " ms: " + flaw() + "; " + stage.running());
            return;
        }
        world.tell("group", () -> "is whole");
        Instance writer = world.oneOf(stage.running());
        succeed("a write on " + writer.name(), writer.client()::write);
        for (Instance reader : stage.some(stage.running(), 3)) {
            succeed("a read on " + reader.name(), () -> reader.client().read(Consistency.LINEARIZABLE));
        }
    }

    /** What is not yet as it has to be; null: nothing. */
    private @Nullable String flaw() {
        List<Instance> running = stage.running();
        for (Instance instance : running) {
            if (instance.isStopping() || instance.group() == null) {
                return instance.name() + (instance.isStopping() ? " has not stopped" : " is no member");
            }
        }
        Instance leader = running.stream().filter(Instance::leads).findFirst().orElse(null);
        if (leader == null) {
            return "nobody leads";
        }
        List<Member> members = leader.node().membership().members();
        Set<String> ids = members.stream().map(Member::id).collect(Collectors.toSet());
        for (Instance instance : running) {
            if (!ids.contains(instance.node().id())
                    || !leader.node()
                            .id()
                            .equals(instance.node().status().leadership().leaderId())) {
                return instance.name() + " does not follow " + leader.name();
            }
            if (!instance.status().readyToServe()
                    || instance.node().status().alarms().stream().anyMatch(alarm -> isFlaw(instance, alarm))) {
                return instance.name() + " is not ready, or has an alarm";
            }
        }
        if (ids.size() != running.size()) {
            return "the members are " + members;
        }
        return holders.countOf(Jobs.LEADERSHIP) == 1 ? flawOfVoters(running, members) : "the job has no owner";
    }

    private boolean isFlaw(Instance instance, Alarm alarm) {
        // Single look-ups fail at all times, so one of fifty instances mostly has this alarm, and rightly so.
        if (alarm.kind() == Alarm.Kind.NOT_LISTED && stage.hasLostItsLastLookUp(instance.process())) {
            return false;
        }
        // The alarm of two groups outlasts their meeting, so that people see it.
        return (alarm.kind() != Alarm.Kind.TWO_GROUPS && alarm.kind() != Alarm.Kind.STORE_TURNED_BACK)
                || !stage.hasSourceLied();
    }

    private @Nullable String flawOfVoters(List<Instance> running, List<Member> members) {
        Set<String> voters = members.stream()
                .filter(member -> !member.learner())
                .map(Member::id)
                .collect(Collectors.toSet());
        if (voters.size() != stage.setup().votersOf(running.size())) {
            return voters.size() + " of " + running.size() + " members vote";
        }
        Map<String, Integer> byZone = new TreeMap<>();
        running.forEach(
                each -> byZone.merge(each.zone(), voters.contains(each.node().id()) ? 1 : 0, Integer::sum));
        int most = byZone.values().stream().max(Integer::compare).orElse(0);
        for (Instance instance : running) {
            if (!voters.contains(instance.node().id()) && byZone.getOrDefault(instance.zone(), 0) + 1 < most) {
                return instance.name() + " does not vote, and the voters of the zones are " + byZone;
            }
        }
        if (voters.size() == 5) {
            stage.count(Reached.FIVE_VOTERS);
        }
        return null;
    }

    /** The group may still hand its leadership over, so a request may have to be repeated. */
    void succeed(String what, Supplier<Mono<?>> request) {
        Throwable[] failure = {null};
        boolean[] isDone = {false};
        for (int tries = 0; tries < 5 && !isDone[0]; tries++) {
            stage.pass(tries == 0 ? 0 : 1_000);
            failure[0] = null;
            request.get().subscribe(result -> isDone[0] = true, error -> failure[0] = error);
            stage.pass(10);
            stage.await(REQUEST_MILLIS, () -> isDone[0] || failure[0] != null);
        }
        if (!isDone[0]) {
            world.violation(what + " fails in a whole group: " + failure[0]);
        }
    }

    /** Each of these instances has to name one of the silent addresses in an alarm, within so long. */
    void expectExplanation(List<Instance> waiting, List<Instance> silent, long millis) {
        if (stage.await(millis, () -> waiting.stream().allMatch(instance -> explains(instance, silent)))) {
            stage.count(Reached.WAIT_EXPLAINED);
        } else {
            world.violation("no alarm names the silent "
                    + silent.stream().map(Instance::address).toList() + ": " + waiting);
        }
    }

    private static boolean explains(Instance instance, List<Instance> silent) {
        return instance.node().status().alarms().stream()
                .map(Alarm::message)
                .anyMatch(message -> silent.stream().map(Instance::address).anyMatch(message::contains));
    }
}
