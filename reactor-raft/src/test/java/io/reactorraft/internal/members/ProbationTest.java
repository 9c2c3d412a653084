package io.reactorraft.internal.members;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ProbationTest {

    private final UnstableVoterDelay probation = new UnstableVoterDelay();
    private long second = -1_000;

    /** The member loses its vote. Returns the seconds until it may vote again. */
    private long loseVote(String id) {
        long lost = second;
        probation.lostVote(id, TimeUnit.SECONDS.toNanos(second));
        while (probation.delays(id, TimeUnit.SECONDS.toNanos(second))) {
            second++;
        }
        return second - lost;
    }

    @Test
    void theDelayDoublesUpToItsLimit() {
        assertThat(LongStream.range(0, 7).map(loss -> loseVote("a"))).containsExactly(0L, 2L, 4L, 8L, 16L, 30L, 30L);
    }

    @Test
    void lossesOfLongAgoAndOfOtherMembersDoNotCount() {
        loseVote("a");
        assertThat(loseVote("b")).isZero();

        second += UnstableVoterDelay.FORGOTTEN_AFTER.toSeconds();
        assertThat(loseVote("b")).isZero();
    }
}
