package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Applied;
import io.reactorraft.RaftException;
import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import io.reactorraft.wal.LogBudget;
import io.reactorraft.wal.WalConfig;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/** Groups on a shared log with default settings, real files and real ports: what they take of disk and heap, and their deletion. */
@Tag("slow")
class SharedLogBoundsTest {
    private static final Logger LOG = LoggerFactory.getLogger(SharedLogBoundsTest.class);
    private static final Duration LONG = Duration.ofMinutes(10);
    private static final WalConfig WAL = WalConfig.defaults();
    private static final int GROUPS = 100;
    private static final int COMMAND_BYTES = 64 << 10;
    private static final int ROUND_BYTES = 256 << 20;
    private static final long ALL_BYTES = 5L << 30;

    @TempDir
    Path directory;

    private final List<RaftHost> hosts = new ArrayList<>();

    @AfterEach
    void stop() {
        Flux.fromIterable(hosts).flatMap(RaftHost::stop).blockLast(LONG);
    }

    @Test
    @FullCampaign
    void oneBusyGroupOfAHundredAndAMemberThatIsDownStayWithinTheBudget() {
        String[] members = members(3);
        List<List<RaftNode<byte[], Long>>> nodes =
                IntStream.range(0, 3).mapToObj(i -> start(i, members)).toList();
        List<RaftNode<byte[], Long>> first = nodes.get(0);
        Flux.fromIterable(first).flatMap(node -> write(node, 100)).blockLast(LONG);
        hosts.get(2).stop().block(LONG);
        long heapBefore = heapBytes();
        long heap = 0;
        AtomicLong disk = new AtomicLong();
        Disposable watch = Flux.interval(Duration.ofMillis(50), Schedulers.boundedElastic())
                .subscribe(beat -> disk.accumulateAndGet(Math.max(logBytes(0), logBytes(1)), Math::max));

        try {
            for (long written = 0; written < ALL_BYTES; written += ROUND_BYTES) {
                Flux<Long> busy =
                        Flux.range(0, ROUND_BYTES / COMMAND_BYTES).flatMap(i -> write(first.get(0), COMMAND_BYTES), 64);
                Flux<Long> quiet = Flux.fromIterable(first).skip(1).flatMap(node -> write(node, COMMAND_BYTES));
                Flux.merge(busy, quiet).blockLast(LONG);
                heap = Math.max(heap, (heapBytes() - heapBefore) / 2);
            }
        } finally {
            watch.dispose();
        }

        LOG.info("each member took at most {} MiB of log, and {} MiB more heap", disk.get() >> 20, heap >> 20);
        LogBudget budget = LogBudget.of(WAL);
        assertThat(disk.get()).isBetween((long) WAL.segmentBytes(), budget.diskBytes());
        assertThat(heap).isLessThan(budget.cacheBytes() + budget.diskBytes() / 32);
    }

    @Test
    void aDeletedGroupStartsAgainOnlyAfterItsIdIsGivenFree() {
        RaftHost host = host(0, members(1));
        RaftNode<byte[], Long> old = host.group("tenant-7", new Counter()).build();
        old.start().then(write(old, 1)).then(old.stop()).block(LONG);
        host.delete("tenant-7").block(LONG);

        RaftNode<byte[], Long> refused = host.group("tenant-7", new Counter()).build();
        assertThatThrownBy(() -> refused.start().block(LONG))
                .hasCauseInstanceOf(StartRefusedException.class)
                .hasMessageContaining("tenant-7 was deleted");

        refused.stop().then(host.reuse("tenant-7")).block(LONG);
        RaftNode<byte[], Long> anew = host.group("tenant-7", new Counter()).build();
        assertThat(anew.start().then(write(anew, 1)).block(LONG)).isEqualTo(1);
    }

    private static String[] members(int count) {
        List<Integer> ports = FreePorts.find(count);
        return IntStream.range(0, count)
                .mapToObj(i -> "n" + i + "=127.0.0.1:" + ports.get(i))
                .toArray(String[]::new);
    }

    private RaftHost host(int member, String[] members) {
        RaftHost host = RaftHost.builder("n" + member)
                .dataDir(directory.resolve("n" + member))
                .members(members)
                .build();
        hosts.add(host);
        return host;
    }

    private List<RaftNode<byte[], Long>> start(int member, String[] members) {
        RaftHost host = host(member, members);
        List<RaftNode<byte[], Long>> nodes = IntStream.range(0, GROUPS)
                .mapToObj(group -> host.group("g" + group, new Counter()).build())
                .toList();
        Flux.fromIterable(nodes).flatMap(RaftNode::start).blockLast(LONG);
        return nodes;
    }

    /** A command whose outcome is unknown is sent again, too: only its bytes matter. */
    private static Mono<Long> write(RaftNode<byte[], Long> node, int bytes) {
        return Mono.defer(() -> node.propose(new byte[bytes]))
                .map(Applied::result)
                .retryWhen(Retry.fixedDelay(300, Duration.ofMillis(200)).filter(RaftException.class::isInstance));
    }

    /** Segments, prepared ones and those that are being deleted. Each file has a hole after its block. */
    private long logBytes(int member) {
        return bytes(directory.resolve("n" + member).resolve("wal").toFile());
    }

    private static long bytes(File file) {
        File[] below = file.listFiles();
        if (below != null) {
            return Arrays.stream(below).mapToLong(SharedLogBoundsTest::bytes).sum();
        }
        return Math.min(file.length(), WAL.segmentBytes());
    }

    private static long heapBytes() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
