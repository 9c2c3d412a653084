package io.reactorraft.internal.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.spi.Metric;
import io.reactorraft.spi.RaftMetrics;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class HostMetricsTest {
    private final Set<String> groupsWithMeters = new HashSet<>();
    private Runnable beforeAMeterIsMade = () -> {};

    private final HostMetrics metrics = new HostMetrics(new RaftMetrics() {
        @Override
        public void record(Metric metric, String groupId, @Nullable String peerId, long value) {
            beforeAMeterIsMade.run();
            groupsWithMeters.add(groupId);
        }

        @Override
        public void forgetGroup(String groupId) {
            groupsWithMeters.remove(groupId);
        }
    });

    @Test
    void aDeletedGroupGetsNoMeterUntilItsIdIsUsedAgain() {
        metrics.addGroup("orders");
        metrics.record(Metric.PEER_UP, "orders", "h2", 1);
        metrics.forgetGroup("orders");

        metrics.record(Metric.PEER_UP, "orders", "h2", 0);
        metrics.record(Metric.LOG_BYTES, "", null, 4096);
        assertThat(groupsWithMeters).containsExactly("");

        metrics.addGroup("orders");
        metrics.record(Metric.PEER_UP, "orders", "h2", 1);
        assertThat(groupsWithMeters).containsExactlyInAnyOrder("", "orders");
    }

    @Test
    void aValueThatRacesWithTheDeletionLeavesNoMeter() {
        metrics.addGroup("orders");
        beforeAMeterIsMade = () -> metrics.forgetGroup("orders");

        metrics.record(Metric.PEER_UP, "orders", "h2", 0);

        assertThat(groupsWithMeters).isEmpty();
    }
}
