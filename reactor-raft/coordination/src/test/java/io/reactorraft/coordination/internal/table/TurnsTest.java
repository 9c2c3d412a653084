package io.reactorraft.coordination.internal.table;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.state.RowUpdate;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.proto.TableBatch;
import io.reactorraft.coordination.proto.TableResult;
import io.reactorraft.coordination.proto.TableTransaction;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Instances write a hot row in the order in which they have lost on it. */
class TurnsTest {

    private final Turns turns = new Turns();

    private static TableTransaction writing(String... keys) {
        TableTransaction.Builder transaction = TableTransaction.newBuilder();
        for (String key : keys) {
            transaction.addReadsBuilder().setKey(ByteString.copyFromUtf8(key));
            transaction.addWritesBuilder().setKey(ByteString.copyFromUtf8(key));
        }
        return transaction.build();
    }

    private void applied(String proposer, String key, boolean hasWon) {
        turns.applied(
                new RowUpdate(
                        new RowSnapshot(SortedTree.empty(), 1, 1),
                        List.of(),
                        TableBatch.newBuilder()
                                .setProposer(proposer)
                                .addTransactions(writing(key))
                                .build(),
                        TableResult.newBuilder()
                                .addVerdicts(hasWon ? TableResult.Verdict.COMMITTED : TableResult.Verdict.CONFLICT)
                                .build(),
                        hasWon ? List.of() : writing(key).getReadsList()),
                100);
    }

    private List<String> mayWrite(String... keys) {
        return Stream.of("a", "b", "c")
                .filter(proposer -> !turns.mustWait(proposer, writing(keys)))
                .toList();
    }

    @Test
    void losersGoFirstInTheirOrder() {
        applied("c", "hot", false);
        applied("b", "hot", false);
        applied("c", "cold", true);
        assertThat(mayWrite("hot")).containsExactly("c");
        assertThat(mayWrite("cold")).hasSize(3);
        applied("c", "hot", true);
        assertThat(mayWrite("hot")).containsExactly("b");
        turns.expire(100);
        assertThat(mayWrite("hot")).hasSize(3);
    }

    @Test
    void twoLosersNeverWaitForEachOther() {
        applied("a", "x", false);
        applied("b", "y", false);
        assertThat(mayWrite("x", "y")).containsExactly("a");
    }

    @Test
    void claimsAreBounded() {
        IntStream.rangeClosed(1, Turns.MAX_CLAIMS + 1).forEach(i -> applied("a", "key " + i, false));
        assertThat(mayWrite("key " + Turns.MAX_CLAIMS)).containsExactly("a");
        assertThat(mayWrite("key " + (Turns.MAX_CLAIMS + 1))).hasSize(3);
    }
}
