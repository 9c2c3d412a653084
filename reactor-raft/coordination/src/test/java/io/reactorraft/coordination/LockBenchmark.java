package io.reactorraft.coordination;

import io.reactorraft.Committed;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.internal.session.AcquireTimeout;
import io.reactorraft.coordination.internal.session.LockRequest;
import io.reactorraft.coordination.internal.state.Commands;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Prints how many locks a second three members in one process take and give back, over sockets and with synced logs, and how much memory held locks take. */
final class LockBenchmark {
    private static final int LOCKS = 100_000;
    private static final int CALLERS = 512;
    private static final int ROUNDS = 8;

    private LockBenchmark() {}

    /** The argument is an empty folder for the logs. */
    public static void main(String[] arguments) {
        printMemory();
        List<Integer> ports = FreePorts.find(3);
        String[] members = IntStream.range(0, 3)
                .mapToObj(i -> "n" + i + "=127.0.0.1:" + ports.get(i))
                .toArray(String[]::new);
        List<RaftNode<Void, Void>> nodes = IntStream.range(0, 3)
                .mapToObj(i -> RaftNode.builder("n" + i)
                        .dataDir(Path.of(arguments[0], "n" + i))
                        .members(members)
                        .part("coordination", Coordination.state())
                        .build())
                .toList();
        List<Coordination> instances = nodes.stream().map(Coordination::of).toList();
        Flux.fromIterable(nodes)
                .flatMap(node -> node.start().then(node.ready()))
                .blockLast(Duration.ofMinutes(1));
        for (int round = 0; round < ROUNDS; round++) {
            printRate(instances);
        }
        Flux.fromIterable(nodes).flatMap(RaftNode::stop).blockLast(Duration.ofMinutes(1));
    }

    private static void printRate(List<Coordination> instances) {
        long begin = System.nanoTime();
        Flux.range(0, LOCKS)
                .flatMap(
                        turn -> instances
                                .get(turn % 3)
                                .lock("stock/" + turn % 5_000)
                                .hold(Mono.just(turn)),
                        CALLERS)
                .blockLast(Duration.ofMinutes(5));
        double seconds = (System.nanoTime() - begin) / 1e9;
        System.out.printf("%,.0f locks taken and given back a second%n", LOCKS / seconds);
    }

    private static void printMemory() {
        CoordinationState state = new CoordinationState();
        long before = usedBytes();
        long session = apply(state, 1, Commands.open("one", 15_000));
        for (int i = 1; i <= LOCKS; i++) {
            LockRequest claim = new LockRequest(
                    Kind.LOCK, String.format("warehouse/stock/%07d", i), AcquireTimeout.UNLIMITED, null);
            claim.count(i);
            apply(state, i + 1, claim.acquire(session));
        }
        long bytes = usedBytes() - before;
        System.out.printf(
                "%,d held locks take %.1f MB%n", state.names(Kind.LOCK).requests(), bytes / 1e6);
    }

    private static long apply(CoordinationState state, long index, Command command) {
        return state.apply(new Committed<>(1, index, Instant.ofEpochSecond(index), 1, command))
                .getNumber();
    }

    private static long usedBytes() {
        for (int i = 0; i < 3; i++) {
            ManagementFactory.getMemoryMXBean().gc();
        }
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
