package io.reactorraft.simulation.replicas;

import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Crashes and I/O errors that wait inside the steps of a node with a store on disk. Each run has its own choice of them. */
final class StoreTraps {
    /** More would leave a run no time for anything else. */
    private static final int MOST_IN_A_RUN = 16;

    private final Group group;
    private final SimulatedWorld world;
    private final Set<CrashPoint> points = EnumSet.noneOf(CrashPoint.class);
    private final int errorFactor;
    private int left = MOST_IN_A_RUN;
    private boolean isOn;

    /** An error that the simulation has ordered. */
    static final class Failure extends IOException {
        private static final long serialVersionUID = 1;

        Failure(StoreReached where) {
            super(where + " (simulated)");
        }
    }

    /** Draws nothing in a run without stores. */
    StoreTraps(Group group) {
        this.group = group;
        this.world = group.world();
        this.errorFactor = group.isOnDisk() ? world.oneOf(List.of(0, 1, 1, 2)) : 0;
        for (CrashPoint point : CrashPoint.values()) {
            if (group.isOnDisk() && world.percent(35)) {
                points.add(point);
            }
        }
    }

    void turn(boolean on) {
        isOn = on;
    }

    /** Turns the traps on, with some more to come however many have sprung. */
    void setAgain() {
        left = MOST_IN_A_RUN / 4;
        isOn = true;
    }

    /** The member's process may die here. */
    void pass(Replica replica, CrashPoint point) {
        pass(replica, point, files -> files);
    }

    /** The same; {@code leaves} makes the files that the crash leaves out of those that are there now. */
    void pass(Replica replica, CrashPoint point, UnaryOperator<FileImage> leaves) {
        if (!points.contains(point) || !springs(point.percent())) {
            return;
        }
        world.tell(replica.id(), () -> "meets a " + point);
        group.count(point);
        Path dataDir = replica.host().dataDir();
        FileImage files = leaves.apply(FileImage.of(dataDir));
        replica.die();
        // The runtime finishes the task that has called, and what it does to real files then must not count.
        world.after(0, () -> files.putInto(dataDir));
    }

    /** Throws an I/O error by this chance. */
    void mayFail(Replica replica, StoreReached where, int percent) throws Failure {
        if (springs(percent * errorFactor)) {
            world.tell(replica.id(), () -> "meets an " + where);
            group.count(where);
            throw new Failure(where);
        }
    }

    private boolean springs(int percent) {
        boolean springs = isOn && left > 0 && world.percent(percent);
        left -= springs ? 1 : 0;
        return springs;
    }

    /** Whether the error, or one of its causes, was ordered here. */
    static boolean isOrdered(@Nullable Throwable error) {
        return error != null && (error instanceof Failure || isOrdered(error.getCause()));
    }
}
