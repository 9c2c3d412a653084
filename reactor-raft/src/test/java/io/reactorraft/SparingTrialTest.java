package io.reactorraft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SparingTrialTest {
    private static final long PLAIN_NANOS = 1_000_000;

    private final SparingTrial trial = new SparingTrial();
    private final SplittableRandom random = new SplittableRandom(37);

    @Test
    void itSparesMostlyWhereThatIsFasterThoughEachCommitVariesMore() {
        assertThat(partSpared(200_000, 0.8, true)).isGreaterThan(0.9);
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.96, 1, 5})
    void elseItSparesForThreePercentOfTheTime(double slower) {
        double spared = partSpared(200_000, slower, false);

        assertThat(spared * slower).isBetween(0.025, 0.035);
    }

    @Test
    void itSoonGivesUpWhatPaysNoLonger() {
        partSpared(100_000, 0.5, false);

        partSpared(3_000, 2, false);

        assertThat(partSpared(8_000, 2, false)).isLessThan(0.05);
    }

    @Test
    void itBeginsAgainAfterALongTimeWithoutGain() {
        partSpared(100_000, 2, false);

        partSpared(2_500, 0.5, false);

        assertThat(partSpared(10_000, 0.5, false)).isGreaterThan(0.9);
    }

    /** {@code whileSparing}: what a commit then takes, as a multiple of a plain one. */
    private double partSpared(int commits, double whileSparing, boolean varies) {
        int spared = 0;
        for (int i = 0; i < commits; i++) {
            boolean spares = trial.spares();
            spared += spares ? 1 : 0;
            double chance = varies ? random.nextExponential() : 1;
            trial.committed(Math.round(PLAIN_NANOS * chance * (spares ? whileSparing : 1)));
        }
        return (double) spared / commits;
    }
}
