package io.reactorraft.rsocket.internal.standings;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SweepPauseTest {
    private static final int MANY = SweepPause.FEW_GROUPS + 1_000;

    private final SweepPause pause = new SweepPause();

    @Test
    void thePauseDoublesUpToItsLimitWhileManyGroupsAskAndIsShortOnceFewDo() {
        List<Long> pauses = new ArrayList<>();
        for (int i = 0; i <= SweepPause.MAX_DOUBLINGS + 1; i++) {
            pauses.add(pause.millis(MANY));
            pause.ended(MANY);
        }
        assertThat(pauses).containsExactly(500L, 1_000L, 2_000L, 4_000L, 4_000L);

        pause.ended(SweepPause.FEW_ASKING << SweepPause.MAX_DOUBLINGS);

        assertThat(pause.millis(MANY)).isEqualTo(500);
    }

    @Test
    void aFewGroupsNeverPause() {
        pause.ended(MANY);

        assertThat(pause.millis(SweepPause.FEW_GROUPS)).isZero();
    }

    @Test
    void groupsThatComeOneAfterAnotherKeepTheShortPause() {
        pause.ended(1);
        pause.ended(SweepPause.FEW_ASKING);

        assertThat(pause.millis(MANY)).isEqualTo(500);
    }
}
