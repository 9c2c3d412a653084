package io.reactorraft.internal.catchup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LogPointsTest {
    private static final int ENTRIES = 1_000_000;
    private static final long ENTRY_BYTES = 1_000;

    @Test
    void fewPointsAnswerForALongLogWithinAQuarter() {
        LogPoints points = new LogPoints();
        for (int index = 1; index <= ENTRIES; index++) {
            points.applied(index, index * ENTRY_BYTES);
        }

        assertThat(points.size()).isLessThan(256);
        for (long missed = 0; missed <= ENTRIES; missed = missed * 9 / 8 + 1) {
            long bytes = missed * ENTRY_BYTES;
            assertThat(points.bytesAfter(ENTRIES - missed)).isBetween(bytes, bytes + bytes / 4);
        }
    }
}
