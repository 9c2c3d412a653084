package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class OutcomeTest {
    @Test
    void thePauseCountsFromTheMomentAndEarlierLossesDoNotCount() {
        List<Run> runs = List.of(run(1, 1_010), run(3, 3_010), run(9, 9_400), run(10, 10_010));
        assertThat(Outcome.of(runs, 2, 3_700)).isEqualTo(new Outcome(5_700, 5, 0));
    }

    @Test
    void aLaterStandstillCountsAsAPause() {
        List<Run> runs = List.of(run(1, 1_010), run(2, 2_010), run(6, 6_010));
        assertThat(Outcome.of(runs, 0, 900)).isEqualTo(new Outcome(3_000, 3, 0));
    }

    @Test
    void aRepeatedFiringHidesNoLostOne() {
        List<Run> runs = List.of(run(1, 1_010), run(1, 2_010), run(3, 3_010));
        assertThat(Outcome.of(runs, 1, 2_000)).isEqualTo(new Outcome(10, 1, 1));
    }

    private static Run run(int second, long began) {
        return new Run(second * Run.PERIOD_MILLIS, began, 0);
    }
}
