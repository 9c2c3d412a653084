package io.reactorraft.internal.room;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.internal.room.SnapshotSlots.Ticket;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SnapshotSlotsTest {
    private static final long LARGE = SnapshotSlots.SMALL_BYTES;
    private static final long SMALL = SnapshotSlots.SMALL_BYTES - 1;
    private static final long UNKNOWN = 0;

    private final SnapshotSlots places = new SnapshotSlots();

    @Test
    void twoLargeSnapshotsGoAtATimeInTheOrderInWhichTheyCame() {
        List<Ticket> line = queue(4, UNKNOWN);
        assertThat(admitted(line)).isEqualTo(line.subList(0, SnapshotSlots.MAX_LARGE));

        line.get(1).release();
        line.get(1).release();

        assertThat(admitted(line)).containsExactly(line.get(0), line.get(2));
    }

    @Test
    void eightSmallOnesGoBesideTheLargeOnes() {
        List<Ticket> large = queue(3, LARGE);
        List<Ticket> small = queue(SnapshotSlots.MAX_SMALL + 1, SMALL);

        assertThat(admitted(large)).hasSize(SnapshotSlots.MAX_LARGE);
        assertThat(admitted(small)).isEqualTo(small.subList(0, SnapshotSlots.MAX_SMALL));
    }

    @Test
    void aGroupThatNeedsTheMemberForAMajorityHasOneMorePlaceAndGoesFirst() {
        List<Ticket> line = queue(5, LARGE);
        admitted(line);

        line.subList(3, 5).forEach(each -> each.setUrgent(true));
        assertThat(admitted(line)).containsExactly(line.get(0), line.get(1), line.get(3));

        line.get(0).release();
        assertThat(admitted(line)).containsExactly(line.get(1), line.get(3), line.get(4));
    }

    @Test
    void aBusyPeerLeavesThePlacesToOthersAndItsSnapshotsKeepTheirOrder() {
        List<Ticket> toBusy = queue(3, LARGE);
        Ticket toOther = places.queue("n4", LARGE);
        admitted(toBusy);

        toBusy.subList(0, 2).forEach(refused -> refused.waitUntil(10));

        assertThat(admitted(toBusy)).isEmpty();
        assertThat(toOther.hasPlace(9)).isTrue();
        assertThat(toBusy.stream().filter(each -> each.hasPlace(10))).containsExactly(toBusy.get(0));
    }

    @Test
    void aReceiverHasOneMorePlaceForAnUrgentSnapshot() {
        places.take(LARGE, false);
        places.take(LARGE, false);

        assertThat(places.take(LARGE, false).hasPlace(0)).isFalse();
        assertThat(places.take(LARGE, true).hasPlace(0)).isTrue();
        assertThat(places.take(LARGE, true).hasPlace(0)).isFalse();
    }

    private List<Ticket> queue(int count, long bytes) {
        return Stream.generate(() -> places.queue("n3", bytes)).limit(count).toList();
    }

    private static List<Ticket> admitted(List<Ticket> line) {
        return line.stream().filter(each -> each.hasPlace(0)).toList();
    }
}
