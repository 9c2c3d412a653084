package io.reactorraft.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class LogBackpressureTest {
    private static final long MOST = LogBackpressure.MAX_UNAPPLIED_BYTES;

    private long bound = Long.MAX_VALUE;
    private long nanos;
    private final LogBackpressure pace = new LogBackpressure(() -> bound, () -> nanos, Duration.ofNanos(10));

    @Test
    void entriesTakeRoomUntilTheyAreAppliedOrTheirTermIsOver() {
        pace.appended(1, 5, 100);
        pace.appended(1, 9, MOST - 100);

        assertThat(pace.room(1, 4, 0)).isZero();
        assertThat(pace.room(1, 5, 100)).isEqualTo(100);
        assertThat(pace.room(3, 5, 100)).isEqualTo(MOST);
    }

    @Test
    void proposalsWaitForEachSnapshotButNotForLong() {
        bound = 500;
        assertThat(pace.room(1, 1, 400)).isEqualTo(100);
        assertThat(pace.room(1, 2, 500)).isZero();
        nanos = 11;
        assertThat(pace.room(1, 2, 500)).isEqualTo(MOST);
        bound = 900;
        assertThat(pace.room(1, 3, 900)).isZero();
    }
}
