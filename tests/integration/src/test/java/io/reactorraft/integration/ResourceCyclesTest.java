package io.reactorraft.integration;

import static io.reactorraft.integration.RealNodes.SOON;
import static io.reactorraft.integration.RealNodes.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.RaftHost;
import io.reactorraft.RaftHostBuilder;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * What is stopped, cancelled or deleted is released, and what waits takes no more than its budget. {@link CyclesTest} adds the files and
 * threads of nodes without a host.
 */
@Tag("slow")
class ResourceCyclesTest {
    private static final int CYCLES = 1_000;
    private static final int WARM_UP = 10;
    private static final int AT_ONCE = 200;
    private static final int MIB = 1 << 20;

    /** Threads and descriptors that pools may have added by chance. */
    private static final int SLACK = 50;

    /** Our objects, subscriptions, timers and connections. The log's cache keeps entries on purpose. */
    private static final Pattern RESOURCES =
            Pattern.compile("^(io\\.reactorraft\\.(?!proto)|reactor\\.|io\\.rsocket)|ScheduledFutureTask|Channel$");

    private final List<Integer> ports = FreePorts.find(2);
    private final List<RaftHost> hosts = new ArrayList<>();
    private final Meters meters = new Meters();

    /** Not the shared scheduler, which would give its blocked thread to some cycles, too. */
    private final Scheduler toBeBlocked = Schedulers.newBoundedElastic(1, Integer.MAX_VALUE, "blocked");

    @TempDir
    Path directory;

    /** Keeps a meter from its first value until it is forgotten, as a registry does. */
    private static final class Meters implements RaftMetrics {
        private final Set<Meter> all = ConcurrentHashMap.newKeySet();

        private record Meter(
                Metric metric, String groupId, @Nullable String peerId) {}

        @Override
        public void record(Metric metric, String groupId, @Nullable String peerId, long value) {
            all.add(new Meter(metric, groupId, peerId));
        }

        @Override
        public void forget(String groupId, String peerId) {
            all.removeIf(meter -> meter.groupId.equals(groupId) && peerId.equals(meter.peerId));
        }

        @Override
        public void forgetGroup(String groupId) {
            all.removeIf(meter -> meter.groupId.equals(groupId));
        }

        Set<String> groups() {
            return all.stream().map(Meter::groupId).collect(Collectors.toSet());
        }
    }

    @AfterEach
    void stop() {
        Flux.fromIterable(hosts).flatMap(RaftHost::stop).blockLast(SOON);
        toBeBlocked.dispose();
    }

    @Test
    void nodesLeaveNothing() {
        assertNoGrowth(_ -> {
            RaftNode<Long, Long> node = RaftNode.standalone(new Sum()).build();
            return node.start().then(node.ready()).then(node.stop());
        });
    }

    @Test
    void theGroupsOfAHostLeaveNothing() {
        RaftHost host = keep(builder(1, 2).metrics(meters));
        RaftHost peer = keep(builder(2, 2));
        Mono.when(ready(host.group("stays").build()), ready(peer.group("stays").build()))
                .block(SOON);

        assertNoGrowth(number -> {
            String group = "visits-" + number;
            if (number % 20 > 0) { // a group with a peer costs several times as much
                RaftNode<Long, Long> node = host.group(group, new Sum())
                        .members("h1=127.0.0.1:" + ports.get(0))
                        .build();
                return ready(node).then(node.stop()).then(host.delete(group));
            }
            RaftNode<Long, Long> here = host.group(group, new Sum()).build();
            RaftNode<Long, Long> there = peer.group(group, new Sum()).build();
            return Mono.when(ready(here), ready(there))
                    .then(Mono.when(
                            here.stop().then(host.delete(group)), there.stop().then(peer.delete(group))));
        });

        RealNodes.await(
                "that only the meters of the log and of the running group are left",
                () -> meters.groups().equals(Set.of("", "stays")));
    }

    @Test
    void whatANodeHandsOutLeavesNothing() {
        Sum sum = new Sum();
        RaftNode<Long, Long> node = keep(builder(1, 1).metrics(meters))
                .group("stays", sum)
                .part("coordination", Coordination.state())
                .build();
        Coordination coordination = Coordination.of(node);
        SharedMap<String> map = coordination.map("notes", Codec.utf8());
        ready(node).block(SOON);

        assertNoGrowth(number -> Mono.when(
                node.watch(sum::value).next(),
                node.follow(null, sum::value).next(),
                node.readAt(sum::value)
                        .flatMap(now -> Mono.when(
                                node.committed(now.position()).next(),
                                node.session()
                                        .flatMap(session -> session.propose(1L).then(session.close())),
                                cancelled(node.readAt(now.position().at(Integer.MAX_VALUE), sum::value)))),
                node.proposeAll(Flux.just(1L).concatWith(Flux.never())).next(),
                node.statuses().next(),
                node.leadership().next(),
                node.membership().peers().next(),
                node.whileLeader(_ -> Flux.just(1).concatWith(Flux.never())).next(),
                Mono.fromRunnable(
                        () -> node.beforeHandover(handover -> handover).dispose()),
                cancelled(node.closed()),
                coordination.lock("lock-" + number).hold(Mono.just(1)),
                coordination
                        .leadership("leadership-" + number)
                        .whileLeader(_ -> Flux.just(1).concatWith(Flux.never()))
                        .next(),
                coordination.leadership("watched-" + number).leader().next(),
                coordination.instances().next(),
                map.watch().next(),
                cancelled(map.changes()),
                map.register("key-" + number, "value").next()));
    }

    @Test
    void streamsThatAreCancelledWhileASubscriberBlocksLeaveNothing() {
        RaftNode<Long, Long> node = keep(builder(1, 1))
                .group("blocked", new Sum())
                .signalOn(toBeBlocked)
                .build();
        ready(node).block(SOON);
        CompletableFuture<Void> blocks = new CompletableFuture<>();
        CompletableFuture<Void> free = new CompletableFuture<>();
        node.watch(() -> 1).subscribe(_ -> {
            blocks.complete(null);
            free.join();
        });
        try {
            assertThat(blocks).succeedsWithin(SOON);
            assertNoGrowth(_ -> cancelled(node.watch(() -> 1)));
        } finally {
            free.complete(null);
        }
    }

    @Test
    void anOpenStreamDoesNotKeepTheStateThatItBeganWith() {
        RaftNode<Long, Long> node = alone();
        AtomicInteger states = new AtomicInteger();
        long before = LiveObjects.now().bytes();

        Disposable open = Flux.range(0, 32)
                .flatMap(_ -> node.follow(null, () -> new byte[MIB]).doOnNext(_ -> states.incrementAndGet()))
                .subscribe();
        RealNodes.await("all states", () -> states.get() == 32);

        RealNodes.await("that they are released", () -> LiveObjects.now().bytes() - before < 16 * MIB);
        assertThat(open.isDisposed()).isFalse();
        open.dispose();
    }

    /** The other host is never started, so the groups have no leader, and their requests wait. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void waitingRequestsTakeNoMoreThanTheLimitOfTheirHost(boolean areReads) {
        int limit = 16 * MIB;
        RaftHost host = keep(builder(2, 2).maxPendingBytes(limit).config(patient()));
        List<RaftNode<Long, Long>> nodes = IntStream.range(0, 10)
                .mapToObj(group -> host.group("waits-" + group, new Sum()).build())
                .toList();
        Flux.fromIterable(nodes).flatMap(RaftNode::start).blockLast(SOON);
        AtomicInteger refused = new AtomicInteger();
        long before = LiveObjects.now().bytes();

        for (int i = 0; i < limit / 100 && refused.get() < CYCLES; i++) {
            RaftNode<Long, Long> node = nodes.get(i % nodes.size());
            Mono<?> request = areReads ? node.readAt(() -> 1) : node.propose(1L);
            request.subscribe(null, error -> refused.addAndGet(isOfTheHost(error) ? 1 : 0));
        }

        RealNodes.await("refusals", () -> refused.get() > 0);
        RealNodes.await("that they fit", () -> LiveObjects.now().bytes() - before < limit / 5 * 6L);
    }

    private static RaftConfig patient() {
        return RaftConfig.defaults().withElectionTimeout(Duration.ofMinutes(5)).withRequestTimeout(Duration.ofHours(1));
    }

    private static boolean isOfTheHost(Throwable error) {
        return error instanceof RaftException.Overloaded
                && String.valueOf(error.getMessage()).contains("the host's maxPendingBytes");
    }

    /** The first cycles fill pools and caches. After the others, no class may have gained an instance for every other cycle. */
    private void assertNoGrowth(Function<Integer, Publisher<?>> cycle) {
        repeat(cycle, CYCLES, WARM_UP);
        LiveObjects objects = LiveObjects.now();
        Leftovers before = Leftovers.under(directory, Set.of());

        repeat(cycle, 0, CYCLES);

        Map<String, Long> grown = LiveObjects.now().grownSince(objects, RESOURCES, CYCLES / 2);
        long end = System.nanoTime() + SOON.toNanos();
        for (int next = CYCLES + WARM_UP; !grown.isEmpty() && System.nanoTime() - end < 0; next++) {
            repeat(cycle, next, 1); // weak keys are removed at the next use, and some things at a later tick
            grown = LiveObjects.now().grownSince(objects, RESOURCES, CYCLES / 2);
        }
        assertThat(grown).isEmpty();
        RealNodes.await("that threads and descriptors are released", () -> {
            Leftovers after = Leftovers.under(directory, Set.of());
            return after.allThreads().size() <= before.allThreads().size() + SLACK
                    && after.descriptors() <= before.descriptors() + SLACK;
        });
    }

    /** Building a node may block, so no cycle begins on the thread that has ended an earlier one. */
    private static void repeat(Function<Integer, Publisher<?>> cycle, int first, int count) {
        Flux.range(first, count)
                .flatMap(
                        number -> Flux.defer(() -> cycle.apply(number)).subscribeOn(Schedulers.boundedElastic()),
                        AT_ONCE)
                .blockLast(SOON.multipliedBy(3));
    }

    private static Mono<Void> cancelled(Publisher<?> stream) {
        return Mono.fromRunnable(() -> Flux.from(stream).subscribe().dispose());
    }

    private static Mono<Void> ready(RaftNode<?, ?> node) {
        return node.start().then(node.ready());
    }

    private RaftNode<Long, Long> alone() {
        RaftNode<Long, Long> node =
                keep(builder(1, 1)).group("alone", new Sum()).build();
        ready(node).then(node.propose(1L).retryWhen(patiently())).block(SOON);
        return node;
    }

    private RaftHostBuilder builder(int number, int members) {
        List<String> all = List.of("h1=127.0.0.1:" + ports.get(0), "h2=127.0.0.1:" + ports.get(1));
        return RaftHost.builder("h" + number)
                .dataDir(directory.resolve("h" + number))
                .members(all.subList(0, members).toArray(String[]::new));
    }

    private RaftHost keep(RaftHostBuilder builder) {
        RaftHost host = builder.build();
        hosts.add(host);
        return host;
    }
}
