package io.reactorraft.internal.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.Standing;
import io.reactorraft.spi.PeerStatus;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class FullDiskVotersTest {
    private static PeerStatus full(String id) {
        Standing told =
                Standing.newBuilder().setLogFull("the disk of /tmp is full").build();
        return new PeerStatus(id, true, Instant.EPOCH, null, null, null, null, null, told);
    }

    private static PeerStatus away(String id) {
        return new PeerStatus(id, false, Instant.EPOCH, null, null, null, null, null, null);
    }

    private static List<Alarm> alarms(String leaderId, PeerStatus... peers) {
        return FullDiskVoters.alarms(
                List.of(peers),
                ConfState.newBuilder().addAllVoters(List.of("a", "b", "c")).build(),
                leaderId);
    }

    @Test
    void aFullLeaderOrAFullVoterThatTheMajorityNeedsIsNamed() {
        assertThat(alarms("b", full("b")).toString()).contains("on 'b', the disk of /tmp is full");
        assertThat(alarms("a", full("b"), full("c"))).hasSize(1);
        assertThat(alarms("a", full("b"), away("c"))).hasSize(1);
    }

    @Test
    void disksAreNotBlamedIfTheGroupDoesNotNeedThem() {
        assertThat(alarms("a", full("b"), full("learner"))).isEmpty();
        assertThat(alarms("", away("b"), away("c"), full("learner"))).isEmpty();
    }
}
