package io.reactorraft.coordination.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** The clock has no fixed origin, so each rule is also tested across its overflow. */
@ParameterizedClass
@ValueSource(longs = {0, -1, Long.MIN_VALUE, Long.MAX_VALUE - 3_000_000_000L})
class SessionTrustTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final long start;
    private final SessionTrust opened;

    SessionTrustTest(long start) {
        this.start = start;
        this.opened = new SessionTrust(Duration.ofSeconds(15), start);
    }

    @Test
    void theTrustEndsAFifthOfTheSessionTimeBeforeTheLeaderCanEndTheSession() {
        assertThat(opened.holdsAt(start)).isTrue();
        assertThat(opened.remainingNanos(start + 2 * SECOND)).isEqualTo(10 * SECOND);
        assertTrustEndsAfter(opened, 12);
    }

    @Test
    void aConfirmedHeartbeatCountsFromWhenItWasSent() {
        assertTrustEndsAfter(opened.confirmed(start + 5 * SECOND), 17);
    }

    @Test
    void aLateAnswerToAnEarlierHeartbeatChangesNothing() {
        assertTrustEndsAfter(opened.confirmed(start + 5 * SECOND).confirmed(start + SECOND), 17);
    }

    private void assertTrustEndsAfter(SessionTrust trust, int seconds) {
        long end = start + seconds * SECOND;
        assertThat(trust.holdsAt(end - 1)).isTrue();
        assertThat(trust.holdsAt(end)).isFalse();
        assertThat(trust.holdsAt(end + Duration.ofDays(365).toNanos())).isFalse();
    }
}
