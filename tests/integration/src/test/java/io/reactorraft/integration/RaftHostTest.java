package io.reactorraft.integration;

import static io.reactorraft.integration.RealNodes.SOON;
import static io.reactorraft.integration.RealNodes.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.reactorraft.Applied;
import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.RaftHost;
import io.reactorraft.RaftHostBuilder;
import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.stream.GapException;
import io.reactorraft.stream.Position;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import io.reactorraft.wal.ChronicleLogStore;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** Groups on a host, with real files and sockets. */
@Tag("slow")
class RaftHostTest {
    private final List<Integer> ports = FreePorts.find(3);
    private final List<RaftHost> hosts = new ArrayList<>();
    private final CountDownLatch release = new CountDownLatch(1);

    @TempDir
    Path directory;

    /** Counts commands, and blocks at each that is not empty until the test ends. */
    private final class Gate implements StateMachine<byte[], Long> {
        private final Set<Thread> callers = ConcurrentHashMap.newKeySet();
        private final boolean needsOneThread;
        private volatile boolean blocks;
        private long count;

        Gate(boolean needsOneThread) {
            this.needsOneThread = needsOneThread;
        }

        @Override
        public Long apply(Committed<byte[]> entry) {
            callers.add(Thread.currentThread());
            if (entry.command().length > 0) {
                blocks = true;
                try {
                    release.await();
                } catch (InterruptedException stopped) {
                    Thread.currentThread().interrupt();
                }
            }
            return ++count;
        }

        @Override
        public Codec<byte[]> commandCodec() {
            return Codec.bytes();
        }

        @Override
        public Codec<Long> resultCodec() {
            return Codec.int64();
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            return Flux.just(Codec.int64().encode(count));
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            return snapshot.doOnNext(buffer -> count = Codec.int64().decode(buffer))
                    .then();
        }

        @Override
        public boolean needsOneThread() {
            return needsOneThread;
        }
    }

    @AfterEach
    void stop() {
        release.countDown();
        Flux.fromIterable(hosts).flatMap(RaftHost::stop).blockLast(SOON);
    }

    @Test
    void idleGroupsHaveNoThreadsOfTheirOwnAndTheHostsThreadsEndWithIt() {
        RaftHost host = keep(builder(1, 1));
        Flux.range(0, 60)
                .map(group -> host.group("g" + group, new Sum()).build())
                .flatMap(node -> node.start().then(node.propose(1L).retryWhen(patiently())))
                .blockLast(SOON);

        RealNodes.await("that the spare threads end", () -> threadsOf("h1") <= 16);
        assertThat(threadsOf("h1")).isPositive();

        host.stop().block(SOON);
        RealNodes.await("that all threads end", () -> threadsOf("h1") == 0);
        assertThatIllegalStateException().isThrownBy(host.group("late")::build).withMessageContaining("was stopped");
    }

    @Test
    void groupsThatWaitForAMemberKeepNoOtherGroupFromItsBootstrap() {
        RaftHost host = keep(builder(1, 1));
        for (int group = 0; group < 10; group++) {
            started(host.group("waits-" + group)
                    .members("h1=127.0.0.1:" + ports.get(0), "h2=127.0.0.1:" + ports.get(1))
                    .build());
        }

        List<RaftNode<Void, Void>> alone = IntStream.range(0, 70)
                .mapToObj(group -> host.group("alone-" + group).build())
                .toList();

        StepVerifier.create(
                        Flux.fromIterable(alone).flatMap(node -> node.start().then(node.ready()), 8))
                .expectComplete()
                .verify(SOON);
    }

    @Test
    void stateMachinesThatBlockDelayNoElectionWriteOrReadOfAnotherGroup() {
        List<RaftHost> three = IntStream.rangeClosed(1, 3)
                .mapToObj(number -> keep(builder(number, 3)))
                .toList();
        List<Gate> gates = new ArrayList<>();
        List<RaftNode<byte[], Long>> stuck = new ArrayList<>();
        for (RaftHost host : three) {
            for (int group = 0; group < 10; group++) {
                Gate gate = new Gate(false);
                gates.add(gate);
                stuck.add(started(host.group("stuck-" + group, gate).build()));
            }
        }
        Flux.fromIterable(stuck.subList(0, 10))
                .flatMap(node -> node.ready().then(node.propose(new byte[1]).retryWhen(patiently())))
                .onErrorComplete()
                .subscribe();
        RealNodes.await("that all of them block", () -> gates.stream().allMatch(gate -> gate.blocks));

        List<Sum> sums = List.of(new Sum(), new Sum(), new Sum());
        List<RaftNode<Long, Long>> free = IntStream.range(0, 3)
                .mapToObj(each ->
                        started(three.get(each).group("free", sums.get(each)).build()))
                .toList();

        StepVerifier.create(free.get(0)
                        .ready()
                        .then(free.get(0).propose(7L).retryWhen(patiently()))
                        .then(free.get(2).read(sums.get(2)::value).retryWhen(patiently())))
                .expectNext(7L)
                .expectComplete()
                .verify(SOON);
    }

    @Test
    void aStateMachineThatNeedsOneThreadKeepsItsOwn() {
        Gate gate = new Gate(true);
        RaftNode<byte[], Long> node =
                started(keep(builder(1, 1)).group("native", gate).build());

        Flux.range(0, 50).concatMap(each -> write(node)).blockLast(SOON);

        assertThat(gate.callers).extracting(Thread::getName).containsExactly("raft-apply-h1-native");
    }

    @Test
    void aGroupWithoutAStateMachineHasNoThreadOfItsOwn() {
        RaftNode<Void, Void> node = keep(builder(1, 1)).group("elects").build();

        node.start().then(node.ready()).block(SOON);

        assertThat(Thread.getAllStackTraces().keySet())
                .extracting(Thread::getName)
                .noneMatch(name -> name.endsWith("-elects"));
    }

    @Test
    void aGroupThatIsStuckUsesUpItsOwnPartOfTheBudgetAlone() {
        RaftHost host = keep(builder(1, 1).maxPendingBytes(4 << 20));
        RaftNode<byte[], Long> stuck =
                started(host.group("stuck", new Gate(false)).build());
        RaftNode<byte[], Long> free =
                started(host.group("free", new Gate(false)).build());
        write(stuck).block(SOON);

        stuck.propose(new byte[1 << 20]).onErrorComplete().subscribe();
        stuck.propose(new byte[1 << 20]).onErrorComplete().subscribe();

        StepVerifier.create(stuck.propose(new byte[1 << 20]))
                .expectErrorSatisfies(error -> assertThat(error)
                        .isInstanceOf(RaftException.Overloaded.class)
                        .hasMessageContaining("the host's maxPendingBytes=4194304"))
                .verify(SOON);
        assertThat(write(free).block(SOON)).isEqualTo(1);
    }

    @Test
    void groupsAreListedAfterARestartAndADeletedGroupStaysDeleted() {
        RaftHost first = keep(builder(1, 1));
        for (String group : List.of("orders", "tenant-7")) {
            RaftNode<byte[], Long> node =
                    started(first.group(group, new Gate(false)).build());
            write(node).then(node.snapshot()).block(SOON);
        }
        StepVerifier.create(first.delete("tenant-7"))
                .expectErrorSatisfies(error -> assertThat(error).hasMessageContaining("has a node"))
                .verify(SOON);
        first.stop().block(SOON);

        RaftHost second = keep(builder(1, 1));
        assertThat(second.groups().block(SOON)).containsExactly("orders", "tenant-7");
        second.delete("tenant-7").then(second.stop()).block(SOON);

        RaftHost third = keep(builder(1, 1));
        assertThat(third.groups().block(SOON)).containsExactly("orders");
        assertThat(write(started(third.group("orders", new Gate(false)).build()))
                        .block(SOON))
                .isEqualTo(2);
        StepVerifier.create(third.group("tenant-7", new Gate(false)).build().start())
                .expectErrorSatisfies(error -> assertThat(error).hasRootCauseInstanceOf(StartRefusedException.class))
                .verify(SOON);
        third.reuse("tenant-7").block(SOON);
        assertThat(write(started(third.group("tenant-7", new Gate(false)).build()))
                        .block(SOON))
                .isEqualTo(1);
    }

    @Test
    void aPositionIsOfOneGroupAlthoughOthersHaveItsDirectoryOrItsId() {
        RaftHost host = keep(builder(1, 1));
        RaftNode<byte[], Long> old =
                started(host.group("orders", new Gate(false)).build());
        Position position = Objects.requireNonNull(
                        write(old).then(old.readAt(() -> 0)).block(SOON))
                .position();
        old.stop().then(host.delete("orders")).then(host.reuse("orders")).block(SOON);

        for (String group : List.of("orders", "invoices")) {
            StepVerifier.create(
                            started(host.group(group, new Gate(false)).build()).committed(position))
                    .expectErrorMatches(
                            error -> error instanceof GapException gap && gap.kind() == GapException.Kind.OTHER_HISTORY)
                    .verify(SOON);
        }
    }

    @Test
    void aGroupHasOneNodeAtATime() {
        RaftHost host = keep(builder(1, 1));
        RaftNode<byte[], Long> first =
                started(host.group("orders", new Gate(false)).build());
        write(first).block(SOON);
        assertThatIllegalStateException()
                .isThrownBy(host.group("orders")::build)
                .withMessageContaining("group 'orders' has a node");

        first.stop().block(SOON);

        assertThat(write(started(host.group("orders", new Gate(false)).build())).block(SOON))
                .isEqualTo(2);
    }

    @Test
    void whatBelongsToTheHostIsRefusedOnAGroup() {
        RaftHost host = keep(builder(1, 1).maxPendingBytes(4 << 20));
        assertThatIllegalArgumentException()
                .isThrownBy(host.group("a").dataDir(directory)::build)
                .withMessageStartingWith("dataDir(...) is the same for all groups of a host");
        assertThatIllegalArgumentException()
                .isThrownBy(host.group("a").logStore(new ChronicleLogStore())::build)
                .withMessageStartingWith("logStore(...)");
        assertThatIllegalArgumentException()
                .isThrownBy(host.group("a").config(RaftConfig.defaults().withMaxProposalBytes(3 << 20))::build)
                .withMessageContaining("more than half of the host's maxPendingBytes");
    }

    private RaftHostBuilder builder(int number, int members) {
        return RaftHost.builder("h" + number)
                .dataDir(directory.resolve("h" + number))
                .members(IntStream.range(0, members)
                        .mapToObj(each -> "h" + (each + 1) + "=127.0.0.1:" + ports.get(each))
                        .toArray(String[]::new));
    }

    private RaftHost keep(RaftHostBuilder builder) {
        RaftHost host = builder.build();
        hosts.add(host);
        return host;
    }

    private static <C, R> RaftNode<C, R> started(RaftNode<C, R> node) {
        node.start().block(SOON);
        return node;
    }

    private static Mono<Long> write(RaftNode<byte[], Long> node) {
        return node.ready()
                .then(node.propose(new byte[0]).retryWhen(patiently()))
                .map((Applied<Long> applied) -> Objects.requireNonNull(applied.result()));
    }

    private static long threadsOf(String id) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches("raft-[a-z-]+-" + id + "(-.*)?"))
                .count();
    }
}
