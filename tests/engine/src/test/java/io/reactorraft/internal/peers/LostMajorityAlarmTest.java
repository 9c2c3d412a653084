package io.reactorraft.internal.peers;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.ILoggingEvent;
import io.reactorraft.Alarm;
import io.reactorraft.ClusterSteps;
import io.reactorraft.LogLines;
import io.reactorraft.VirtualCluster;
import io.reactorraft.spi.PeerStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class LostMajorityAlarmTest {
    private final VirtualCluster cluster = new VirtualCluster(3, 3).started();
    private final String survivor = cluster.leader();
    private final List<String> others = ClusterSteps.others(cluster, survivor);

    @Test
    void theSurvivorSaysOnceWhomItMissesAndHowToGoOn() {
        others.forEach(this::lose);

        assertThat(saidIn(LostMajorityAlarm.TIMEOUT.minusSeconds(1))).isEmpty();
        assertThat(saidIn(Duration.ofMinutes(2)))
                .singleElement()
                .asString()
                .contains(others.get(0) + " at " + cluster.member(others.get(0)).address())
                .contains("forceNewCluster(\"" + survivor + "\", "
                        + cluster.log(survivor).lastIndex());
    }

    @Test
    void aLostMinorityIsNoReasonToAdviseTheLastResort() {
        lose(others.get(0));

        assertThat(saidIn(Duration.ofMinutes(2))).isEmpty();
    }

    @Test
    void aRemovedMemberThatNobodyCanTellRaisesAnAlarm() {
        String removed = others.get(0);
        cluster.pass(Duration.ofSeconds(1));
        cluster.network.isolate(removed);
        cluster.node(survivor).membership().remove(removed).subscribe();

        cluster.pass(LostMajorityAlarm.TIMEOUT.minusSeconds(1));
        assertThat(cluster.node(removed).status().alarms()).isEmpty();
        cluster.pass(Duration.ofSeconds(5));
        assertThat(cluster.node(removed).status().alarms())
                .extracting(Alarm::kind)
                .containsExactly(Alarm.Kind.NO_LEADER);
    }

    private void lose(String id) {
        cluster.kill(id);
        cluster.network.knows(new PeerStatus(id, false, Instant.EPOCH, null, null, null, null, null, null));
    }

    private List<String> saidIn(Duration time) {
        return LogLines.of(LostMajorityAlarm.class, () -> cluster.pass(time)).stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line.startsWith("default/" + survivor))
                .toList();
    }
}
