package io.reactorraft.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.Committed;
import io.reactorraft.Member;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.VirtualNode;
import io.reactorraft.coordination.internal.serving.ServedState;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Three members with the state machines of a server and default settings, in virtual time. */
class DifferingStoreTest {
    private static final List<Member> MEMBERS = Stream.of("n1", "n2", "n3")
            .map(id -> Member.voter(id, id + ":7000"))
            .toList();

    private final SimulatedWorld world = new SimulatedWorld(1, null);

    private final class Server {
        final KeyValueStore store = new KeyValueStore();
        final RaftNode<Command, Result> node;

        Server(Member self) {
            ServedState locks = new ServedState();
            store.dependOn(locks);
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
                    store,
                    Map.of("coordination", locks.machine()),
                    new VirtualNode.Clockwork(
                            process.newThread(),
                            process.newThread(),
                            process.newThread(),
                            process.wallClock(),
                            process::nanoTime,
                            process.nextSeed()));
            node.start().subscribe(null, DifferingStoreTest.this::fail);
        }
    }

    @Test
    void aMemberWithAnotherValueRaisesTheAlarmAlone() {
        List<Server> servers = MEMBERS.stream().map(Server::new).toList();
        pass(10);
        Server damaged = servers.stream()
                .filter(each -> !each.node.status().leadership().leading())
                .findFirst()
                .orElseThrow();
        damaged.node.propose(put("a", "1")).subscribe(null, this::fail);
        pass(10);
        assertThat(servers)
                .allSatisfy(each -> assertThat(each.node.status().alarms()).isEmpty());

        servers.forEach(each ->
                each.store.apply(new Committed<>(1, 1, Instant.EPOCH, 1, put("a", each.equals(damaged) ? "3" : "2"))));
        damaged.node.propose(put("b", "1")).subscribe(null, this::fail);
        pass(65);

        assertThat(servers)
                .filteredOn(each -> !each.node.status().alarms().isEmpty())
                .containsExactly(damaged);
        assertThat(damaged.node.status().alarms()).singleElement().satisfies(alarm -> {
            assertThat(alarm.kind()).isEqualTo(Alarm.Kind.STATE_DIFFERS);
            assertThat(alarm.message())
                    .as("the server's status reads the index")
                    .containsPattern(" at index \\d+");
        });
    }

    private static Command put(String key, String value) {
        return Commands.put(Key.of(key), StoreFixture.bytes(value), Commands.always());
    }

    private void pass(long seconds) {
        long limit = world.now() + TimeUnit.SECONDS.toNanos(seconds);
        boolean goesOn = true;
        while (goesOn) {
            goesOn = world.step(limit);
        }
        assertThat(world.report(1).violation()).isNull();
    }

    private void fail(Throwable error) {
        world.violation(error.toString());
    }
}
