package io.reactorraft.integration;

import static io.reactorraft.integration.RealNodes.SOON;
import static io.reactorraft.integration.RealNodes.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.rsocket.RSocketTransport;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.Transport;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Each instance of a group with a discovery has a tmpfs of 32 MiB. */
@Tag("slow")
class SmallTemporaryDiskTest {
    private static final int LARGEST = (int) RaftConfig.defaults().maxProposalBytes();
    private static final Duration REQUEST_TIMEOUT = RaftConfig.defaults().requestTimeout();
    private static final int BURST_BYTES = 8 << 20;

    @TempDir
    private Path directory;

    private final Set<String> list = new CopyOnWriteArraySet<>();
    private final List<Tmpfs> disks = new CopyOnWriteArrayList<>();
    private final List<RaftNode<String, Integer>> nodes = new CopyOnWriteArrayList<>();
    private final AtomicLong peakBytes = new AtomicLong();
    private final AtomicLong snapshots = new AtomicLong();
    private final List<Transport> transports = new CopyOnWriteArrayList<>();

    @AfterEach
    void stopAll() throws Exception {
        Flux.fromIterable(nodes).flatMap(RaftNode::stop).blockLast(SOON);
        for (Tmpfs disk : disks) {
            disk.unmount();
        }
    }

    private Path mount(int mebibytes) throws Exception {
        Tmpfs disk = Tmpfs.mount(directory.resolve("tmp" + disks.size()), mebibytes);
        disks.add(disk);
        return disk.path();
    }

    private RaftNode<String, Integer> start(Path disk, RaftConfig config) {
        String address = "127.0.0.1:" + FreePorts.one();
        list.add(address);
        RaftNode<String, Integer> node = RaftNode.builder(() -> Mono.just(Set.copyOf(list)), new RealNodes.Table())
                .stateMayBeLost()
                .address(address)
                .settle(Duration.ofSeconds(1))
                .config(config)
                .transports(this::transport)
                .metrics((metric, group, peer, value) ->
                        snapshots.addAndGet(metric == Metric.SNAPSHOT_SAVE_DURATION ? 1 : 0))
                .dataDir(disk)
                .build();
        nodes.add(node);
        node.start().then(node.ready()).block(SOON);
        return node;
    }

    private Transport transport() {
        Transport made = new RSocketTransport();
        transports.add(made);
        return made;
    }

    private void startThree() throws Exception {
        for (int i = 0; i < 3; i++) {
            start(mount(32), RaftConfig.defaults());
        }
        await(
                "three voters",
                () -> nodes.get(0).membership().members().stream()
                                .filter(each -> !each.learner())
                                .count()
                        == 3);
    }

    /** Overwrites one row. */
    private Flux<?> writes(int mebibytes, int commandBytes, int inFlight) {
        String command = "k=" + "x".repeat(commandBytes - 2);
        boolean isBurst = inFlight > 1 && commandBytes * inFlight >= BURST_BYTES;
        return Flux.range(0, (int) Math.ceil(mebibytes * 1_048_576.0 / commandBytes))
                .flatMap(
                        i -> isBurst
                                ? proposeInBurst(command)
                                : nodes.get(0).propose(command).then(),
                        inFlight);
    }

    /**
     * On a slow machine, the last writes of a burst use up their time limit while they wait for the earlier writes. Only such a write is
     * tried again. A refusal before the time limit, a group that commits nothing, and a disk that is still full remain failures.
     */
    private Mono<Void> proposeInBurst(String command) {
        RaftNode<String, Integer> node = nodes.get(0);
        long deadline = System.nanoTime() + REQUEST_TIMEOUT.toNanos();
        long committed = node.status().commitIndex();
        Predicate<Throwable> waitedBehindOthers = failure -> System.nanoTime() - deadline >= 0
                && node.status().commitIndex() > committed
                && nodes.stream().noneMatch(SmallTemporaryDiskTest::lacksRoom);
        return node.propose(command).then().onErrorResume(waitedBehindOthers, failure -> proposeInBurst(command));
    }

    private void write(int mebibytes, int commandBytes, int inFlight) {
        Flux<Long> watch = Flux.interval(Duration.ofMillis(2))
                .doOnNext(tick -> disks.forEach(disk -> peakBytes.accumulateAndGet(disk.usedBytes(), Math::max)));
        writes(mebibytes, commandBytes, inFlight).takeUntilOther(watch.then()).blockLast(SOON.multipliedBy(5));
        long end = nodes.get(0).status().commitIndex();
        await(
                "end of the log on all",
                () -> nodes.stream().allMatch(node -> node.status().appliedIndex() >= end));
    }

    @Test
    void aGroupTakesMoreThanItsDisksHoldAndLetsAnotherInstanceIn() throws Exception {
        startThree();
        write(40, 8 << 10, 1_024);
        write(48, LARGEST, 32);
        start(mount(32), RaftConfig.defaults());
        write(1, 8 << 10, 1);
    }

    @FullCampaign
    @ParameterizedTest
    @CsvSource({"8192, 1024", "1572864, 32", "1024, 512"})
    void aGroupTakesAGibibyte(int commandBytes, int inFlight) throws Exception {
        startThree();
        write(1_024, commandBytes, inFlight);
        System.out.println("commands of " + commandBytes + " bytes: the peak was " + (peakBytes.get() >> 10) + " KiB");
    }

    @Test
    void theGroupGoesOnOnceAnotherFileHasLeftTheDisksOfItsMajority() throws Exception {
        startThree();
        List<Path> files =
                disks.stream().skip(1).map(disk -> disk.path().resolve("other")).toList();
        for (Path file : files) {
            Tmpfs.fill(file);
        }
        writes(40, 8 << 10, 64).onErrorComplete().subscribe();
        await("alarm on all", () -> nodes.stream().allMatch(SmallTemporaryDiskTest::lacksRoom));
        assertThat(nodes.get(0).status().alarms().toString())
                .contains("cannot commit", disks.get(1).path().toString());

        for (Path file : files) {
            Files.delete(file);
        }
        writes(1, 8 << 10, 8).retryWhen(RealNodes.patiently()).blockLast(SOON);
        await("end of the alarms", () -> nodes.stream().noneMatch(SmallTemporaryDiskTest::lacksRoom));
    }

    @Test
    void aFollowerCatchesUpOnMoreRefusedEntriesThanItsDiskHolds() throws Exception {
        startThree();
        Path file = disks.get(2).path().resolve("other");
        Files.write(file.resolveSibling("kept"), new byte[16 << 20]);
        Tmpfs.fill(file);
        // These entries fit into the leader's window. With more entries, the leader would send a snapshot instead.
        writes(1, 512 << 10, 1).retryWhen(RealNodes.patiently()).repeat(15).blockLast(SOON);
        await("alarm", () -> lacksRoom(nodes.get(2)));
        long end = nodes.get(0).status().commitIndex();

        Files.delete(file);

        await("end of the log", () -> nodes.get(2).status().appliedIndex() >= end);
    }

    private static boolean lacksRoom(RaftNode<?, ?> node) {
        return node.status().alarms().stream().anyMatch(alarm -> alarm.kind() == Alarm.Kind.DISK_FULL);
    }

    @Test
    void whatAKilledProcessLeftMayFillTheDisk() throws Exception {
        Path disk = mount(32);
        Path left = Files.createDirectory(disk.resolve("reactor-raft-1.1-0123456789abcdef"));
        Files.writeString(left.resolve("owner"), "\n");
        Tmpfs.fill(left.resolve("data"));

        start(disk, RaftConfig.defaults());

        assertThat(left).doesNotExist();
    }

    @Test
    void settingsWinUntilTheDiskIsFull() throws Exception {
        RaftNode<String, Integer> node = start(mount(32), RaftConfig.defaults().withSnapshotLogBytes(64L << 20));
        long first = node.status().firstIndex();
        write(16, 64 << 10, 8);
        assertThat(node.status().firstIndex()).isEqualTo(first);

        writes(1, 64 << 10, 8).retryWhen(RealNodes.patiently()).repeat(20).blockLast(SOON);
        assertThat(node.status().firstIndex()).isGreaterThan(first);
    }

    @Test
    void segmentsGrowWithTheLimitOfACommand() throws Exception {
        start(mount(256), RaftConfig.defaults().withMaxProposalBytes(8 << 20));
        write(8, 8 << 20, 1);
    }

    @Test
    void snapshotsOfALargeStateCostNoMoreThanTheLog() throws Exception {
        RaftNode<String, Integer> node = start(mount(256), RaftConfig.defaults());
        Flux.range(0, 16)
                .concatMap(row -> node.propose(row + "=" + "x".repeat(1 << 20)))
                .then(node.snapshot())
                .block(SOON);
        snapshots.set(0);

        write(64, 64 << 10, 8);

        assertThat(snapshots).hasValueLessThanOrEqualTo(4);
    }

    @FullCampaign
    @Test
    void aStateFitsADiskOf32MibPlusTenTimesItsSize() throws Exception {
        int state = 16;
        RaftNode<String, Integer> first = start(mount(32 + 10 * state), RaftConfig.defaults());
        Flux.range(0, state)
                .concatMap(row -> first.propose(row + "=" + "x".repeat(1 << 20)))
                .blockLast(SOON);
        Future<?> load = CompletableFuture.runAsync(() -> write(512, 8 << 10, 64));

        start(mount(32 + 10 * state), RaftConfig.defaults());
        start(mount(32 + 10 * state), RaftConfig.defaults());

        assertThat(load).succeedsWithin(SOON.multipliedBy(5));
        System.out.println("a state of " + state + " MiB: the peak was " + (peakBytes.get() >> 10) + " KiB");
    }

    @FullCampaign
    @Test
    void aFollowerDiesAndAnotherJoinsUnderLoad() throws Exception {
        startThree();
        Sinks.Empty<Void> joined = Sinks.empty();
        Future<Void> load = writes(100_000, 8 << 10, 64)
                .takeUntilOther(joined.asMono())
                .then()
                .toFuture();
        transports.get(2).close().block(SOON);
        writes(128, 8 << 10, 64).blockLast(SOON);

        start(mount(32), RaftConfig.defaults());

        joined.tryEmitEmpty();
        assertThat(load).succeedsWithin(SOON);
    }
}
