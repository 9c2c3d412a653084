package io.reactorraft.coordination.internal.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.rows.KeyBytes;
import io.reactorraft.coordination.internal.rows.Keyspace;
import io.reactorraft.coordination.internal.rows.Span;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.Transactions;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.proto.RowRead;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What one run notes, without a group. */
class AttemptTest {

    private static final int ROWS = 2_000;
    private static final Span ALL = Keyspace.ROWS.all();

    private static byte[] key(int number) {
        return Keyspace.ROWS.key(KeyBytes.of(number));
    }

    private static Attempt attemptOn(int rows, long quotaBytes) {
        SortedTree tree = SortedTree.empty();
        for (int i = 0; i < rows; i++) {
            tree = tree.with(ByteString.copyFrom(key(i)), new Versioned(ByteString.EMPTY, i + 1));
        }
        return new Attempt(new Batch(new RowSnapshot(tree, 1, rows), quotaBytes, Instant.EPOCH, 0));
    }

    @Test
    void aLoopThatTakesTheFirstRowHasMembersVisitEachRowOnce() {
        Attempt attempt = attemptOn(ROWS, 0);
        for (int i = 0; i < ROWS; i++) {
            byte[] first = attempt.list(ALL, 1, false).getFirst().key().toByteArray();
            assertThat(first).isEqualTo(key(i));
            attempt.remove(first);
        }
        assertThat(attempt.build().getReadsList().stream()
                        .mapToInt(RowRead::getCount)
                        .sum())
                .isEqualTo(ROWS);
    }

    @Test
    void theWorkOfRangesGrowsWithTheWritesAndNotWithTheirSquare() {
        assertThat(bytesToAppend(ROWS)).isLessThan(20 * bytesToAppend(ROWS / 10));
    }

    private static long bytesToAppend(int rows) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        Attempt attempt = attemptOn(1, 0);
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 1; i <= rows; i++) {
            attempt.list(ALL, 1, true);
            attempt.put(key(i), ByteString.EMPTY);
        }
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    @Test
    void aChangeThatExceedsALimitLeavesNothing() {
        Attempt attempt = attemptOn(2, 0);
        ByteString half = ByteString.copyFrom(new byte[Transactions.MAX_BYTES / 2]);
        attempt.put(key(0), ByteString.copyFromUtf8("kept"));
        assertThat(attempt.count(ALL)).isEqualTo(2);
        assertThatThrownBy(() -> attempt.atomically(() -> {
                    attempt.remove(key(1));
                    attempt.put(key(0), half);
                    attempt.put(key(2), ByteString.EMPTY);
                    attempt.put(key(3), half);
                }))
                .isInstanceOf(RaftException.Rejected.class);
        assertThat(attempt.list(ALL, 5, false))
                .map(row -> row.value().value().toStringUtf8())
                .containsExactly("kept", "");
        attempt.put(key(3), half);
        assertThat(attempt.build().getWritesCount()).isEqualTo(2);
    }

    @Test
    void aShapeCountsAgainstNeitherTheLimitsNorTheQuota() {
        Attempt attempt = attemptOn(Attempt.MAX_KEYS, 0);
        attempt.put(Keyspace.SHAPES.key("new"), ByteString.copyFromUtf8("shape"));
        IntStream.range(0, Attempt.MAX_KEYS).forEach(i -> attempt.put(key(i), ByteString.EMPTY));
        attempt.useReserve(0);
        assertThat(attempt.build().getIgnoresQuota()).isTrue();

        Attempt growing = attemptOn(0, 0);
        growing.put(Keyspace.SHAPES.key("new"), ByteString.copyFromUtf8("shape"));
        growing.put(key(0), ByteString.EMPTY);
        growing.useReserve(0);
        assertThat(growing.build().getIgnoresQuota()).isFalse();
    }
}
