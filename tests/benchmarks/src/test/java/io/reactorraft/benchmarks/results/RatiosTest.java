package io.reactorraft.benchmarks.results;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.benchmarks.load.ResultLine;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class RatiosTest {

    @Test
    void aMachineThatSlowsDownForBothDoesNotMoveTheRatio() {
        assertThat(Ratios.of(turns(200, 100, 20), turns(100, 50, 10), "rate")).isEqualTo("2.00 (2.00 to 2.00)");
    }

    @Test
    void theRangeLeavesOutTheLowestAndTheHighestFifth() {
        assertThat(Ratios.of(turns(90, 1, 3, 2, 0), turns(1, 1, 1, 1, 1), "rate"))
                .isEqualTo("2.00 (1.00 to 3.00)");
    }

    @Test
    void whatWasNotMeasuredHasNoRatio() {
        assertThat(Ratios.of(turns(1), turns(0), "rate")).isEqualTo("n/a");
        assertThat(Ratios.of(turns(1), turns(1), "other")).isEqualTo("n/a");
    }

    private static List<ResultLine> turns(int... rates) {
        return Arrays.stream(rates)
                .mapToObj(rate -> ResultLine.empty().with("rate", rate))
                .toList();
    }
}
