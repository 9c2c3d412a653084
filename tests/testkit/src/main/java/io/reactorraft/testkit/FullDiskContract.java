package io.reactorraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.reactorraft.core.LogView;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.HardState;
import io.reactorraft.spi.DiskFullException;
import io.reactorraft.spi.LogStore;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Extends {@link LogStoreContract} with tests for a {@link LogStore} that detects a full disk. Extend this class, and
 * implement the methods that fill the disk and free space again.
 */
public abstract class FullDiskContract extends LogStoreContract {

    /**
     * Fills the disk until the store rejects entries.
     *
     * @return the index of the last accepted entry of {@link #GROUP}. The entries must start at 1 and have term 1
     */
    protected abstract long fill(LogStore store) throws Exception;

    /** Frees disk space, and returns once the store has detected the space and started to use it. */
    protected abstract void makeRoom(LogStore store) throws Exception;

    @Test
    void theLargestEntryIsTakenAndALargerOneIsRefused() {
        LogStore store = open();
        int limit = (int) Math.min(store.maxEntryBytes(), Integer.MAX_VALUE);
        assumeTrue(limit <= 64 << 20, "this store has no limit that a test can reach");
        int data = 2 * limit - entryWith(limit).getSerializedSize();

        assertThatThrownBy(() -> append(store, List.of(entryWith(data + 1))))
                .isInstanceOf(IllegalArgumentException.class);
        append(store, List.of(entryWith(data)));

        assertLog(reopen(), List.of(entryWith(data)));
    }

    private static Entry entryWith(int dataBytes) {
        return entry(1, 1).toBuilder()
                .setData(ByteString.copyFrom(new byte[dataBytes]))
                .build();
    }

    @Test
    void aFullDiskRefusesEntriesAndNothingOfTheirAppendIsWritten() throws Exception {
        LogStore store = open();
        long last = fill(store);

        assertThat(store.isFull()).isTrue();
        assertThatThrownBy(() -> store.append(GROUP, hardState(9, "n9", 0), entries(last + 1, last + 1, 1))
                        .block(SOON))
                .isInstanceOf(DiskFullException.class)
                .hasMessageContaining("make room");

        assertThat(store.view(GROUP).lastIndex()).isEqualTo(last);
        assertThat(store.hardState(GROUP)).isEqualTo(HardState.getDefaultInstance());
    }

    @Test
    void aFullDiskTakesVotesChangesOfTheConfigurationAndMarks() throws Exception {
        LogStore store = open();
        long last = fill(store);
        Entry change = entry(last + 1, 2).toBuilder()
                .setType(EntryType.ENTRY_CONF_CHANGE_V2)
                .build();

        store.append(GROUP, hardState(2, "n2", 0), List.of()).block(SOON);
        append(store, List.of(change));
        store.mark(GROUP, snapshot(last + 1, 2)).block(SOON);
        makeRoom(store);

        LogStore again = reopen();
        assertThat(again.hardState(GROUP)).isEqualTo(hardState(2, "n2", 0));
        assertThat(again.view(GROUP).lastIndex()).isEqualTo(last + 1);
        assertThat(again.snapshotMark(GROUP)).isEqualTo(snapshot(last + 1, 2));
    }

    @Test
    void itGoesOnByItselfOnceThereIsRoom() throws Exception {
        LogStore store = open();
        long last = fill(store);

        makeRoom(store);

        append(store, entries(last + 1, last + 3, 1));
        assertThat(store.isFull()).isFalse();
        assertThat(read(reopen(), last + 1, last + 4, 0)).isEqualTo(entries(last + 1, last + 3, 1));
    }

    @Test
    void truncationAndCompactionOfOneLogAreFoundAgain() {
        LogStore store = open();
        append(store, entries(1, 40, 1));
        append(store, entries(21, 60, 2));
        store.mark(GROUP, snapshot(30, 2)).block(SOON);
        store.compact(GROUP, 30).block(SOON);
        append(store, entries(51, 70, 3));
        store.mark(GROUP, snapshot(55, 3)).block(SOON);
        store.compact(GROUP, 55).block(SOON);
        long first = store.view(GROUP).firstIndex();

        LogStore again = reopen();
        assertThat(again.view(GROUP).firstIndex()).isEqualTo(first).isLessThanOrEqualTo(56);
        assertThat(again.view(GROUP).lastIndex()).isEqualTo(70);
        assertThat(again.view(GROUP).term(50)).isIn(2L, LogView.UNKNOWN_TERM);
        assertThat(read(again, 56, 71, 0)).isEqualTo(entries(56, 70, 3));
    }
}
