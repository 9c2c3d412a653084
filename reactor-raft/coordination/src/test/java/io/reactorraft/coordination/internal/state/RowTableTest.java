package io.reactorraft.coordination.internal.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.reactorraft.Committed;
import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.RowRead;
import io.reactorraft.coordination.proto.RowWrite;
import io.reactorraft.coordination.proto.SnapshotPart;
import io.reactorraft.coordination.proto.TableBatch;
import io.reactorraft.coordination.proto.TableCommand;
import io.reactorraft.coordination.proto.TableResult.Verdict;
import io.reactorraft.coordination.proto.TableTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

/** The rows in the replicated state: their snapshots, and their epochs. */
class RowTableTest {

    private final CoordinationState state = new CoordinationState();
    private long index;

    private static TableTransaction.Builder put(String key, long readRevision) {
        ByteString bytes = ByteString.copyFromUtf8(key);
        return TableTransaction.newBuilder()
                .addReads(RowRead.newBuilder().setKey(bytes).setRevision(readRevision))
                .addWrites(RowWrite.newBuilder().setKey(bytes).setValue(ByteString.copyFrom(new byte[40_000])));
    }

    private List<Verdict> apply(long epoch, TableTransaction.Builder... transactions) {
        TableBatch.Builder batch = TableBatch.newBuilder().setEpoch(epoch).setQuotaBytes(1 << 20);
        Stream.of(transactions).forEach(batch::addTransactions);
        Command command = Command.newBuilder()
                .setTables(TableCommand.newBuilder().setBatch(batch))
                .build();
        return state.apply(new Committed<>(1, ++index, Instant.ofEpochSecond(index), Rules.SIXTH_VERSION, command))
                .getTables()
                .getVerdictsList();
    }

    private long begin() {
        apply(0);
        return state.rows().snapshot().epoch();
    }

    @Test
    void aTransactionFailsOnlyWithThoseWhoseWritesItSaw() {
        assertThat(apply(
                        begin(),
                        put("a", 9),
                        put("b", 0).addAfter(0),
                        put("c", 0),
                        put("d", 0).addAfter(2)))
                .containsExactly(Verdict.CONFLICT, Verdict.CONFLICT, Verdict.COMMITTED, Verdict.COMMITTED);
    }

    @Test
    void aRevisionOfAnEarlierGroupProvesNothing() {
        long epoch = begin();
        apply(epoch, put("a", 0));
        state.begunAnew(Rules.SIXTH_VERSION);
        assertThat(apply(epoch, put("a", 1))).containsExactly(Verdict.CONFLICT);
        assertThat(apply(0, put("a", 1))).containsExactly(Verdict.CONFLICT);
        assertThat(apply(state.rows().snapshot().epoch(), put("a", 1))).containsExactly(Verdict.COMMITTED);
    }

    private static int formatOf(Flux<ByteBuffer> snapshot) throws IOException {
        return SnapshotPart.parseFrom(snapshot.next().blockOptional().orElseThrow())
                .getHeader()
                .getFormat();
    }

    @Test
    void aSnapshotHasTheRowsOfItsMoment() throws IOException {
        long epoch = begin();
        TableTransaction.Builder expiring = put("d", 0);
        expiring.getWritesBuilder(0).setTtlMillis(5_000);
        apply(epoch, put("a", 0), put("b", 0), put("c", 0), expiring);
        long hash = state.hash();
        Flux<ByteBuffer> snapshot = state.snapshot();
        apply(epoch, put("e", 0));
        assertThat(state.hash()).isNotEqualTo(hash);
        List<ByteBuffer> buffers = snapshot.collectList().blockOptional().orElseThrow();

        StepVerifier.create(state.restore(Flux.fromIterable(buffers).map(ByteBuffer::duplicate)))
                .verifyComplete();
        assertThat(state.hash()).isEqualTo(hash);
        assertThat(state.rows().keys().firstDeadlineMillis()).isEqualTo(7_000);
        assertThat(formatOf(state.snapshot())).isEqualTo(3);
        StepVerifier.create(state.restore(Flux.fromIterable(buffers).skipLast(1)))
                .verifyErrorMessage("the snapshot of the coordination is damaged: it should have 4 rows, and has 2");
    }

    @Test
    void aSnapshotThatCannotFitIntoTheHeapIsRefusedWithItsCause() {
        StateReader.requireHeapFor(64 << 20, 128 << 20);
        assertThatThrownBy(() -> StateReader.requireHeapFor(96 << 20, 128 << 20))
                .hasMessageContaining("heap of 128 MB cannot hold");
    }
}
