package io.reactorraft.internal.snapshot;

import static io.reactorraft.ClusterSteps.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.MemoryLog;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.spi.LogStore.Holder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a node does for a log that it shares with other groups. */
class SharedLogPressureTest {
    private static final Duration SOON = Duration.ofSeconds(3);

    private final VirtualCluster cluster = new VirtualCluster(79, 1).started();
    private final MemoryLog log = cluster.log("n1");

    @BeforeEach
    void writeALittle() {
        write(cluster, "n1", 0, 3);
    }

    @Test
    void anIdleNodeLetsGoOfWhatTheBudgetAsksForAndKeepsTheRest() {
        cluster.pass(Duration.ofMinutes(1));
        long due = log.lastIndex() - 1;
        assertThat(due).isPositive();

        log.asksToCompact(due);
        cluster.pass(SOON);
        assertThat(log.firstIndex()).isEqualTo(due + 1);

        cluster.pass(Duration.ofMinutes(1));
        assertThat(cluster.snapshots("n1").saved()).isEqualTo(1);
    }

    @Test
    void noSnapshotIsTakenThatCouldNotReplaceTheEntries() {
        log.asksToCompact(1_000);
        cluster.pass(Duration.ofMinutes(1));

        assertThat(cluster.snapshots("n1").saved()).isZero();
    }

    @Test
    void aNodeThatIsStuckBeforeUncommittedEntriesLetsGoOfTheOthersOnce() {
        VirtualCluster three = new VirtualCluster(79, 3).started();
        three.pass(SOON);
        String leader = three.leader();
        write(three, leader, 0, 3);
        MemoryLog stuck = three.log(leader);
        long applied = stuck.lastIndex();
        three.network.isolate(leader);
        Told.of(three.node(leader).propose("uncommitted"));
        three.pass(SOON);
        assertThat(stuck.lastIndex()).isGreaterThan(applied);

        stuck.asksToCompact(stuck.lastIndex());
        three.pass(Duration.ofMinutes(1));

        assertThat(stuck.firstIndex()).isEqualTo(applied + 1);
        assertThat(three.snapshots(leader).saved()).isEqualTo(1);
    }

    @Test
    void anAlarmNamesTheGroupsThatHoldTheLogForAsLongAsTheyDo() {
        List<Holder> holders = new ArrayList<>(List.of(new Holder("halted", 2L << 30, true)));
        for (int tenant = 0; tenant < SharedLogPressure.MAX_NAMED + 2; tenant++) {
            holders.add(new Holder("tenant-" + tenant, 300L << 20, false));
        }

        log.isHeldBy(holders);
        cluster.pass(SOON);

        assertThat(cluster.node("n1").status().alarms()).singleElement().satisfies(alarm -> {
            assertThat(alarm.kind()).isEqualTo(Alarm.Kind.LOG_HELD);
            assertThat(alarm.message())
                    .contains("No node runs for group 'tenant-0' (holds 300 MiB)", "and 2 more", "RaftHost.delete")
                    .contains("old entries of group 'halted'");
        });
        log.isHeldBy(List.of());
        cluster.pass(SOON);
        assertThat(cluster.node("n1").status().alarms()).isEmpty();
    }
}
