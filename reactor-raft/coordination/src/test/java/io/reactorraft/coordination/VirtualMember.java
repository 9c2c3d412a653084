package io.reactorraft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Member;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.VirtualNode;
import io.reactorraft.coordination.internal.replica.PartGroup;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.table.TableHost;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.internal.check.OutcomeChecks;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** A member with default settings, in virtual time. */
final class VirtualMember {
    private static final List<Member> MEMBERS = Stream.of("n1", "n2", "n3")
            .map(id -> Member.voter(id, id + ":7000"))
            .toList();

    final CoordinationState state;
    final RaftNode<Void, Void> node;
    final LocalCoordination coordination;
    final Tables tables;

    static List<VirtualMember> three(
            SimulatedWorld world, Consumer<Throwable> failure, Function<String, Integer> latestRules) {
        return MEMBERS.stream()
                .map(each -> new VirtualMember(world, each, latestRules.apply(each.id()), failure))
                .toList();
    }

    private VirtualMember(SimulatedWorld world, Member self, int latestRules, Consumer<Throwable> failure) {
        state = new CoordinationState(latestRules);
        SimulatedProcess process = world.newProcess(self.address(), 0);
        InMemoryDisk disk = process.newDisk();
        node = VirtualNode.create(
                new VirtualNode.Place(
                        self,
                        MEMBERS,
                        List.of(),
                        RaftConfig.defaults(),
                        process.newTransport(),
                        new InMemoryLogStore(disk),
                        new InMemorySnapshotStore(disk)),
                VirtualNode.electionOnly(),
                Map.of("coordination", state),
                new VirtualNode.Clockwork(
                        process.newThread(),
                        process.newThread(),
                        process.newThread(),
                        process.wallClock(),
                        process::nanoTime,
                        process.nextSeed()));
        Workers workers = new Workers(process.newThread(), process.newThread(), process.newThread(), process::nanoTime);
        coordination = (LocalCoordination) Wiring.start(new PartGroup(node), workers, Limits.DEFAULT_SESSION_TIME);
        tables = coordination.tables(TableSettings.DEFAULTS, TableHost.NONE, process.newThread(), process.newThread());
        node.start().subscribe(null, failure);
    }

    OutcomeChecks.Compared compared() {
        return ((LocalNode<?, ?>) node).applier().application().checks().compared();
    }

    static void pass(SimulatedWorld world, long seconds) {
        long limit = world.now() + TimeUnit.SECONDS.toNanos(seconds);
        boolean goesOn = true;
        while (goesOn) {
            goesOn = world.step(limit);
        }
        assertThat(world.report(1).violation()).isNull();
    }
}
