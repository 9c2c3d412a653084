package io.reactorraft.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.RaftException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BulkLoadTest {
    private final BulkLoad load = new BulkLoad(2, Duration.ZERO);
    private final RaftException lost = new RaftException.OutcomeUnknown("leadership was lost");

    @Test
    void failedWritesAreRetriedAndReported() throws InterruptedException {
        Set<Long> failed = ConcurrentHashMap.newKeySet();
        List<Long> written = new CopyOnWriteArrayList<>();

        ResultLine result = load.run(
                5,
                number -> number % 2 == 0 && failed.add(number)
                        ? CompletableFuture.failedFuture(lost)
                        : CompletableFuture.completedFuture(written.add(number)));

        assertThat(written).containsExactlyInAnyOrder(0L, 1L, 2L, 3L, 4L);
        assertThat(result.number("errors")).isEqualTo(3);
        assertThat(result.text("firstError")).contains("OutcomeUnknown");
    }

    @Test
    void aWriteThatKeepsFailingEndsTheRun() {
        AtomicInteger attempts = new AtomicInteger();

        assertThatThrownBy(() -> load.run(1, number -> {
                    attempts.incrementAndGet();
                    return CompletableFuture.failedFuture(lost);
                }))
                .isInstanceOf(BenchmarkException.class)
                .hasCause(lost);

        assertThat(attempts).hasValue(1 + BulkLoad.MAX_RETRIES);
    }
}
