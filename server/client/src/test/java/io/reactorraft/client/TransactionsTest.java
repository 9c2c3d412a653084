package io.reactorraft.client;

import static io.reactorraft.client.ScriptedCluster.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.Transaction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TransactionsTest {
    private final ScriptedCluster cluster = new ScriptedCluster();
    private final Keys<String> keys = cluster.client("s1:1").keys(Codec.utf8());

    @Test
    void aTransactionThatWouldCostTheConnectionIsNotSent() {
        Transaction<String> escaped = keys.transaction();
        IntStream.range(0, 400).forEach(i -> escaped.delete(i + "\1".repeat(1_000)));

        assertThat(failure(escaped.commit().toFuture()))
                .isInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("bytes in JSON");
        assertThat(cluster.sent("kv.transaction")).isEmpty();
    }
}
