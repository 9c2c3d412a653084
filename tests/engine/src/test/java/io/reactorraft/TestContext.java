package io.reactorraft;

import io.reactorraft.internal.context.GroupLease;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.threads.NodeThreads;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.spi.Tracing;
import io.reactorraft.spi.Transport;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import reactor.core.Disposables;
import reactor.test.scheduler.VirtualTimeScheduler;

/** What the parts of the node n1 work with when they are tested alone: services in memory, and virtual time. */
public final class TestContext {
    private TestContext() {}

    /** A member of these, or one that was in its group before. */
    public static NodeSettings settings(Member self, List<Member> members, RaftConfig config) {
        return new NodeSettings(
                "test",
                "default",
                self,
                self.address(),
                members,
                Set.of(),
                Path.of("nowhere"),
                config,
                List.of(),
                null);
    }

    /** The node owns all three. What it measures goes nowhere. */
    public static NodeServices services(Transport transport, LogStore log, SnapshotStore snapshots) {
        return new NodeServices(
                transport, true, log, true, snapshots, true, (metric, group, peer, value) -> {}, Tracing.NONE);
    }

    public static NodeContext of(VirtualTimeScheduler time) {
        return of(time, new MemoryNetwork(time), new MemoryLog(time, "n1"));
    }

    public static NodeContext of(VirtualTimeScheduler time, MemoryNetwork network, MemoryLog log) {
        Member self = Member.voter("n1", "host1:7000");
        return NodeContext.of(
                settings(self, List.of(), RaftConfig.defaults()),
                services(network.transport("n1"), log, new MemorySnapshots(log)),
                new NodeThreads(
                        time,
                        time,
                        time,
                        time,
                        Disposables.never(),
                        () -> Instant.ofEpochMilli(time.now(TimeUnit.MILLISECONDS)),
                        () -> time.now(TimeUnit.NANOSECONDS),
                        1),
                GroupLease.NONE,
                null);
    }
}
