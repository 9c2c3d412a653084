package io.reactorraft.simulation.sleep;

import io.reactorraft.Alarm;
import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.Consistency;
import io.reactorraft.Leadership;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftStatus;
import io.reactorraft.StateMachine;
import io.reactorraft.coordination.VirtualCoordination;
import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.threads.NodeThreads;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.Tracing;
import io.reactorraft.stream.Update;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The node of one group in one process of a host, with its state machine, which counts commands, and with its clients. */
final class Shard implements StateMachine<Long, Long> {
    final Host host;
    final Group group;
    final BlockableThread loop;
    final BlockableThread apply;
    final BlockableThread signals;
    final RaftNode<Long, Long> node;

    /** Those that have no outcome yet. */
    final Set<String> requests = new LinkedHashSet<>();

    /** As of the latest look. */
    RaftStatus status;

    boolean mayEnd;
    long ticks;
    long openStreams;
    String history = "";

    private final SimulatedProcess process;
    private boolean isAsleep;
    private long count;
    private long watchedCount;
    private long streamedCount;

    Shard(Host host, Group group) {
        Host.Running shared = host.running();
        this.host = host;
        this.group = group;
        this.process = host.process;
        this.loop = host.scene.world.oneOf(shared.loops());
        this.apply = new BlockableThread(process);
        this.signals = new BlockableThread(process);
        NodeServices services = new NodeServices(
                shared.wire(),
                false,
                shared.log(),
                false,
                shared.snapshots(),
                false,
                (metric, groupId, peerId, value) -> recorded(metric, value),
                Tracing.NONE);
        NodeThreads threads = new NodeThreads(
                loop,
                apply,
                signals,
                process.newThread(),
                Disposables.never(),
                process.wallClock(),
                process::nanoTime,
                process.nextSeed());
        Machines<Long, Long> machines = new Machines<>(
                this,
                group.kind == Group.Kind.COORDINATION
                        ? Map.of("coordination", VirtualCoordination.newState())
                        : Map.of());
        this.node = group.isOdd(host, Group.Kind.MEMBER_WITHOUT_A_HOST)
                ? new LocalNode<>(group.settings(host), services, machines, threads)
                : shared.nodes().create(group.settings(host), services, machines, threads);
        this.status = node.status();
    }

    void start() {
        node.closed().subscribe(this::ended, this::ended);
        node.start().subscribe(nothing -> {}, failure -> {}); // closed() tells why
        node.leadership().subscribe(now -> host.scene.tell(this, "is " + now));
        node.ready().subscribe(nothing -> {}, stopped -> {}, this::subscribe);
    }

    private void subscribe() {
        node.watch(() -> count).subscribe(now -> watchedCount = now, stopped -> {});
        node.follow(null, () -> count)
                .doOnNext(update -> history = update.position().history())
                .subscribe(
                        update -> streamedCount =
                                update instanceof Update.Reset<Long, Long> reset ? reset.state() : streamedCount + 1,
                        stopped -> {});
        group.whenReady.accept(this);
    }

    private void ended(Object why) {
        host.shards.remove(group, this);
        if (!mayEnd) {
            violation("has ended without need: " + why);
        }
    }

    private void recorded(Metric metric, long value) {
        openStreams = metric == Metric.STREAMS_OPEN ? value : openStreams;
        ticks += metric == Metric.PROPOSALS_PENDING ? 1 : 0; // which each tick records
        if (metric == Metric.ASLEEP && isAsleep != (value == 1)) {
            isAsleep = value == 1;
            host.scene.tell(this, isAsleep ? "falls asleep" : "wakes");
            group.changesOfSleep++;
            if (group.kind == Group.Kind.LEASE_READS) {
                violation("sleeps in a group that has to stay awake");
            }
        }
    }

    boolean isAsleep() {
        return isAsleep;
    }

    /** Whether its loop gets time. */
    boolean runs() {
        return process.pausedForNanos() == 0 && !loop.isBlocked();
    }

    Leadership leadership() {
        return status.leadership();
    }

    boolean shows(Alarm.Kind kind) {
        return status.alarms().stream().anyMatch(alarm -> alarm.kind() == kind);
    }

    /** Whether the state, the watch and the stream have all acknowledged writes. */
    boolean hasAllWrites() {
        return count >= group.acknowledgedCount && watchedCount == count && streamedCount == count;
    }

    void write() {
        long command = host.scene.world.between(0, 1L << 60);
        request("a write", node.propose(command), done -> {
            group.requireCommand(done.result(), command);
            group.acknowledgedCount = Math.max(group.acknowledgedCount, done.result());
        });
    }

    void read(Consistency consistency) {
        long least = consistency == Consistency.STALE ? 0 : group.acknowledgedCount;
        request("a read", node.read(consistency, () -> count), seen -> {
            if (seen < least) {
                violation("reads " + seen + " writes after " + least + " were acknowledged");
            }
        });
    }

    /** It may fail, but {@link Group#look} demands its outcome in time. */
    <T> void request(String what, Mono<T> call, Consumer<T> answer) {
        String name = what + " of " + host.scene.world.now() + " ns";
        host.scene.tell(this, "gets " + what);
        requests.add(name);
        call.doFinally(end -> requests.remove(name))
                .subscribe(answer, failure -> host.scene.tell(this, what + " fails: " + failure));
    }

    /** A node finishes the task in which its process has died. That does not count. */
    void violation(String what) {
        if (process.isRunning()) {
            host.scene.world.violation(this + " " + what);
        }
    }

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
        group.requireCommand(++count, entry.command());
        return count;
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        return Flux.just(ByteBuffer.allocate(Long.BYTES).putLong(0, count));
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        return snapshot.doOnNext(bytes -> count = bytes.slice().getLong(0)).then();
    }

    @Override
    public String toString() {
        return group.kind + "/" + host.id;
    }
}
