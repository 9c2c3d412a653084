package io.reactorraft.internal.apply;

import static io.reactorraft.ClusterSteps.skipWhereHalted;
import static io.reactorraft.VirtualCluster.Journal.HALF;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftConfig;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.VirtualCluster.Locks;
import io.reactorraft.harness.Campaigns;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Commands on which the application's state machine or that of a part fails, while members come and go. */
@Tag("slow")
class UndonePartsTest {
    private static final List<String> ALL = List.of("n1", "n2", "n3");

    @ParameterizedTest
    @MethodSource("seeds")
    void allStateMachinesAgreeWhateverHappensMeanwhile(long seed) {
        Random random = new Random(seed);
        VirtualCluster cluster = new VirtualCluster(seed, 3)
                .config(RaftConfig.defaults().withKeepEntries(2).withSnapshotPause(Duration.ofMillis(100)));
        cluster.network.askPeers();
        boolean isThereAtFirst = random.nextBoolean();
        if (isThereAtFirst) {
            ALL.forEach(id -> cluster.part(id, "locks", 1));
        }
        cluster.started();
        for (int step = 0; step < 50; step++) {
            String id = ALL.get(random.nextInt(3));
            if (!isThereAtFirst && step > 10 && step <= 13) {
                id = ALL.get(step - 11);
                cluster.part(id, "locks", 1);
                cluster.kill(id);
                cluster.start(id);
                cluster.pass(Duration.ofSeconds(5));
            }
            boolean hasPart = isThereAtFirst || step > 13;
            switch (random.nextInt(11)) {
                case 0 -> Told.of(cluster.node(id).propose(HALF));
                case 1 -> Told.of(cluster.node(id).snapshot());
                case 2 -> {
                    cluster.kill(id);
                    cluster.start(id);
                }
                case 3 -> cluster.network.isolate(id);
                case 4, 5 -> cluster.network.heal();
                case 6, 7 -> Told.of(cluster.node(id).propose("w" + step));
                default -> {
                    if (hasPart) {
                        Told.of(cluster.node(id).part(Locks.class).propose(random.nextInt(4) == 0 ? HALF : "l" + step));
                    }
                }
            }
            cluster.pass(Duration.ofMillis(random.nextInt(400)));
            skipWhereHalted(cluster);
        }
        cluster.network.heal();
        for (int i = 0; i < 30; i++) {
            cluster.pass(Duration.ofSeconds(10));
            skipWhereHalted(cluster);
        }
        String leader = cluster.leader();
        Told.of(cluster.node(leader).part(Locks.class).propose("last"))
                .after(cluster)
                .value();
        cluster.pass(Duration.ofSeconds(10));
        List<String> written = cluster.applied(leader);
        List<String> locked = cluster.part(leader, "locks").commands;
        assertThat(written).doesNotContain(HALF).doesNotHaveDuplicates();
        assertThat(locked).doesNotContain(HALF).doesNotHaveDuplicates().endsWith("last");
        ALL.stream().filter(id -> cluster.node(id).status().alarms().isEmpty()).forEach(id -> {
            assertThat(cluster.applied(id)).as("seed %d, %s", seed, id).isEqualTo(written);
            assertThat(cluster.part(id, "locks").commands)
                    .as("seed %d, %s", seed, id)
                    .isEqualTo(locked);
        });
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Campaigns.share(12, 4));
    }

    @Tag("campaign")
    @ParameterizedTest
    @MethodSource("furtherSeeds")
    void allStateMachinesAgreeOnFurtherSeeds(long seed) {
        allStateMachinesAgreeWhateverHappensMeanwhile(seed);
    }

    static LongStream furtherSeeds() {
        return LongStream.rangeClosed(13, 12 + Campaigns.share(160, 1));
    }
}
