package io.reactorraft.simulation.replicas;

import io.reactorraft.Alarm;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the alarms, and does what the manual says. This operator is hasty: it asks for a {@code skip} whenever a member has halted, and
 * leaves it to the group to refuse. If the member stays halted, the operator restarts it, and in the end replaces it.
 */
final class Operator {
    private static final Pattern INDEX = Pattern.compile("at index (\\d+)");
    private static final long LOOK_MILLIS = 400;
    private static final long PATIENCE_NANOS = Group.nanos(7_000);

    private final Group group;
    private final SimulatedWorld world;
    private final Absences absences;
    private final Map<String, Halt> halts = new HashMap<>();
    private final Map<String, Integer> restartsAt = new HashMap<>();
    private boolean skips = true;
    private boolean namesAbsentVoters;
    private boolean restarts = true;

    /** A member was first seen halted at this index at {@code sinceNanos}, or was last restarted for it then. */
    private record Halt(long index, long sinceNanos, int restarts) {}

    Operator(Group group, Absences absences) {
        this.group = group;
        this.world = group.world();
        this.absences = absences;
        group.onSkip(this::skipped);
    }

    /** From now on the operator looks at all members every now and then. */
    void begin() {
        world.after(Group.nanos(world.between(LOOK_MILLIS / 2, LOOK_MILLIS)), this::begin);
        group.replicas().forEach(this::look);
    }

    void skips(boolean on) {
        skips = on;
    }

    void namesAbsentVoters(boolean on) {
        namesAbsentVoters = on;
    }

    void restarts(boolean on) {
        restarts = on;
    }

    static boolean isHalted(Replica replica) {
        return haltOf(replica).isPresent();
    }

    private static Optional<Alarm> haltOf(Replica replica) {
        return replica.alarms().stream()
                .filter(alarm -> alarm.kind() == Alarm.Kind.APPLIER_HALTED)
                .findFirst();
    }

    private void look(Replica replica) {
        if (replica.needsRestart() && world.percent(30)) {
            replica.start();
        }
        haltOf(replica).ifPresent(alarm -> attend(replica, alarm));
    }

    private void attend(Replica replica, Alarm alarm) {
        Matcher found = INDEX.matcher(alarm.message());
        if (!found.find()) {
            world.violation("the alarm of " + replica.id() + " names no index: " + alarm.message());
            return;
        }
        long index = Long.parseLong(found.group(1));
        Halt halt = halts.get(replica.id());
        if (halt == null || halt.index != index) {
            world.tell(replica.id(), () -> "shows " + alarm);
            halts.put(
                    replica.id(), new Halt(index, world.now(), restartsAt.getOrDefault(replica.id() + " " + index, 0)));
        } else if (restarts && world.now() - halt.sinceNanos > PATIENCE_NANOS) {
            restart(replica, halt);
        } else if (skips && world.percent(40)) {
            skip(index);
        }
    }

    /** A corrected program must not meet an entry that was skipped, says the manual. */
    private void restart(Replica replica, Halt halt) {
        world.tell("operator", () -> "restarts " + replica.id() + ", which stays halted at index " + halt.index);
        halts.put(replica.id(), new Halt(halt.index, world.now(), halt.restarts + 1));
        restartsAt.merge(
                replica.id() + " " + halt.index, 1, Integer::sum); // on its way back it may halt at other entries
        if (group.log().undoneAt(halt.index) == CommittedLog.NEVER) {
            group.count(Reached.CORRECTED_RESTART);
            replica.restartCorrected(halt.index);
        } else {
            replica.start();
        }
    }

    private void skip(long index) {
        Replica asked = world.oneOf(group.running());
        Set<String> away = absences.away();
        Set<String> named = namesAbsentVoters ? away : Set.of();
        absences.asked(index, named);
        world.tell("operator", () -> "asks " + asked.id() + " to skip index " + index + " without " + named);
        asked.node()
                .skip(index, named)
                .subscribe(
                        nothing -> {},
                        refusal -> {
                            world.tell("operator", () -> "is refused to skip index " + index + ": " + refusal);
                            if (away.stream().anyMatch(String.valueOf(refusal.getMessage())::contains)) {
                                group.count(Reached.SKIP_REFUSED_WHILE_A_VOTER_IS_AWAY);
                            }
                        },
                        () -> group.oracle().skipAcknowledged(index));
    }

    private void skipped(long index) {
        world.tell("group", () -> "has committed a skip of index " + index);
        group.count(Reached.SKIP);
        absences.skipped(index);
        List<Replica> running = group.running();
        if (running.stream().anyMatch(Replica::hasSnapshotWithoutApplication)) {
            group.count(Reached.SKIP_FROM_A_SNAPSHOT_WITHOUT_STATE_MACHINE);
        }
        if (running.stream().anyMatch(replica -> replica.host().snapshotIndex() == 0)) {
            group.count(Reached.SKIP_WITHOUT_ANY_SNAPSHOT);
        }
    }

    /** Replaces a member that a restart has not freed, if there is one and a leader that applies. Lets time pass. */
    void replaceHopeless() {
        Optional<Replica> leader = group.leader().filter(replica -> !isHalted(replica));
        Optional<Replica> hopeless =
                group.running().stream().filter(this::isHopeless).findFirst();
        if (leader.isPresent() && hopeless.isPresent()) {
            replace(hopeless.get(), leader.get());
        }
    }

    private boolean isHopeless(Replica replica) {
        Halt halt = halts.get(replica.id());
        return halt != null
                && halt.restarts > 0
                && world.now() - halt.sinceNanos > PATIENCE_NANOS / 2
                && haltOf(replica)
                        .filter(alarm -> alarm.message().contains("at index " + halt.index))
                        .isPresent();
    }

    /** Lets time pass. */
    void replace(Replica replica, Replica leader) {
        world.tell("operator", () -> "replaces " + replica.id());
        boolean[] isAnswered = {false};
        replica.expectReplacement();
        leader.node()
                .membership()
                .replace(replica.id())
                .doFinally(signal -> isAnswered[0] = true)
                .subscribe(
                        members -> {
                            group.count(Reached.REPLACEMENT);
                            halts.remove(replica.id());
                            replica.startEmpty();
                        },
                        refusal -> world.tell("operator", () -> "is refused the replacement: " + refusal));
        group.await(2 * group.config().requestTimeout().toMillis(), () -> isAnswered[0]);
    }
}
