package io.reactorraft.simulation.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Applied;
import io.reactorraft.Committed;
import io.reactorraft.GroupBegan;
import io.reactorraft.GroupBegan.Origin;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Each check of the user's state can fail. The instance p1 has applied two commands in term 1. */
class WritesTest {
    private final SimulatedWorld world = new SimulatedWorld(1, null);
    private final Writes writes = new Writes(world);
    private final Line empty = writes.line(0);
    private final Line first = writes.applies("p1", empty, entry(1, 1, 1));
    private final Line second = writes.applies("p1", first, entry(1, 2, 2));

    @Test
    void aReplicaMayLagButNotDiffer() {
        assertThat(writes.applies("p2", empty, entry(1, 1, 1))).isSameAs(first);
        assertThat(violation()).isNull();

        writes.applies("p3", empty, entry(1, 2, 2));
        assertThat(violation()).contains("replicas differ");
    }

    @Test
    void aCommandIsAppliedOnceInAllGroups() {
        writes.applies("p2", empty, entry(9, 1, 2));

        assertThat(violation()).contains("command 2 a second time");
    }

    @Test
    void aRefusedCommandIsNeverApplied() {
        writes.refused("p1", 3, new IllegalStateException("no leader"));
        writes.applies("p1", second, entry(1, 3, 3));

        assertThat(violation()).contains("applies command 3 after");
    }

    @Test
    void aReadHasWhatItsGroupAcknowledgedBefore() {
        var early = writes.read("p2");
        writes.acknowledged("p1", "old", 2, new Applied<>(1, 2, (long) second.number()));
        early.accept("old", first);
        writes.read("p2").accept("new", empty);
        assertThat(violation()).isNull();

        writes.read("p2").accept("old", first);
        assertThat(violation()).contains("a write is lost");
    }

    @Test
    void aNewGroupLacksNothingOfASurvivor() {
        writes.began(group(Origin.SURVIVOR), first, Map.of("p1", second));

        assertThat(violation()).contains("begins with 1 commands", "p1 has 2 commands");
    }

    @Test
    void anEmptyGroupHasNothingOld() {
        writes.began(group(Origin.EMPTY), first, Map.of());

        assertThat(violation()).contains("is said to be empty");
    }

    private static GroupBegan group(Origin origin) {
        return new GroupBegan(Instant.EPOCH, 9, origin, "founder", true);
    }

    private static Committed<Long> entry(long term, long index, long command) {
        return new Committed<>(term, index, Instant.EPOCH, 1, command);
    }

    private @Nullable String violation() {
        return world.report(1).violation();
    }
}
