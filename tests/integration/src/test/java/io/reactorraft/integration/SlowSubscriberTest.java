package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.harness.Campaigns;
import io.reactorraft.stream.GapException;
import io.reactorraft.stream.Position;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import io.reactorraft.wal.WalConfig;
import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

/** What subscribers without demand cost a node with default settings and a real log. */
@Tag("campaign")
class SlowSubscriberTest {
    private static final Logger LOG = LoggerFactory.getLogger(SlowSubscriberTest.class);
    private static final long MIB = 1 << 20;
    private static final long HELD_BYTES = 256 * MIB;
    private static final long SEGMENT_BYTES = WalConfig.defaults().segmentBytes();

    /** Small enough that the entries which every log keeps, by their number, take less than a round. */
    private static final int COMMAND_BYTES = 8 << 10;

    /** A snapshot follows each round. Those that come by themselves pause by the clock, so their distance depends on the machine. */
    private static final int ROUND_COMMANDS = 7_680;

    private static final long ROUND_BYTES = (long) ROUND_COMMANDS * COMMAND_BYTES;
    private static final int HELD_ROUNDS = (int) (HELD_BYTES / ROUND_BYTES);

    @TempDir
    Path directory;

    private long mostDisk;
    private long mostHeap;

    @Test
    void aSubscriberWithoutDemandHoldsTheLogUpToALimitAndNoHeap() {
        RaftNode<byte[], Long> node = RaftNode.builder("n1", new Counter())
                .dataDir(directory)
                .members("n1=127.0.0.1:" + FreePorts.find(1).get(0))
                .build();
        try {
            node.start().then(node.ready()).block(SOON);
            Position begin = requireNonNull(node.readAt(() -> 0).block(SOON)).position();
            long heapBefore = heapBytes();
            int rounds = Campaigns.share(18, HELD_ROUNDS + 3); // in full, more than 1 GiB

            StepVerifier.create(node.committed(begin), 0)
                    .then(() -> holdsForOneThatComesBack(node, begin))
                    .then(() -> write(node, rounds - HELD_ROUNDS))
                    .thenRequest(1)
                    .expectErrorSatisfies(SlowSubscriberTest::isCompacted)
                    .verify(SOON.multipliedBy(rounds));

            LOG.info(
                    "{} MiB of writes took at most {} MiB of disk and {} MiB more heap; the log ends with {} MiB",
                    rounds * ROUND_BYTES / MIB,
                    mostDisk / MIB,
                    (mostHeap - heapBefore) / MIB,
                    logBytes() / MIB);
            // The log is cut in segments, and has some that are prepared.
            assertThat(mostDisk).isBetween(HELD_BYTES, HELD_BYTES + ROUND_BYTES + 3 * SEGMENT_BYTES);
            assertThat(mostHeap - heapBefore).isLessThan(32 * MIB);
        } finally {
            node.stop().block(SOON);
        }
    }

    /** Without the open stream, the third snapshot would have replaced the first commands. */
    private void holdsForOneThatComesBack(RaftNode<byte[], Long> node, Position begin) {
        write(node, HELD_ROUNDS);
        long count = (long) HELD_ROUNDS * ROUND_COMMANDS;
        StepVerifier.create(node.committed(begin).take(count))
                .expectNextCount(count)
                .expectComplete()
                .verify(SOON);
    }

    private void write(RaftNode<byte[], Long> node, int rounds) {
        for (int round = 0; round < rounds; round++) {
            Flux.range(0, ROUND_COMMANDS)
                    .flatMap(each -> node.propose(new byte[COMMAND_BYTES]).retryWhen(RealNodes.patiently()), 256)
                    .blockLast(SOON);
            mostDisk = Math.max(mostDisk, logBytes());
            mostHeap = Math.max(mostHeap, heapBytes());
            node.snapshot().retryWhen(RealNodes.patiently()).block(SOON);
        }
    }

    private static void isCompacted(Throwable error) {
        assertThat(error)
                .isInstanceOfSatisfying(
                        GapException.class, gap -> assertThat(gap.kind()).isEqualTo(GapException.Kind.COMPACTED));
    }

    private long logBytes() {
        return bytes(directory.toFile());
    }

    /** A segment's file has a hole after its block. */
    private static long bytes(File file) {
        File[] below = file.listFiles();
        return below == null
                ? Math.min(file.length(), SEGMENT_BYTES)
                : Arrays.stream(below).mapToLong(SlowSubscriberTest::bytes).sum();
    }

    private static long heapBytes() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
