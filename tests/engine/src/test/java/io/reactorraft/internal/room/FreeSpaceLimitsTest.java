package io.reactorraft.internal.room;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.spi.SnapshotStore.Space;
import org.junit.jupiter.api.Test;

class FreeSpaceLimitsTest {
    private static final long GIB = 1L << 30;
    private static final long RESERVE = 128L << 20;

    private final FreeSpaceLimits room = new FreeSpaceLimits();

    @Test
    void theFloorIsATenthOfTheDiskAndTheReserveUnlessTheStoresAreSmall() {
        assertThat(room.floor(withFree(0))).isEqualTo(FreeSpaceLimits.MIN_FLOOR_BYTES + RESERVE);

        room.storeHas("a", 30 * GIB);
        room.storeHas("b", 30 * GIB);
        assertThat(room.floor(withFree(0))).isEqualTo(10 * GIB + RESERVE);

        room.storeHas("b", 0);
        assertThat(room.floor(withFree(0))).isEqualTo(30 * GIB / 4 + RESERVE);
    }

    @Test
    void aDiskBelowItsFloorGivesHalfOfItsRoomOnceInAWhile() {
        room.storeHas("a", 90 * GIB);
        long half = (4 * GIB + RESERVE) / 2;

        room.beginCatchUp(withFree(4 * GIB), 0);
        room.beginCatchUp(withFree(3 * GIB), 0);
        assertThat(room.neededToContinue(withFree(0))).isEqualTo(half);

        room.ranShort(withFree(half), 0);
        room.endCatchUp(withFree(half));
        room.endCatchUp(withFree(half));

        long later = FreeSpaceLimits.LIMIT_LASTS.toNanos();
        assertThat(room.neededToBegin(withFree(half), later - 1)).isGreaterThan(half);
        assertThat(room.neededToBegin(withFree(half), later)).isEqualTo(2 * RESERVE);
    }

    @Test
    void aDiskWellAboveItsFloorKeepsAllOfIt() {
        room.storeHas("a", 80 * GIB);

        room.beginCatchUp(withFree(16 * GIB), 0);

        assertThat(room.neededToContinue(withFree(0))).isEqualTo(10 * GIB + RESERVE);
    }

    private static Space withFree(long bytes) {
        return new Space("disk", bytes, 100 * GIB, RESERVE);
    }
}
