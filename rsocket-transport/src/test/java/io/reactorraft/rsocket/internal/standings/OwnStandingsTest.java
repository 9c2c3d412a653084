package io.reactorraft.rsocket.internal.standings;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.proto.ProbeReply;
import io.reactorraft.proto.Standing;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OwnStandingsTest {
    private static final int GROUPS = 1_000;

    private final OwnStandings standings = new OwnStandings();
    private long known;

    private static Standing inTerm(long term) {
        return Standing.newBuilder().setTerm(term).build();
    }

    private ProbeReply probe() {
        ProbeReply reply = standings.since(known).build();
        known = reply.getVersion();
        return reply;
    }

    @BeforeEach
    void aPeerKnowsAllGroups() {
        for (int group = 0; group < GROUPS; group++) {
            standings.joined("g" + group, inTerm(1));
        }
        assertThat(probe().getStandingsCount()).isEqualTo(GROUPS);
    }

    @Test
    void onlyChangesAreToldAndEachOnce() {
        standings.note("g1", inTerm(1));
        standings.note("g2", inTerm(2));
        standings.note("stranger", inTerm(2));
        standings.joined("new", inTerm(1));

        ProbeReply reply = probe();

        assertThat(reply.getIsPartial()).isTrue();
        assertThat(reply.getStandingsList()).extracting(Standing::getGroupId).containsExactlyInAnyOrder("g2", "new");
        assertThat(probe().getStandingsList()).isEmpty();
    }

    @Test
    void anUnchangedStandingIsNotBuiltAgain() {
        assertThat(standings.note("g1", inTerm(1))).isSameAs(standings.note("g1", inTerm(1)));
    }

    @Test
    void allAreToldOnceAfterAGroupHasLeft() {
        standings.left("g1");

        ProbeReply reply = probe();

        assertThat(reply.getIsPartial()).isFalse();
        assertThat(reply.getStandingsCount()).isEqualTo(GROUPS - 1);
        assertThat(probe().getIsPartial()).isTrue();
    }

    @Test
    void aPeerThatNamesNoVersionOrAnUnknownOneIsToldAll() {
        for (long version : new long[] {0, known + 1, -1}) {
            assertThat(standings.since(version).getIsPartial()).isFalse();
            assertThat(standings.since(version).getStandingsCount()).isEqualTo(GROUPS);
        }
    }
}
