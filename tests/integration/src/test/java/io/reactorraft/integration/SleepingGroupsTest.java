package io.reactorraft.integration;

import static io.reactorraft.integration.RealNodes.SOON;
import static io.reactorraft.integration.RealNodes.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Applied;
import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import io.reactorraft.harness.Java;
import io.reactorraft.spi.Metric;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A sleeping group with default settings and real sockets, in which one member runs on a host of the latest release. */
@Tag("slow")
class SleepingGroupsTest {
    private static final String GROUP = "sum";
    private static final String ASLEEP = "asleep";

    private final String members = "n1=127.0.0.1:%d,n2=127.0.0.1:%d,n3=127.0.0.1:%d"
            .formatted(FreePorts.find(3).toArray());
    private final List<RaftHost> hosts = new ArrayList<>();
    private final Set<String> asleep = ConcurrentHashMap.newKeySet();

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        Flux.fromIterable(hosts).flatMap(RaftHost::stop).blockLast(SOON);
    }

    @Test
    void aGroupSleepsUnderTheLeadersOfBothBuildsAndWakesForAnUpgradeAndARollback() {
        try (ServerProcess released = startReleased()) {
            RaftNode<Long, Long> first = start("n1");
            start("n2");
            released.awaitOut("sum 0"::equals, SOON);
            for (String leader : List.of("n1", "n3")) {
                Mono.defer(() -> first.transferLeadership(leader))
                        .retryWhen(patiently())
                        .block(SOON);
                awaitSleep("n1", "n2");
                RealNodes.await("that n3 sleeps", () -> released.lastOutLine().equals(ASLEEP));
                assertAWriteNeedsNoElection(first);
            }
        }

        RaftNode<Long, Long> upgraded = start("n3");
        upgraded.ready().block(SOON);
        awaitSleep("n1", "n2", "n3");
        assertAWriteNeedsNoElection(upgraded);
        hosts.remove(2).stop().block(SOON);

        try (ServerProcess released = startReleased()) {
            assertThat(released.awaitOut(line -> line.startsWith("sum "), SOON)).isEqualTo("sum 3");
            RealNodes.await("that n3 sleeps", () -> released.lastOutLine().equals(ASLEEP));
        }
    }

    private static void assertAWriteNeedsNoElection(RaftNode<Long, Long> sleeper) {
        long term = sleeper.status().leadership().term();
        long takenNanos = sleeper.status().takenNanos();
        RealNodes.await("a newer status", () -> sleeper.status().takenNanos() != takenNanos);
        assertThat(sleeper.propose(1L).map(Applied::term).block(SOON)).isEqualTo(term);
    }

    private void awaitSleep(String... ids) {
        RealNodes.await("that the group sleeps", () -> asleep.containsAll(List.of(ids)));
    }

    private RaftNode<Long, Long> start(String id) {
        RaftHost host = Host.of(id, directory.resolve(id), members, isAsleep -> {
            if (isAsleep) {
                asleep.add(id);
            } else {
                asleep.remove(id);
            }
        });
        hosts.add(host);
        RaftNode<Long, Long> node = host.group(GROUP, new Sum()).build();
        node.start().block(SOON);
        return node;
    }

    private ServerProcess startReleased() {
        List<String> command = Java.quick()
                .openedToLog()
                .with("-cp", Released.latest().jar() + File.pathSeparator + "target/test-classes")
                .command(Host.class.getName(), directory.resolve("n3").toString(), members);
        return ServerProcess.run(directory.resolve("logs"), "n3", command);
    }

    /** The host n3, on the classes of a release. It prints the sum once, and each change between sleep and work. */
    static final class Host {
        private Host() {}

        static RaftHost of(String id, Path data, String members, Consumer<Boolean> isAsleep) {
            return RaftHost.builder(id)
                    .clusterId("sleep")
                    .dataDir(data)
                    .members(members.split(",", -1))
                    .metrics((metric, group, peer, value) -> {
                        if (metric == Metric.ASLEEP) {
                            isAsleep.accept(value == 1);
                        }
                    })
                    .build();
        }

        /** The arguments are the data directory and the members. */
        public static void main(String[] arguments) {
            Sum sum = new Sum();
            RaftNode<Long, Long> node = of(
                            "n3",
                            Path.of(arguments[0]),
                            arguments[1],
                            isAsleep -> System.out.println(isAsleep ? ASLEEP : "awake"))
                    .group(GROUP, sum)
                    .build();
            System.out.println("sum "
                    + node.start()
                            .then(node.ready())
                            .then(node.read(sum::value).retry())
                            .block());
            node.closed().block();
        }
    }
}
