package io.reactorraft.coordination.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.reactorraft.coordination.ModelGroup.Program;
import io.reactorraft.coordination.internal.job.JobApplication.Flaw;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.proto.StoredJob;
import io.reactorraft.harness.Campaigns;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * No firing begins twice, and none vanishes: see {@link JobSeed}. Calls end with their leadership, and a planned
 * handover waits for them: see {@link LeaderCallsSeed}.
 */
class JobSimulationTest {
    /** Seeds after which a fault must have been noticed. */
    private static final int ENOUGH = 300;

    @Test
    @Tag("slow")
    void jobsKeepTheirPromises() {
        LongStream.rangeClosed(1, 60).forEach(JobSimulationTest::runSeed);
    }

    /** {@code jobs.first} and {@code jobs.seeds} choose the seeds. The first tenth also runs the calls. */
    @Test
    @Tag("campaign")
    void jobsKeepTheirPromisesOverManySeeds() {
        long first = Long.getLong("jobs.first", 1_000);
        long seeds = Long.getLong("jobs.seeds", Campaigns.share(2_000, 1));
        run(first, first + seeds - 1, CoordinationState::apply);
        LongStream.rangeClosed(first, first + seeds / 10).forEach(JobSimulationTest::runCalls);
    }

    @Test
    @Tag("slow")
    void aSeedGivesTheSameRunEachTime() {
        assertThat(fingerprint()).isEqualTo(fingerprint());
    }

    private static int fingerprint() {
        AtomicInteger hash = new AtomicInteger();
        run(1, 10, (state, entry) -> {
            hash.set(Objects.hash(hash.get(), entry.time(), entry.command()));
            return state.apply(entry);
        });
        return hash.get();
    }

    @Test
    @Tag("slow")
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

    /** Seeds with planned restarts alone, and a job of every two seconds. */
    @ParameterizedTest
    @Tag("slow")
    @CsvSource({
        "CLAIMS_BEFORE_IT_HAS_THE_THREAD, whose method was never called",
        "RUNS_BEFORE_IT_IS_READY, is not ready",
        "STANDS_BEFORE_IT_IS_READY, is overdue",
        "STANDS_FOR_A_JOB_THAT_IT_LACKS, is overdue"
    })
    void anInstanceThatClaimsOrCampaignsTooSoonIsNoticed(Flaw flaw, String violation) {
        boolean isNoticed = IntStream.rangeClosed(1, ENOUGH)
                .mapToObj(i -> String.valueOf(catchThrowable(() -> run(10L * i, CoordinationState::apply, flaw))))
                .anyMatch(failure -> failure.contains(violation));

        assertThat(isNoticed).as(violation).isTrue();
    }

    /** Runs one seed of both worlds. The runner of seeded bugs calls this method by its name. */
    static void runSeed(long seed) {
        run(seed, CoordinationState::apply, Flaw.NONE);
        runCalls(seed);
    }

    private static void runCalls(long seed) {
        naming(seed, () -> new LeaderCallsSeed(seed).run());
    }

    private static void run(long from, long to, Program program) {
        for (long seed = from; seed <= to; seed++) {
            run(seed, program, Flaw.NONE);
        }
    }

    private static void run(long seed, Program program, Flaw flaw) {
        naming(seed, () -> new JobSeed(seed, program, flaw).run());
    }

    private static void naming(long seed, Runnable world) {
        try {
            world.run();
        } catch (AssertionError violation) {
            throw new AssertionError("seed " + seed + ": " + violation.getMessage(), violation);
        }
    }
}
