package io.reactorraft.internal.room;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.internal.room.Places.Ticket;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PlacesTest {
    private static final long LARGE = Places.SMALL_BYTES;
    private static final long SMALL = Places.SMALL_BYTES - 1;
    private static final long UNKNOWN = 0;

    private final Places places = new Places();

    @Test
    void twoLargeSnapshotsGoAtATimeInTheOrderInWhichTheyCame() {
        List<Ticket> line = queue(4, UNKNOWN);
        assertThat(admitted(line)).isEqualTo(line.subList(0, Places.MAX_LARGE));

        line.get(1).release();
        line.get(1).release();

        assertThat(admitted(line)).containsExactly(line.get(0), line.get(2));
    }

    @Test
    void eightSmallOnesGoAtATimeAndNoneOvertakesALargeOne() {
        List<Ticket> small = queue(Places.MAX_SMALL, SMALL);
        Ticket large = places.queue("n3", LARGE);
        Ticket late = places.queue("n3", SMALL);
        assertThat(admitted(small)).isEqualTo(small);

        small.subList(0, 3).forEach(Ticket::release);
        assertThat(admitted(List.of(large, late))).isEmpty();

        small.get(3).release();
        assertThat(admitted(List.of(large, late))).containsExactly(large);
    }

    @Test
    void aGroupThatNeedsTheMemberForAMajorityGoesFirst() {
        List<Ticket> line = queue(4, LARGE);
        admitted(line);
        line.get(3).setUrgent(true);

        line.get(0).release();

        assertThat(admitted(line)).containsExactly(line.get(1), line.get(3));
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
    void aReceiverKeepsItsNextPlaceForAnUrgentSnapshotThatItHasRefused() {
        Ticket first = places.take(LARGE, false, 10, 0);
        places.take(LARGE, false, 10, 0);
        assertThat(places.take(LARGE, true, 10, 0).hasPlace(0)).isFalse();

        first.release();

        assertThat(places.take(LARGE, false, 10, 9).hasPlace(9)).isFalse();
        assertThat(places.take(LARGE, false, 10, 10).hasPlace(10))
                .as("its sender has not come back")
                .isTrue();
    }

    private List<Ticket> queue(int count, long bytes) {
        return Stream.generate(() -> places.queue("n3", bytes)).limit(count).toList();
    }

    private static List<Ticket> admitted(List<Ticket> line) {
        return line.stream().filter(each -> each.hasPlace(0)).toList();
    }
}
