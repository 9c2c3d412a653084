package io.reactorraft.coordination;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.coordination.ModelGroup.Program;
import io.reactorraft.coordination.proto.StoredJob;
import io.reactorraft.harness.Campaigns;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No firing begins twice, and none vanishes, whatever happens: see {@link JobSeed}. */
class JobSimulationTest {
    /** Seeds after which a fault must have been noticed. */
    private static final int ENOUGH = 300;

    @Test
    void jobsKeepTheirPromises() {
        run(1, 20, CoordinationState::apply);
    }

    /** {@code jobs.first} and {@code jobs.seeds} choose the seeds. */
    @Test
    @Tag("campaign")
    void jobsKeepTheirPromisesOverManySeeds() {
        long first = Long.getLong("jobs.first", 1_000);
        long seeds = Long.getLong("jobs.seeds", Campaigns.share(2_000, 1));
        run(first, first + seeds - 1, CoordinationState::apply);
    }

    @Test
    void aGroupThatMakesUpForFiringsAfterARestoreIsNoticed() {
        Program faulty = (state, entry) -> {
            state.jobs().restore(0, false);
            return state.apply(entry);
        };
        assertThatThrownBy(() -> run(1, ENOUGH, faulty)).hasMessageContaining("begins twice");
    }

    @Test
    void aGroupThatDropsOverdueFiringsInSilenceIsNoticed() {
        Program faulty = (state, entry) -> {
            for (StoredJob job : List.copyOf(state.jobs().all().values())) {
                if (job.getId().equals("poll") && job.getNext() < entry.time().toEpochMilli() - 4_000) {
                    state.jobs()
                            .restore(job.toBuilder()
                                    .setRevision(job.getRevision() + 1)
                                    .setNext(job.getNext() + 2_000)
                                    .build());
                }
            }
            return state.apply(entry);
        };
        assertThatThrownBy(() -> run(1, ENOUGH, faulty)).hasMessageContaining("job 'poll'");
    }

    private static void run(long from, long to, Program program) {
        for (long seed = from; seed <= to; seed++) {
            try {
                new JobSeed(seed, program).run();
            } catch (AssertionError violation) {
                throw new AssertionError("seed " + seed + ": " + violation.getMessage(), violation);
            }
        }
    }
}
