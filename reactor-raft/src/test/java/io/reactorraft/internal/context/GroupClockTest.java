package io.reactorraft.internal.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Member;
import io.reactorraft.Peer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whose clocks count. Times are in hours from when the log was written last. */
class GroupClockTest {

    private static final long HOUR = Duration.ofHours(1).toMillis();
    private static final long LOG = 1_700_000_000_000L;

    private long ownMillis = LOG;
    private long nanos = 5;
    private final GroupClock clock = new GroupClock(() -> Instant.ofEpochMilli(ownMillis), () -> nanos, () -> LOG);

    private void look(@Nullable Long... peers) {
        List<Peer> all = new ArrayList<>();
        Set<String> voters = new LinkedHashSet<>(Set.of("n0"));
        for (int i = 0; i < peers.length; i++) {
            Member member = Member.voter("n" + (i + 1), "host" + i + ":7000");
            Long at = peers[i];
            Duration skew = at == null ? null : Duration.ofMillis(at - ownMillis);
            all.add(new Peer(
                    member,
                    true,
                    null,
                    null,
                    new Peer.Contact(true, Instant.EPOCH, null, null, null, skew),
                    null,
                    null));
            voters.add(member.id());
        }
        clock.update(all, voters, true);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
                    7,        , 7, nobody else votes
                    7, 0      , 0, nobody can tell which of two is right: the log has it that time went on
                    0, 7      , 0, the same
                    7, 0 0    , 0, ahead of a majority
                    0, 7 7    , 7, behind a majority
                    0, 7 -7   , 0, in between
                    7, 0 7    , 7, with a majority
                    7, 0 0 7  , 0, three of four have to say so
                    7, 0 0 7 7, 7, with a majority
                    9, 0 0 1 1, 1, the latest that a majority has reached
                    """)
    void anEntryHasTheTimeThatMostClocksHaveReached(long own, @Nullable String others, long expected, String why) {
        ownMillis = LOG + own * HOUR;
        Long[] peers = others == null
                ? new Long[0]
                : Pattern.compile(" ")
                        .splitAsStream(others.trim())
                        .map(each -> LOG + Long.parseLong(each) * HOUR)
                        .toArray(Long[]::new);
        look(peers);
        assertThat(clock.stamp()).as(why).isEqualTo(LOG + expected * HOUR);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
                     25,   1, 1, 1, this clock is ahead
                    -23,   1, 1, 1, this clock is behind
                      1,  25, 1, 1, a peer is ahead
                     25,   1,  , 1, of two clocks the earlier one counts
                      1,  25,  , 1, the same
                    -23,   1,  , 1, but not a clock that is behind the log
                      1, -23,  , 1, the same
                    """)
    void theEstimateIsTheTimeThatAnEntryGets(long own, long second, @Nullable Long third, long expected, String why) {
        ownMillis = LOG + own * HOUR;
        look(LOG + second * HOUR, third == null ? null : LOG + third * HOUR);
        assertThat(clock.estimate().toEpochMilli())
                .as(why)
                .isEqualTo(LOG + expected * HOUR)
                .isEqualTo(clock.stamp());
    }

    @Test
    void theEstimateGoesOnBetweenTwoProbesThoughThisClockIsSet() {
        look(LOG, LOG);
        nanos += Duration.ofMillis(700).toNanos();
        ownMillis += HOUR;
        assertThat(clock.estimate().toEpochMilli()).isEqualTo(LOG + 700);
    }

    @Test
    void withoutOtherClocksTheEstimateIsThisClockButNeverBeforeTheLog() {
        look(null, null);
        ownMillis = LOG + HOUR;
        assertThat(clock.estimate().toEpochMilli()).isEqualTo(ownMillis);
        ownMillis = LOG - HOUR;
        assertThat(clock.estimate().toEpochMilli()).isEqualTo(LOG);
    }

    @Test
    void aClockThatIsSetBetweenTwoProbesMovesNothing() {
        look(LOG, LOG);
        ownMillis += HOUR;
        assertThat(clock.stamp()).isEqualTo(LOG);
        look(LOG + HOUR, LOG + HOUR); // as measured before
        assertThat(clock.stamp()).isEqualTo(LOG);
        look(LOG + HOUR, LOG + HOUR);
        assertThat(clock.stamp()).isEqualTo(LOG);
        look(LOG, LOG);
        assertThat(clock.stamp()).isEqualTo(LOG);
    }

    @Test
    void aNewLeaderHearsTheOthersBeforeItBelievesItsOwnClock() {
        ownMillis += 3 * HOUR;
        look(null, null);
        assertThat(clock.stamp()).isEqualTo(LOG);
        nanos += GroupClock.FIRST_PROBES.toNanos();
        ownMillis += GroupClock.FIRST_PROBES.toMillis();
        assertThat(clock.stamp()).as("this transport tells no time").isEqualTo(ownMillis);
    }

    @Test
    void aLeaderThatLosesItsConnectionsDoesNotTurnToItsOwnClock() {
        look(LOG, LOG);
        assertThat(clock.stamp()).isEqualTo(LOG);
        long passed = GroupClock.FIRST_PROBES.plusSeconds(1).toMillis();
        nanos += Duration.ofMillis(passed).toNanos();
        ownMillis += passed + HOUR;
        look(null, null);
        assertThat(clock.stamp()).isEqualTo(LOG + passed);
    }

    @Test
    void nothingIsSetBackWhereMostClocksAreUnknown() {
        look(null, null);
        assertThat(clock.corrected()).isEqualTo(ownMillis);
    }

    @Test
    void smallDifferencesAreNone() {
        ownMillis = LOG + 9_000;
        look(LOG, LOG);
        assertThat(clock.stamp()).isEqualTo(ownMillis);
        assertThat(clock.estimate().toEpochMilli()).isEqualTo(ownMillis);
    }
}
