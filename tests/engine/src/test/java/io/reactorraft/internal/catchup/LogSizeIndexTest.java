package io.reactorraft.internal.catchup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LogSizeIndexTest {
    private static final int ENTRIES = 1_000_000;
    private static final long ENTRY_BYTES = 1_000;

    @Test
    void fewPointsAnswerForALongLogWithinAQuarter() {
        LogSizeIndex points = new LogSizeIndex();
        for (int index = 1; index <= ENTRIES; index++) {
            points.applied(index, bytesUpTo(index));
        }

        assertThat(points.size()).isLessThan(256);
        for (long missed = 0; missed <= ENTRIES; missed = missed * 9 / 8 + 1) {
            long bytes = bytesUpTo(ENTRIES) - bytesUpTo(ENTRIES - missed);
            assertThat(points.bytesAfter(ENTRIES - missed)).isBetween(bytes - bytes / 4, bytes + bytes / 4);
        }
    }

    /** Each thousandth entry is large. */
    private static long bytesUpTo(long index) {
        return index * ENTRY_BYTES + index / 1_000 * 1_000_000;
    }
}
