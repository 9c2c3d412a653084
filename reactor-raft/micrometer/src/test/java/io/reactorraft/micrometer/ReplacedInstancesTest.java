package io.reactorraft.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.reactorraft.Member;
import io.reactorraft.RaftNode;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.rsocket.RSocketTransport;
import io.reactorraft.spi.Transport;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * What a self-managing group costs over time and at rest: real nodes, with their ports and logs, in this JVM. Each test takes minutes.
 * The properties {@code replaced.instances} and {@code idle.instances} set their sizes.
 */
@FullCampaign
@Timeout(value = 12, unit = TimeUnit.HOURS) // each step has a limit of its own
class ReplacedInstancesTest {
    private static final int REPLACED = Integer.getInteger("replaced.instances", 500);
    private static final Path FILE_DESCRIPTORS = Path.of("/proc/self/fd");
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    /** Five voters and two learners. The first two instances stay: the leader, and a follower. */
    private static final int SIZE = 7;

    private static final int STAYING = 2;

    /** Every so many instances end without a word. */
    private static final int CRASH_EVERY = 25;

    /** A closed log goes only after its finalizers have run, and the serial collector compacts fully only every fourth time. */
    private static final int COLLECTIONS = 6;

    /** Code that runs for the first time, and the latest entries, which a log keeps in memory up to its limit. */
    private static final long HEAP_NOISE_BYTES = 4 << 20;

    private final Set<String> listed = ConcurrentHashMap.newKeySet();
    private final List<Instance> running = new ArrayList<>();

    private record Instance(
            String address, RaftNode<Void, Void> node, MeterRegistry meters, List<Transport> transports) {}

    private record Footprint(long heapBytes, long sockets, long threads, long metersOfPeers) {}

    @BeforeEach
    void needsLinux() {
        assumeTrue(Files.isDirectory(FILE_DESCRIPTORS), "sockets are counted in " + FILE_DESCRIPTORS);
    }

    @AfterEach
    void stopAll() {
        Flux.fromIterable(running).flatMap(each -> each.node().stop()).blockLast(PATIENCE);
    }

    @Test
    void nothingGrowsWithReplacedInstances() {
        grow(SIZE);
        replace(1, REPLACED / 10);
        await("meters of members alone", this::areOnlyMembersMeasured);
        Footprint early = footprint();

        replace(REPLACED / 10 + 1, REPLACED);
        await("meters of members alone", this::areOnlyMembersMeasured);
        await("no more sockets than " + early, () -> sockets() <= early.sockets());
        Footprint late = footprint();

        System.out.printf("After %d replaced instances: %s%nAfter %d: %s%n", REPLACED / 10, early, REPLACED, late);
        assertThat(late.heapBytes()).isLessThan(early.heapBytes() + HEAP_NOISE_BYTES);
        assertThat(late.metersOfPeers()).isLessThanOrEqualTo(early.metersOfPeers());
    }

    /** A measurement for the page on deployment. */
    @Test
    void anIdleGroupHasFewConnections() {
        int size = Integer.getInteger("idle.instances", 30);
        Duration time = Duration.ofSeconds(Integer.getInteger("idle.seconds", 60));
        Footprint before = footprint();
        grow(size);
        Mono.delay(time).block(); // for the compiler

        Duration cpuBefore = cpu();
        Mono.delay(time).block();
        double percentOfACore = 100.0 * cpu().minus(cpuBefore).toMillis() / time.toMillis();

        Footprint idle = footprint();
        long connections = (idle.sockets() - before.sockets() - size) / 2; // both ends are here, beside the ports
        System.out.printf(
                "%d idle instances together: %.1f %% of a core, %d connections, %d threads, %d MiB of heap%n",
                size,
                percentOfACore,
                connections,
                idle.threads() - before.threads(),
                (idle.heapBytes() - before.heapBytes()) >> 20);
        assertThat(connections).isLessThanOrEqualTo(10L * size);
    }

    private void grow(int size) {
        while (running.size() < size) {
            start();
        }
        awaitCalm();
    }

    private void replace(int from, int to) {
        for (int number = from; number <= to; number++) {
            Instance oldest = running.remove(STAYING);
            if (number % CRASH_EVERY == 0) {
                Flux.fromIterable(oldest.transports()).flatMap(Transport::close).blockLast(PATIENCE);
            }
            oldest.node().stop().block(PATIENCE);
            listed.remove(oldest.address());
            grow(SIZE);
        }
    }

    private void start() {
        String address = "127.0.0.1:" + FreePorts.one();
        listed.add(address);
        MeterRegistry meters = new SimpleMeterRegistry();
        List<Transport> transports = new CopyOnWriteArrayList<>();
        RaftNode<Void, Void> node = RaftNode.builder(() -> Mono.just(Set.copyOf(listed)))
                .address(address)
                .clusterId("replaced")
                .stateMayBeLost()
                .settle(Duration.ofSeconds(2))
                .metrics(new MicrometerMetrics(meters))
                .transports(() -> {
                    Transport transport = new RSocketTransport();
                    transports.add(transport);
                    return transport;
                })
                .build();
        running.add(new Instance(address, node, meters, transports));
        node.start().then(node.ready()).block(PATIENCE);
    }

    private void awaitCalm() {
        await("the running instances as members", () -> {
            Set<String> ids = ids();
            return running.stream()
                    .map(each -> each.node().membership().members())
                    .allMatch(members -> members.stream()
                                    .map(Member::id)
                                    .collect(Collectors.toSet())
                                    .equals(ids)
                            && members.stream().filter(each -> !each.learner()).count() == 5);
        });
    }

    private Set<String> ids() {
        return running.stream().map(each -> each.node().id()).collect(Collectors.toSet());
    }

    private boolean areOnlyMembersMeasured() {
        return peersOfMeters().allMatch(ids()::contains);
    }

    /** Of each meter of the instances that stay. */
    private Stream<String> peersOfMeters() {
        return running.stream()
                .limit(STAYING)
                .flatMap(each -> each.meters().getMeters().stream())
                .map(meter -> meter.getId().getTag("peer"))
                .filter(Objects::nonNull);
    }

    private Footprint footprint() {
        long heapBytes = Long.MAX_VALUE;
        for (int i = 0; i < COLLECTIONS; i++) {
            Mono.delay(Duration.ofSeconds(1)).block(); // also until each peer has been probed and measured
            ManagementFactory.getMemoryMXBean().gc();
            heapBytes = Math.min(
                    heapBytes,
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
        return new Footprint(
                heapBytes,
                sockets(),
                ManagementFactory.getThreadMXBean().getThreadCount(),
                peersOfMeters().count());
    }

    private static long sockets() {
        try (Stream<Path> descriptors = Files.list(FILE_DESCRIPTORS)) {
            return descriptors.filter(ReplacedInstancesTest::isSocket).count();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static boolean isSocket(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString().startsWith("socket:");
        } catch (IOException closedMeanwhile) {
            return false;
        }
    }

    private static Duration cpu() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }

    private static void await(String what, BooleanSupplier reached) {
        Flux.interval(Duration.ZERO, Duration.ofMillis(50))
                .onBackpressureDrop()
                .publishOn(Schedulers.boundedElastic(), 1)
                .takeUntil(tick -> reached.getAsBoolean())
                .then()
                .timeout(PATIENCE, Mono.error(() -> new AssertionError("waited in vain for " + what)))
                .block();
    }
}
