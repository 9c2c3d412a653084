package io.reactorraft.simulation.deployment;

import io.reactorraft.Applied;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The writes of a {@link CanaryRun}, and which of them are lost in the end.
 *
 * <p>An instance answers from its own state, before the check comes. So one kind of loss is exempt: a disputed command, unless the
 * instance that acknowledged it has led for long enough afterwards to vouch for it.
 */
final class CanaryWrites {
    private static final long LONGEST_PAUSE_MILLIS = 400;

    /** A check follows its command after a second and two ticks, and is stored soon after. */
    static final long VOUCHING_MILLIS = 2_000;

    private final Stage stage;
    private final SimulatedWorld world;
    private final Writes writes;
    private final List<Acknowledged> acknowledged = new ArrayList<>();
    private final Set<Long> unvouched = new HashSet<>();
    private int disputedPercent;

    record Acknowledged(String instance, long command, long nanos) {}

    CanaryWrites(Stage stage, Writes writes) {
        this.stage = stage;
        this.world = stage.world();
        this.writes = writes;
    }

    /** From now on a write comes every now and then, to any instance. */
    void begin() {
        world.after(Stage.nanos(world.between(0, LONGEST_PAUSE_MILLIS)), this::begin);
        stage.some(stage.running(), 1).forEach(instance -> send(instance, world.percent(disputedPercent)));
    }

    void disputeFurther(int percent) {
        disputedPercent = percent;
    }

    /** Answers the command. */
    long send(Instance instance, boolean isDisputed) {
        long command = isDisputed ? writes.disputedCommand() : writes.nextCommand();
        instance.process()
                .after(
                        0,
                        () -> instance.client()
                                .write(command)
                                .subscribe(
                                        applied -> acknowledged(instance, command, applied, isDisputed),
                                        failure -> {}));
        return command;
    }

    private void acknowledged(Instance instance, long command, Applied<Long> applied, boolean isDisputed) {
        acknowledged.add(new Acknowledged(instance.name(), command, world.now()));
        if (isDisputed) {
            unvouched.add(command);
            world.after(Stage.nanos(VOUCHING_MILLIS), () -> {
                if (stage.running().contains(instance)
                        && instance.leads()
                        && instance.node().status().leadership().term() == applied.term()) {
                    unvouched.remove(command);
                }
            });
        }
    }

    /** The writes that this state must not lack and does, the oldest first. Counts the exempt ones. */
    List<Acknowledged> lostIn(Line state) {
        Set<Long> kept = state.commands();
        List<Acknowledged> missing = acknowledged.stream()
                .filter(write -> !kept.contains(write.command))
                .toList();
        List<Acknowledged> lost = missing.stream()
                .filter(write -> !unvouched.contains(write.command))
                .toList();
        stage.count(Reached.ACKNOWLEDGEMENT_THAT_THE_GROUP_REJECTED, missing.size() - (long) lost.size());
        return lost;
    }
}
