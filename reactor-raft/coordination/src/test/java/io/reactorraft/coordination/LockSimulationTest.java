package io.reactorraft.coordination;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.coordination.ModelGroup.Program;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.PlantedFault;
import io.reactorraft.harness.Campaigns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Locks keep their promises whatever happens, over many seeds. */
class LockSimulationTest {
    /** By how much the speed of clocks may be wrong. */
    private static final double DRIFT = 0.1;

    /** Seeds after which a fault must have been noticed. */
    private static final int ENOUGH = 300;

    @Test
    void locksKeepTheirPromises() {
        run(1, 60, CoordinationState::apply, DRIFT);
    }

    /** {@code locks.first} and {@code locks.seeds} choose the seeds. */
    @Test
    @Tag("campaign")
    void locksKeepTheirPromisesOverManySeeds() {
        long first = Long.getLong("locks.first", 1_000);
        run(first, first + Long.getLong("locks.seeds", Campaigns.share(1_500, 1)) - 1, CoordinationState::apply, DRIFT);
    }

    @ParameterizedTest
    @EnumSource
    void aFaultOfTheStateIsNoticed(PlantedFault fault) {
        assertThatThrownBy(() -> run(1, ENOUGH, fault, DRIFT)).isInstanceOf(AssertionError.class);
    }

    @Test
    @Tag("slow")
    void clocksThatAreFurtherApartThanAllowedAreNoticed() {
        assertThatThrownBy(() -> run(1, ENOUGH, CoordinationState::apply, 0.4)).isInstanceOf(AssertionError.class);
    }

    private static void run(long from, long to, Program program, double drift) {
        for (long seed = from; seed <= to; seed++) {
            try {
                new LockRun(seed, program, drift).run();
            } catch (AssertionError violation) {
                throw new AssertionError("seed " + seed + ": " + violation.getMessage(), violation);
            }
        }
    }
}
