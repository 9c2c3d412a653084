package io.reactorraft.internal.discovery.list;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.internal.discovery.Answer;
import io.reactorraft.internal.discovery.InstanceList;
import io.reactorraft.proto.SearchNote;
import io.reactorraft.proto.SearchRank;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BootstrapRuleTest {

    private static final SearchNote OWN =
            searches(SearchRank.newBuilder().setId("m").setFirstTerm(5).setIndex(5));
    private static final SearchRank.Builder WORSE = SearchRank.newBuilder().setId("a");

    private final BootstrapRule rule = new BootstrapRule(0, Duration.ofSeconds(40));

    private static SearchNote searches(SearchRank.Builder rank) {
        return SearchNote.newBuilder()
                .setPhase(SearchNote.Phase.SEARCHES)
                .setRank(rank)
                .build();
    }

    private boolean allows(@Nullable SearchNote... notes) {
        return rule.allows(
                OWN,
                true,
                Arrays.stream(notes).map(note -> new Answer("x:1", note, "")).toList(),
                0);
    }

    @BeforeEach
    void beginRound() {
        rule.beginRound(OWN, 0);
    }

    @Test
    void aBootstrapIsAllowedOnlyIfAllOtherInstancesSearch() {
        SearchNote agrees = searches(WORSE);

        assertThat(allows(agrees, agrees)).isTrue();
        assertThat(allows(agrees, agrees, null)).isFalse();
        assertThat(allows(
                        agrees,
                        agrees.toBuilder().setPhase(SearchNote.Phase.NOT_YET).build()))
                .isFalse();
        assertThat(allows(
                        agrees,
                        agrees.toBuilder().setPhase(SearchNote.Phase.JOINS).build()))
                .isFalse();
    }

    @Test
    void aBootstrapIsAllowedOnlyToTheNewestStateAndThenTheLowestId() {
        assertThat(allows(searches(OWN.getRank().toBuilder().setId("z")))).isTrue();
        assertThat(allows(searches(OWN.getRank().toBuilder().setId("a")))).isFalse();
        assertThat(allows(searches(OWN.getRank().toBuilder().setId("z").setIndex(6))))
                .isFalse();
        assertThat(allows(searches(OWN.getRank().toBuilder().setFirstTerm(6).setIndex(2))))
                .isFalse();
        assertThat(allows(searches(OWN.getRank().toBuilder().setId("a").setBarred(true))))
                .isTrue();
    }

    @Test
    void aBootstrapIsRefusedIfABetterInstanceHasAskedDuringTheRound() {
        rule.asked(OWN, searches(WORSE), false, 0);
        assertThat(allows()).isTrue();

        rule.asked(OWN, searches(OWN.getRank().toBuilder().setId("a")), true, 0);
        assertThat(allows()).isFalse();

        rule.beginRound(OWN, 0);
        assertThat(allows())
                .as("the next round, since the list has dropped the asker")
                .isTrue();
    }

    @Test
    void aBootstrapIsRefusedForTheSettleTimeAfterABetterListedInstanceHasAsked() {
        long settle = Duration.ofSeconds(40).toNanos();
        rule.asked(OWN, searches(OWN.getRank().toBuilder().setId("a")), false, 0);

        rule.beginRound(OWN, settle - 1);
        assertThat(rule.allows(OWN, true, List.of(), settle)).isFalse();

        rule.beginRound(OWN, settle);
        assertThat(rule.allows(OWN, true, List.of(), settle)).isTrue();
    }

    @Test
    void aBootstrapIsRefusedIfTheRoundIsLateOrTheInstanceIsUnlistedOrHadNotSettled() {
        assertThat(rule.allows(OWN, true, List.of(), InstanceList.MAX_ROUND.toNanos() + 1))
                .isFalse();
        assertThat(rule.allows(OWN, false, List.of(), 0)).isFalse();

        rule.beginRound(OWN.toBuilder().setPhase(SearchNote.Phase.NOT_YET).build(), 0);
        assertThat(allows()).isFalse();
    }
}
