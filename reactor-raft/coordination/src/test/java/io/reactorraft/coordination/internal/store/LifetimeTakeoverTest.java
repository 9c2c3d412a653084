package io.reactorraft.coordination.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.Discovery;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.coordination.Wiring;
import io.reactorraft.coordination.internal.replica.PartGroup;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.internal.node.NodeFactory;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.testkit.internal.memory.InMemoryGroupStore;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import io.reactorraft.testkit.internal.processes.VirtualInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One instance after another, in virtual time. Only the group's store, which is a database in production, passes from each to the next. */
class LifetimeTakeoverTest {
    private final SimulatedWorld world = new SimulatedWorld(1, null);
    private final InMemoryGroupStore database = new InMemoryGroupStore();

    private final class Instance {
        final SimulatedProcess process;
        final RaftNode<?, ?> node;
        final SharedMap<String> map;
        final Set<String> everSeen = new TreeSet<>();
        Set<String> keys = Set.of();

        Instance(Duration clockError) {
            this("10.0.0.1:7001", clockError);
        }

        Instance(String address, Duration clockError) {
            process = world.newProcess(address, clockError.toMillis());
            node = VirtualInstance.create(
                    process,
                    new VirtualInstance.Settings(
                            Discovery.inStore(database),
                            Map.of(),
                            RaftConfig.defaults(),
                            Duration.ofSeconds(40),
                            5,
                            RaftMetrics.NONE),
                    NodeFactory.noStateMachine(),
                    Map.of("coordination", Coordination.state()),
                    () -> new InMemoryLogStore(process.newDisk()));
            Workers workers = new Workers(process.newThread(), process.newThread(), process::nanoTime);
            map = Wiring.start(new PartGroup(node), workers, Limits.DEFAULT_SESSION_TIME)
                    .map("shared", Codec.utf8());
            map.watch().subscribe(entries -> {
                keys = Set.copyOf(entries.keySet());
                everSeen.addAll(keys);
            });
            node.start().subscribe();
        }
    }

    private void passUntilSecond(long second) {
        boolean goesOn = true;
        while (goesOn) {
            goesOn = world.step(TimeUnit.SECONDS.toNanos(second));
        }
        assertThat(world.report(1).violation()).isNull();
    }

    /** The deadlines are at the seconds 100 and 300. */
    private Instance firstInstanceWithKeys() {
        Instance first = new Instance(Duration.ZERO);
        passUntilSecond(30);
        first.map.register("registered", "a").subscribe();
        first.map
                .transaction()
                .put("permanent", "b")
                .put("short", "c", Duration.ofSeconds(70))
                .put("long", "d", Duration.ofSeconds(270))
                .commit()
                .subscribe();
        passUntilSecond(60);
        assertThat(first.keys).containsOnly("registered", "permanent", "short", "long");
        return first;
    }

    @Test
    void theFirstGroupInADatabaseKnowsLifetimesBeforeTheirFirstUse() {
        Instance first = new Instance(Duration.ZERO);
        passUntilSecond(30);

        assertThat(first.node.status().parts().get(0).version()).isEqualTo(5);
    }

    @Test
    @Tag("slow")
    void aSurvivorsWatchSeesNoOldStateWhileTheStoredLogIsReplayed() {
        Instance leader = firstInstanceWithKeys();
        Instance second = new Instance("10.0.0.2:7001", Duration.ZERO);
        Instance survivor = new Instance("10.0.0.3:7001", Duration.ZERO);
        passUntilSecond(80);
        List<Boolean> hadTheKey = new ArrayList<>();
        survivor.map.watch().subscribe(entries -> hadTheKey.add(entries.containsKey("permanent")));
        passUntilSecond(81);

        survivor.process.moveTo(1, false);
        leader.map.put("last", "e").subscribe();
        passUntilSecond(82);
        leader.process.kill();
        second.process.kill();
        passUntilSecond(280);

        assertThat(survivor.keys).contains("last");
        assertThat(hadTheKey).containsOnly(true);
    }

    /** The next instance writes no key, so it has to agree on the rules for lifetimes by itself. */
    @Test
    @Tag("slow")
    void aTakeoverDropsSessionKeysAndKeepsDeadlines() {
        firstInstanceWithKeys().process.kill();
        passUntilSecond(120);

        Instance next = new Instance(Duration.ZERO);

        passUntilSecond(180);
        assertThat(next.everSeen).doesNotContain("registered");
        assertThat(next.keys).containsOnly("permanent", "long");
        passUntilSecond(299);
        assertThat(next.keys).containsOnly("permanent", "long");
        passUntilSecond(302);
        assertThat(next.keys).containsOnly("permanent");
    }

    /** By the clock of the next instance the key is not due yet, so the key would stay if the database still had it. */
    @Test
    void anExpiredKeyDoesNotComeBackWithATakeover() {
        Instance first = firstInstanceWithKeys();
        passUntilSecond(120);
        first.process.kill();

        Instance next = new Instance(Duration.ofHours(-1));

        passUntilSecond(180);
        assertThat(next.everSeen).containsOnly("permanent", "long");
    }
}
