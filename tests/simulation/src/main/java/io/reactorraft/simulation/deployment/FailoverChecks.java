package io.reactorraft.simulation.deployment;

import io.reactorraft.Alarm;
import io.reactorraft.coordination.Grant;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.spi.GroupStore;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks what is promised although the store has lost writes. {@link Groups}, {@link Holders} and {@link Writes} still check that no term
 * and no token repeats, and that replicas agree. This class adds that a new group begins above all earlier groups, that a group has one
 * history, and that holders overlap only for a limited time.
 *
 * <p>After a failover within the window, both voters may have continued alone. Then one of them must give way soon, and must say so.
 */
final class FailoverChecks {
    /** The lease and the session time, on a clock that is 3 % slow, and the tick that notices their end. */
    private static final long OVERLAP_MILLIS = 24_200;

    /** For a call that hangs, and for the lease of the leader that gives way. */
    private static final long ONE_LEADER_MILLIS = 12_000;

    private final StoreScene scene;
    private final Stage stage;

    /** The highest token of each group, in the order in which the groups first granted a lock. */
    private final Map<String, Long> highestTokens = new LinkedHashMap<>();

    private final Map<String, Long> highestTerms = new LinkedHashMap<>();

    /** The longest state that any member of the group has applied. */
    private final Map<String, Line> longestStates = new HashMap<>();

    private List<Instance> beforeTheLoss = List.of();
    private long overlapEndsNanos = Long.MAX_VALUE;
    private boolean mayFork;
    private boolean hasForked;

    /** Whether an instance has broken a tie although it had seen that the store lost writes. */
    private boolean wasWarned;

    /** Such a write gives the record a higher version even if its sender may not use it, and can so hide the loss. */
    private boolean standbyTookATie;

    /** If the standby has the latest record, the failover is a mere outage. A takeover can then lose writes, but the store has lost none. */
    private boolean standbyLacksAWrite;

    private GroupRecord latest = GroupRecord.getDefaultInstance();

    FailoverChecks(StoreScene scene) {
        this.scene = scene;
        this.stage = scene.stage;
        scene.checks.holders().watch(this::granted);
        scene.store.watch(this::written);
    }

    /** Only the write that breaks a tie changes the record's names without renewing the lease. */
    private void written(SimulatedStore.Write write) {
        GroupRecord before = latest;
        latest = scene.records.latest();
        if (latest.getRenewals() == before.getRenewals()
                && latest.getWhole().getIdsCount() == 1
                && before.getWhole().getIdsCount() == 2) {
            standbyTookATie = !beforeTheLoss.isEmpty();
            wasWarned |= stage.running().stream()
                    .anyMatch(each -> each.process().equals(write.by()) && each.hasAlarm(Alarm.Kind.STORE_TURNED_BACK));
        }
    }

    private void granted(Instance instance, Grant grant) {
        requireAboveEarlierGroups("tokens", highestTokens, instance, grant.fence());
    }

    private void requireAboveEarlierGroups(String what, Map<String, Long> highest, Instance instance, long number) {
        String group = instance.servedGroup();
        highest.merge(group, number, Math::max);
        highest.entrySet().stream()
                .takeWhile(earlier -> !earlier.getKey().equals(group))
                .filter(earlier -> earlier.getValue() >= number && !mayFork)
                .forEach(earlier -> scene.world.violation(
                        what + " fall: " + instance.name() + " has " + number + " after " + earlier.getValue()));
    }

    /** From now on the writes of the store may be lost. */
    void standbyLags() {
        stage.sourceHasLied(true);
    }

    void primaryIsLost(Map<String, GroupStore.Versioned> standby, boolean isWithinTheWindow) {
        GroupRecord kept = StoredRecords.groupIn(standby);
        GroupRecord lost = scene.records.latest();
        if (!lost.getOrigin().equals(kept.getOrigin())) {
            stage.count(Reached.TAKEOVER_LOST_IN_A_FAILOVER);
        } else if (kept.getWhole().getIdsCount() > lost.getWhole().getIdsCount()) {
            stage.count(Reached.TIE_LOST_IN_A_FAILOVER);
        }
        standbyLacksAWrite = !lost.equals(kept);
        latest = kept;
        beforeTheLoss = stage.running();
        overlapEndsNanos = scene.world.now() + Stage.nanos(OVERLAP_MILLIS);
        if (isWithinTheWindow) {
            stage.count(Reached.FAILOVER_WITHIN_THE_WINDOW);
        }
        if (isWithinTheWindow && kept.getWhole().getIdsCount() == 2) {
            mayFork = true;
            scene.checks.writes().allowFork();
            scene.checks.holders().allowFork();
        }
    }

    /** Lets time pass, and looks at all instances after each event. */
    void pass(long millis) {
        stage.awaitMoment(millis, () -> {
            stage.running().forEach(this::look);
            requireOneHolder();
            return false;
        });
    }

    private void look(Instance instance) {
        Line state = instance.ledger().state();
        if (state == null || instance.group() == null) {
            return;
        }
        Line longest = longestStates.getOrDefault(instance.servedGroup(), state);
        if (state.includes(longest)) {
            longestStates.put(instance.servedGroup(), state);
        } else if (!longest.includes(state) && mayFork) {
            hasForked = true;
        } else if (!longest.includes(state)) {
            scene.world.violation(
                    "positions repeat: " + instance.name() + " has " + state + ", and another " + longest);
        }
        if (instance.leads()) {
            long term = instance.node().status().leadership().term();
            requireAboveEarlierGroups("terms", highestTerms, instance, term);
        }
    }

    private void requireOneHolder() {
        if (scene.world.now() > overlapEndsNanos
                && !mayFork
                && scene.checks.holders().countOf(Jobs.LEADERSHIP) > 1
                && stage.running().stream().noneMatch(each -> each.standsStill() || each.wasSuspended())) {
            scene.world.violation("two holders outlast the lease and the session time: " + stage.running());
        }
    }

    /** All instances reach the store. */
    void expectOneLeader() {
        if (hasForked) {
            stage.count(Reached.GROUP_FORKED);
            stage.expect("a voter that has seen the loss does not continue alone", 0, () -> !wasWarned);
        }
        pass(ONE_LEADER_MILLIS);
        stage.expect(
                "at most one instance leads",
                0,
                () -> stage.running().stream().filter(Instance::leads).count() <= 1);
    }

    /** The group is whole again. Acknowledged writes may be gone, but an instance that has lived to see that must raise an alarm, and save them. */
    void expectOneHistory() {
        List<Instance> all = stage.running();
        stage.expect(
                "all replicas have the same state",
                10_000,
                () -> all.stream().map(each -> each.ledger().state()).distinct().count() == 1);
        Line state = all.get(0).ledger().state();
        if (state != null && !scene.checks.writes().areAllIn(state)) {
            stage.count(Reached.WRITES_LOST_IN_A_FAILOVER);
            if (all.containsAll(beforeTheLoss)) {
                stage.expect(
                        "an alarm tells that the store has lost writes",
                        0,
                        () -> !standbyLacksAWrite
                                || (standbyTookATie && !hasForked)
                                || all.stream().anyMatch(each -> each.hasAlarm(Alarm.Kind.STORE_TURNED_BACK)));
                stage.expect(
                        "the lost writes are saved in a file",
                        0,
                        () -> all.stream()
                                .anyMatch(each -> !each.status().savedStates().isEmpty()));
            }
        }
    }
}
