package io.reactorraft.replicated;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SharedSettingsTest {

    /** A leader proposes that without having applied the decision, which is in the log already. */
    @Test
    void allowingCommandsDoesNotChangeTheDecisionOnLeaseReads() {
        for (boolean leases : List.of(true, false)) {
            SharedSettings decided = SharedSettings.AT_FIRST
                    .changedBy(SharedSettings.decision(!leases))
                    .changedBy(SharedSettings.decision(leases));
            assertThat(decided.leaseReads()).isEqualTo(leases);
            assertThat(decided.changedBy(SharedSettings.allowingCommands())).isEqualTo(decided);
        }
    }
}
