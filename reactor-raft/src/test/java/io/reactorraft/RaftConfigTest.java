package io.reactorraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.reactorraft.internal.loop.Ticker;
import io.reactorraft.replicated.SharedSettings;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Test;

class RaftConfigTest {

    @Test
    void aWitherChangesOneThingInACopy() {
        RaftConfig changed = RaftConfig.defaults().withRequestTimeout(Duration.ofSeconds(3));
        assertThat(changed.requestTimeout()).isEqualTo(Duration.ofSeconds(3));
        assertThat(changed.electionTimeout()).isEqualTo(Duration.ofSeconds(1));
        assertThat(RaftConfig.defaults().requestTimeout()).isEqualTo(Duration.ofSeconds(10));
    }

    @Test
    void theElectionTimeoutIsCountedInHeartbeats() {
        assertThat(Ticker.electionTicks(RaftConfig.defaults())).isEqualTo(10);
        for (long millis : new long[] {41, 49, 50}) {
            assertThat(Ticker.electionTicks(
                            RaftConfig.defaults().withTimeouts(Duration.ofMillis(10), Duration.ofMillis(millis))))
                    .as("a promise that is no shorter than %d ms", millis)
                    .isEqualTo(5);
        }
    }

    @Test
    void whatMakesNoSenseIsRefusedByName() {
        RaftConfig defaults = RaftConfig.defaults();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> defaults.withElectionTimeout(Duration.ofMillis(200)))
                .withMessageContaining("electionTimeout must be at least 3 heartbeat intervals");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> defaults.withRequestTimeout(Duration.ZERO))
                .withMessageContaining("requestTimeout");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> defaults.withMaxInflightBytes(1))
                .withMessageContaining("maxInflightBytes");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> defaults.withMaxPendingBytes(1))
                .withMessageContaining("maxPendingBytes");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> defaults.withMaxProposalBytes(9L << 20))
                .withMessageContaining("maxProposalBytes");
    }

    @Test
    void neverIsAVeryLongTimeAndNoError() {
        Duration never = ChronoUnit.FOREVER.getDuration();
        RaftConfig patient = RaftConfig.defaults()
                .withSlowSync(never)
                .withSlowApply(never)
                .withRequestTimeout(never)
                .withStopGrace(never)
                .withSnapshotPause(never);
        for (Duration each : List.of(
                patient.slowSync(),
                patient.slowApply(),
                patient.requestTimeout(),
                patient.stopGrace(),
                patient.snapshotPause())) {
            assertThat(each.toNanos()).isGreaterThan(Duration.ofDays(10_000).toNanos());
        }
    }

    @Test
    void whatTheGroupAgreesOnAndWhatBoundsAStreamIsCheckedToo() {
        RaftConfig defaults = RaftConfig.defaults();
        assertThat(SharedSettings.of(defaults)).isEqualTo(SharedSettings.AT_FIRST);
        assertThat(defaults.withLeaseReads(true).leaseReads()).isTrue();
        assertThat(defaults.proposeAllWindow()).isEqualTo(4_096);
        assertThat(defaults.slowSync()).isEqualTo(Duration.ofSeconds(1));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> defaults.withSessionTimeout(Duration.ZERO))
                .withMessageContaining("sessionTimeout");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> defaults.withSlowSync(Duration.ZERO))
                .withMessageContaining("slowSync");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> defaults.withProposeAllWindow(0))
                .withMessageContaining("proposeAllWindow");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> defaults.withMaxSessions(0))
                .withMessageContaining("maxSessions");
    }

    @Test
    void aTemporaryLogChangesOnlyWhatWasNotSet() {
        RaftConfig usual = RaftConfig.defaults();
        RaftConfig set = usual.withSnapshotLogBytes(usual.snapshotLogBytes())
                .withSnapshotPause(usual.snapshotPause())
                .withKeepEntries(usual.keepEntries());

        assertThat(set.forTemporaryLog()).usingRecursiveComparison().isEqualTo(set);
        assertThat(usual.forTemporaryLog().snapshotLogBytes()).isEqualTo(2 << 20);
        assertThat(usual.withSnapshotEntries(10).forTemporaryLog().snapshotPause())
                .isEqualTo(usual.snapshotPause());
    }
}
