package io.reactorraft.testkit.internal.cluster;

import io.reactorraft.Alarm;
import io.reactorraft.Consistency;
import io.reactorraft.testkit.Happening;
import io.reactorraft.testkit.internal.world.Dice;
import io.reactorraft.testkit.internal.world.Histories;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The directories of all members are copied one after the other while clients write, now and then with an election in between, as
 * backups of machines do. Later all are put back, and the members start one after the other. Acknowledged writes may be lost then,
 * and nobody may be able to know it.
 *
 * <p>What must hold all the same: linearizable reads tell one history, whoever answers them. Who has committed another one than the
 * leader answers none, and takes no write. Both raise the alarm within a second.
 */
final class MixedCopies<C, R> {
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long FOR_A_LEADER_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int LEAST_MEMBERS = 3;
    private static final int ROUNDS = 3;

    private final SimulatedGroup<C, R> group;
    private final Dice dice;
    private final Histories histories;
    private long told; // the longest history that a read has told since the copies were put back

    MixedCopies(SimulatedGroup<C, R> group) {
        this.group = group;
        this.dice = group.dice();
        this.histories = group.outcomes().histories();
    }

    void run() {
        List<String> members = new ArrayList<>(group.members());
        if (members.size() < LEAST_MEMBERS) {
            return;
        }
        group.disksForget();
        group.calmDown();
        Map<String, Directory> copies = copy(members);
        members.forEach(group::crash);
        shuffle(members);
        for (String id : members) {
            group.startCopy(id, id, Objects.requireNonNull(copies.get(id)));
            if (dice.permille(600)) {
                goOn(FOR_A_LEADER_NANOS);
            }
        }
        goOn(FOR_A_LEADER_NANOS);
        for (int round = 0; round < ROUNDS && !isOver(); round++) {
            check();
            String id = dice.oneOf(members);
            if (group.member(id).isRunning()) { // whatever it has proven, it must prove again
                group.stop(id);
                group.pass(8 * SECOND_NANOS);
                group.restart(id);
            }
            goOn(FOR_A_LEADER_NANOS);
        }
        check();
    }

    private Map<String, Directory> copy(List<String> members) {
        Map<String, Directory> copies = new LinkedHashMap<>();
        boolean hasElection = false;
        shuffle(members);
        for (String id : members) {
            copies.put(id, group.member(id).directory().copyFor(id));
            if (dice.permille(400)) {
                write();
                group.pass(SECOND_NANOS);
            }
            String leader = group.leader();
            if (leader != null && dice.permille(250)) {
                hasElection = true;
                group.crash(leader);
                group.pass(4 * SECOND_NANOS);
                group.restart(leader);
                write();
                group.pass(SECOND_NANOS);
            }
        }
        if (!hasElection
                && dice.permille(
                        500)) { // two leaderships of one term, both of an earlier version, cannot be told apart
            copies.values().forEach(copy -> copy.log().forgetTermStarts());
        }
        return copies;
    }

    private void shuffle(List<String> members) {
        for (int i = members.size() - 1; i > 0; i--) {
            Collections.swap(members, i, (int) dice.below(i + 1L));
        }
    }

    private void write() {
        group.running().forEach(group::burst);
    }

    /** Clients write and read for so long. */
    private void goOn(long nanos) {
        for (long passed = 0; passed < nanos && !isOver(); passed += SECOND_NANOS) {
            write();
            group.running().forEach(this::read);
            String leader = group.leader();
            List<String> apart = apartFrom(leader);
            group.pass(SECOND_NANOS);
            if (leader != null && leader.equals(group.leader()) && !isOver()) {
                apartFrom(leader).stream().filter(apart::contains).forEach(id -> checkAlarms(id, leader));
            }
        }
    }

    /** The running members that have applied something else than the leader. */
    private List<String> apartFrom(@Nullable String leader) {
        if (leader == null) {
            return List.of();
        }
        long leaders = group.member(leader).replica().history();
        return group.running().stream()
                .filter(id ->
                        !histories.agree(leaders, group.member(id).replica().history()))
                .toList();
    }

    private void checkAlarms(String id, String leader) {
        checkAlarm(id, leader);
        checkAlarm(leader, id);
    }

    private void read(String id) {
        SimulatedMember<C, R> member = group.member(id);
        Replica<C, R> replica = member.replica();
        member.node().read(Consistency.LINEARIZABLE, replica::history).subscribe(now -> told(id, now), refused -> {});
    }

    private void told(String id, long history) {
        group.story().tell(id, -30, history, () -> "tells " + histories.length(history) + " commands");
        if (!histories.agree(told, history)) {
            group.story()
                    .fault("two histories answer linearizable reads: " + id
                            + " tells another one than was told before");
        }
        told = histories.length(history) > histories.length(told) ? history : told;
    }

    /** Each member that has applied something else than the leader is quarantined, and both say so. */
    private void check() {
        String leader = group.leader();
        if (leader == null || isOver()) {
            return;
        }
        for (String id : apartFrom(leader)) {
            group.story().count(Happening.HISTORY_KEPT_APART);
            checkAlarms(id, leader);
            group.member(id)
                    .node()
                    .propose(group.clients().question(group.member(id)).encodedNext())
                    .subscribe(
                            applied -> group.story().fault(id + " takes a write for a leader with another history"),
                            refused -> {});
        }
    }

    private void checkAlarm(String id, String other) {
        boolean isRaised = group.member(id).node().status().alarms().stream()
                .anyMatch(alarm -> alarm.kind() == Alarm.Kind.TWO_HISTORIES);
        if (!isRaised) {
            group.story().fault(id + " raises no alarm, and has committed something else than " + other);
        }
    }

    private boolean isOver() {
        return group.story().violation() != null;
    }
}
