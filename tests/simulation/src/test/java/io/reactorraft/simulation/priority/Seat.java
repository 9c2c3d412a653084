package io.reactorraft.simulation.priority;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.Member;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.VirtualNode;
import io.reactorraft.coordination.VirtualCoordination;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A fixed member with its disk, and the process that runs on the disk now. */
final class Seat {
    private static final long SLOW_RESTORE_MILLIS = 20_000;

    final Member member;
    final int priority;
    final InMemoryDisk disk;
    private final SimulatedWorld world;
    private final List<Member> members;
    private final RaftConfig config;
    private final Consumer<Seat> started;
    private SimulatedProcess process;
    private RaftNode<Long, Long> node;

    Seat(
            SimulatedWorld world,
            Member member,
            List<Member> members,
            int priority,
            RaftConfig config,
            Consumer<Seat> started) {
        this.world = world;
        this.member = member;
        this.members = members;
        this.priority = priority;
        this.config = config;
        this.started = started;
        this.process = world.newProcess(member.address(), 0);
        this.disk = process.newDisk();
        this.node = newNode();
    }

    private RaftNode<Long, Long> newNode() {
        return VirtualNode.create(
                new VirtualNode.Place(
                        member,
                        members,
                        List.of(),
                        config,
                        process.newTransport(),
                        new InMemoryLogStore(disk),
                        new InMemorySnapshotStore(disk)),
                new Count(),
                Map.of("coordination", VirtualCoordination.newState()),
                new VirtualNode.Clockwork(
                        process.newThread(),
                        process.newThread(),
                        process.newThread(),
                        process.wallClock(),
                        process::nanoTime,
                        process.nextSeed()),
                priority);
    }

    void start() {
        if (!process.isRunning()) {
            process = world.newProcess(member.address(), 0);
            node = newNode();
        }
        world.tell(member.id(), () -> "starts with priority " + priority);
        node.leadership().subscribe(shown -> world.tell(member.id(), shown::toString));
        node.closed().subscribe(ending -> {}, failure -> world.violation(this + " fails: " + failure));
        node.start().subscribe(nothing -> {}, failure -> {}); // closed() tells why
        started.accept(this);
    }

    /** Ends the process, and its machine too if that {@code vanishes}. */
    void end(boolean vanishes) {
        world.tell(member.id(), () -> vanishes ? "vanishes" : "ends");
        if (vanishes) {
            process.vanish();
        } else {
            process.kill();
        }
        disk.losePower();
    }

    /** The process ends once the node has stopped in order. */
    void stop() {
        world.tell(member.id(), () -> "is told to stop");
        process.after(0, () -> node.stop().doOnTerminate(() -> end(false)).subscribe());
    }

    Mono<Void> after(long millis) {
        SimulatedProcess own = process;
        return Mono.create(sink -> own.after(Duration.ofMillis(millis).toNanos(), sink::success));
    }

    SimulatedProcess process() {
        return process;
    }

    RaftNode<Long, Long> node() {
        return node;
    }

    boolean leads() {
        return process.isRunning() && node.status().leadership().leading();
    }

    long term() {
        return node.status().leadership().term();
    }

    @Override
    public String toString() {
        return member.id() + " (priority " + priority + ", "
                + (process.isRunning() ? node.status().leadership() : "down") + ")";
    }

    /** Counts commands. Now and then it takes long to restore. */
    private final class Count implements StateMachine<Long, Long> {
        private long count;

        @Override
        public Codec<Long> commandCodec() {
            return Codec.int64();
        }

        @Override
        public Codec<Long> resultCodec() {
            return Codec.int64();
        }

        @Override
        public Long apply(Committed<Long> entry) {
            return ++count;
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            return Flux.just(Codec.int64().encode(count));
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            long millis = world.between(0, world.percent(25) ? SLOW_RESTORE_MILLIS : 10);
            world.tell(member.id(), () -> "restores for " + millis + " ms");
            return snapshot.doOnNext(bytes -> count = Codec.int64().decode(bytes))
                    .then(after(millis));
        }
    }
}
