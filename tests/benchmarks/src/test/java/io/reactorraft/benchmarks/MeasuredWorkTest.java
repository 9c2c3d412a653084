package io.reactorraft.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Committed;
import io.reactorraft.benchmarks.compare.CountingMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

/** What is measured does its work: the state machine, and the message and the log of JMH. */
@Tag("slow")
class MeasuredWorkTest {

    @Test
    void theStateMachineCountsAndItsSnapshotRemembers() {
        CountingMachine machine = new CountingMachine();
        assertThat(machine.apply(command(1))).isEqualTo(1);
        assertThat(machine.apply(command(2))).isEqualTo(2);
        List<ByteBuffer> snapshot = new ArrayList<>();
        StepVerifier.create(machine.snapshot().doOnNext(snapshot::add))
                .expectNextCount(1)
                .expectComplete()
                .verify(Duration.ofMinutes(2));
        machine.apply(command(3));

        CountingMachine other = new CountingMachine();
        StepVerifier.create(other.restore(Flux.fromIterable(snapshot)))
                .expectComplete()
                .verify(Duration.ofMinutes(2));
        assertThat(other.count()).isEqualTo(2);
        assertThat(other.apply(command(4))).isEqualTo(3);
        assertThat(machine.count()).isEqualTo(3);
    }

    @Test
    void theBenchmarkedMessageComesOutAsItWentIn() throws IOException {
        AppendMessageBenchmark benchmark = new AppendMessageBenchmark();
        benchmark.entries = 64;
        benchmark.bytes = 256;
        benchmark.message();
        assertThat(benchmark.decodeCopying().getEntriesCount()).isEqualTo(64);
        assertThat(benchmark.decodeAliasing()).isEqualTo(benchmark.decodeCopying());
        assertThat(benchmark.encodeToArray()).hasSizeGreaterThan(64 * 256);
        byte[] direct = new byte[benchmark.encodeToArray().length];
        benchmark.encodeToDirectBuffer().flip().get(direct);
        assertThat(direct).isEqualTo(benchmark.encodeToArray());
        assertThat(benchmark.envelope().getBody().size()).isEqualTo(256);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ours", "channel"})
    void theBenchmarkedLogTakesEntriesAndLeavesNothingBehind(String log) throws IOException {
        LogAppendBenchmark benchmark = new LogAppendBenchmark();
        benchmark.log = log;
        benchmark.entries = 16;
        benchmark.bytes = 256;
        assertThatThrownBy(benchmark::append).hasMessageContaining("the log is not open");
        benchmark.open();
        try {
            benchmark.prepare();
            assertThat(benchmark.append()).isEqualTo(16);
        } finally {
            benchmark.close();
        }
    }

    private static Committed<byte[]> command(int index) {
        return new Committed<>(1, index, Instant.EPOCH, 1, new byte[] {(byte) index});
    }
}
