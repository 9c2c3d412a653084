package io.reactorraft.internal.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.core.LeaseRounds;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class LeaseTest {
    private static final long TERM = 3;
    private static final long PROMISE = 200_000_000;

    private long nanos;
    private final Lease lease = new Lease(() -> nanos, () -> Instant.EPOCH.plusNanos(nanos), () -> true);

    private void confirmRoundTwo() {
        lease.update(TERM, new LeaseRounds(1, 0, false), PROMISE);
        lease.update(TERM, new LeaseRounds(2, 1, false), PROMISE);
        nanos += PROMISE / 2;
        lease.update(TERM, new LeaseRounds(2, 2, false), PROMISE);
        assertThat(lease.term()).isEqualTo(TERM);
    }

    @Test
    void aLeaseCountsFromTheBeginningOfTheRound() {
        confirmRoundTwo();
        nanos = PROMISE / 10 * 8;
        assertThat(lease.term()).isZero();
    }

    /** Voters that have promised nothing could elect a leader without any of those that have. */
    @Test
    void aLeaseEndsIfNewVotersHaveNotConfirmedIt() {
        confirmRoundTwo();
        lease.update(TERM, new LeaseRounds(2, 1, false), PROMISE);
        assertThat(lease.term()).isZero();
    }
}
