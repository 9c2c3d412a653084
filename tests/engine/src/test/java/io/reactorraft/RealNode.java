package io.reactorraft;

import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.threads.NodeThreads;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.UnaryOperator;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** A node alone, on real threads, over a log and a network in memory: for what virtual time cannot show. */
public final class RealNode<C, R> {
    public final Scheduler loop = Schedulers.newSingle("test-loop", true);
    final Scheduler apply = Schedulers.newSingle("test-apply", true);
    final Scheduler signals = Schedulers.newSingle("test-signals", true);
    final MemoryLog log = new MemoryLog(loop, "n1");
    public final RaftNode<C, R> node;

    public RealNode(StateMachine<C, R> machine, RaftConfig config) {
        this(machine, config, UnaryOperator.identity());
    }

    /** A node whose services are changed first. */
    public RealNode(StateMachine<C, R> machine, RaftConfig config, UnaryOperator<NodeServices> change) {
        Member self = Member.voter("n1", "host1:7000");
        node = new LocalNode<>(
                TestContext.settings(self, List.of(self), config),
                change.apply(
                        TestContext.services(new MemoryNetwork(loop).transport("n1"), log, new MemorySnapshots(log))),
                Machines.of(machine),
                new NodeThreads(
                        loop,
                        apply,
                        signals,
                        Schedulers.parallel(),
                        Disposables.composite(loop, apply, signals),
                        InstantSource.system(),
                        System::nanoTime,
                        7));
    }

    /** Quick times, and a short grace. */
    public static RaftConfig quick() {
        return RaftConfig.defaults()
                .withTimeouts(Duration.ofMillis(10), Duration.ofMillis(100))
                .withStopGrace(Duration.ofMillis(800));
    }
}
