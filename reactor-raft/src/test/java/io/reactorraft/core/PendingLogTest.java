package io.reactorraft.core;

import static io.reactorraft.core.Messages.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.Entry;
import java.util.List;
import org.junit.jupiter.api.Test;

class PendingLogTest {

    /** Entries 5, 6 and 7 of term 1 are in a write, after a durable log that ends at 4. */
    private static PendingLog threeInAWrite() {
        PendingLog tail = new PendingLog(4);
        tail.put(entries(5, 1, 1, 1));
        tail.markHandedOut();
        return tail;
    }

    @Test
    void entriesThatReplaceOthersNeedAWriteOfTheirOwn() {
        for (long first = 3; first <= 8; first++) {
            PendingLog tail = threeInAWrite();
            assertThat(tail.hasFresh()).isFalse();
            tail.put(entries(first, 2, 2));
            assertThat(tail.fresh()).isEqualTo(entries(first, 2, 2));
            assertThat(tail.lastIndex()).isEqualTo(first + 1);
            assertThat(tail.base()).isEqualTo(Math.min(4, first - 1));
        }
    }

    @Test
    void entriesStayUntilTheDiskHasThem() {
        PendingLog tail = threeInAWrite();
        tail.dropUpTo(6);
        tail.dropUpTo(5);
        assertThat(tail.base()).isEqualTo(6);
        assertThat(tail.get(7)).isEqualTo(Messages.entry(7, 1));
    }

    @Test
    void aSnapshotReplacesAllEntries() {
        PendingLog tail = threeInAWrite();
        tail.put(MemoryLog.snapshotAt(20, 3, ConfState.getDefaultInstance()));
        assertThat(tail.lastIndex()).isEqualTo(20);
        assertThat(tail.fresh()).isEmpty();
        tail.put(entries(21, 3));
        assertThat(tail.fresh()).isEqualTo(entries(21, 3));
    }

    @Test
    void theEntriesOfAWriteNeverChange() {
        PendingLog tail = new PendingLog(4);
        tail.put(entries(5, 1, 1));
        List<Entry> handedOut = tail.fresh();
        tail.put(entries(6, 2));
        assertThat(handedOut).isEqualTo(entries(5, 1, 1));
    }

    @Test
    void aGapIsABrokenInvariant() {
        assertThatThrownBy(() -> threeInAWrite().put(entries(9, 1)))
                .isInstanceOf(BrokenInvariantException.class)
                .hasMessage("an entry at index 9 would leave a gap after the last index 7");
    }
}
