package io.reactorraft.simulation.deployment;

import io.reactorraft.Leadership;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/**
 * Checks how groups follow one another in a store. From a takeover on, no earlier group serves or works. The next group lacks nothing that a
 * client knows of. Terms and tokens stay below the stored ceilings.
 */
final class Succession {
    /** A leader notices the end of its lease at its next tick. */
    private static final long TICK_NANOS = Stage.nanos(400);

    private final Stage stage;
    private final SimulatedWorld world;
    private final Checks checks;
    private final StoredRecords records;
    private final Map<String, Long> firstTerms = new HashMap<>();
    private final Map<String, Line> owed = new HashMap<>(); // by group, what it has to begin with
    private final List<Work> works = new ArrayList<>();
    private String recorded = "";

    private record Work(Instance instance, String group) {}

    Succession(Stage stage, Checks checks, SimulatedStore store, StoredRecords records) {
        this.stage = stage;
        this.world = stage.world();
        this.checks = checks;
        this.records = records;
        store.watch(write -> {
            if (!records.latest().getOrigin().getFounder().equals(recorded)) {
                takenOver(records.latest());
            }
        });
        checks.holders()
                .watch((instance, grant) ->
                        requireBelow("token", grant.fence(), records.latest().getTokenCeiling()));
    }

    private void takenOver(GroupRecord record) {
        GroupOrigin origin = record.getOrigin();
        if (!stage.hasSourceLied()) {
            checks.writes().replaced(recorded);
            owed.put(
                    origin.getFounder(),
                    record.hasState()
                            ? checks.writes().knownOf(recorded)
                            : checks.writes().line(0));
        }
        recorded = origin.getFounder();
        firstTerms.put(recorded, origin.getFirstTerm());
        works.forEach(this::requireRecorded);
    }

    void watch(Instance instance) {
        instance.managed().groups().subscribe(group -> {
            Line saved = owed.get(group.id());
            Line state = instance.ledger().state();
            if (saved != null && state != null && !state.includes(saved)) {
                world.violation(
                        "an older state wins: " + instance.name() + " has " + state + ", and clients knew of " + saved);
            }
        });
        instance.node().whileLeader(leadership -> lead(instance, leadership)).subscribe();
    }

    private Mono<Void> lead(Instance instance, Leadership leadership) {
        Work work = new Work(instance, instance.servedGroup());
        stage.count(Reached.LEADER_ONLY_WORK);
        requireBelow("term", leadership.term(), records.latest().getTermCeiling());
        requireRecorded(work);
        works.add(work);
        return Mono.<Void>never().doOnCancel(() -> works.remove(work));
    }

    private void requireRecorded(Work work) {
        if (!work.group.equals(recorded)
                && work.instance.process().isRunning()
                && !work.instance.stoodStillSince(world.now() - TICK_NANOS)
                && !stage.hasSourceLied()) {
            world.violation(
                    "two groups: " + work.instance.name() + " works as a leader, and the record names " + recorded);
        }
    }

    private void requireBelow(String what, long number, long ceiling) {
        if (number > ceiling && !stage.hasSourceLied()) {
            world.violation("the " + what + " " + number + " is above the stored ceiling " + ceiling);
        }
    }

    /** What clients know of the recorded group, and of each later one, by the time at which the result is asked. */
    Supplier<List<Line>> acknowledgedFromNowOn() {
        long from = firstTerms.getOrDefault(recorded, 0L);
        return () -> firstTerms.entrySet().stream()
                .filter(group -> group.getValue() >= from)
                .map(group -> checks.writes().knownOf(group.getKey()))
                .toList();
    }
}
