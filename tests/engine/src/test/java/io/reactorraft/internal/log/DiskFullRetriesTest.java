package io.reactorraft.internal.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.MemoryLog;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.SnapshotMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import reactor.core.scheduler.Schedulers;

class DiskFullRetriesTest {

    @Test
    void theLogBeforeRefusedEntriesIsDurableOnlyOnceTheirSnapshotIsWritten() {
        SnapshotMetadata snapshot =
                SnapshotMetadata.newBuilder().setIndex(9).setTerm(1).build();
        Entry next = Entry.newBuilder().setIndex(10).setTerm(1).build();
        List<String> reports = new ArrayList<>();
        BiConsumer<Long, Long> core = (write, index) -> reports.add("write " + write + " up to " + index);
        DiskFullRetries refused = new DiskFullRetries("default", new MemoryLog(Schedulers.immediate(), "n1"));
        refused.add(1, new LogPiece(snapshot, HardState.getDefaultInstance(), List.of(next), List.of()).completing(7));
        refused.gather(List.of());
        refused.reportDurablePart(core);
        assertThat(reports).isEmpty();

        LogPiece afterSnapshot = refused.take().get(1);
        refused.add(3, afterSnapshot);
        refused.gather(List.of());
        refused.reportDurablePart(core);

        assertThat(reports).containsExactly("write 7 up to 9");
    }

    @Test
    void eachPartCommitsWhatItHolds() {
        ByteString large = ByteString.copyFrom(new byte[DiskFullRetries.MAX_PIECE_BYTES]);
        List<Entry> entries = LongStream.rangeClosed(1, 4)
                .mapToObj(index -> Entry.newBuilder()
                        .setIndex(index)
                        .setTerm(1)
                        .setData(large)
                        .build())
                .toList();
        HardState state = HardState.newBuilder().setTerm(1).setCommit(3).build();
        DiskFullRetries refused = new DiskFullRetries("default", new MemoryLog(Schedulers.immediate(), "n1"));
        refused.add(1, new LogPiece(null, state, entries, List.of()));
        refused.gather(List.of());

        assertThat(refused.take())
                .extracting(part -> part.hardState().getCommit())
                .containsExactly(1L, 2L, 3L, 3L);
    }
}
