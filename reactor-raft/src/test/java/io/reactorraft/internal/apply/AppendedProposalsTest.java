package io.reactorraft.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftException;
import io.reactorraft.internal.request.PendingProposal;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.Payload;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AppendedProposalsTest {
    private final AppendedProposals<String> appended = new AppendedProposals<>("n1");
    private final List<String> told = new ArrayList<>();

    private void append(long term, long index, int entries) {
        List<Payload> drafts = Collections.nCopies(entries, Payload.getDefaultInstance());
        PendingProposal<String> proposal = new PendingProposal<>(drafts, 1_000, false, new PendingProposal.Outcome<>() {
            @Override
            public void applied(long term, long index, @Nullable String result) {
                told.add(index + " " + result);
            }

            @Override
            public void failed(RaftException failure) {
                told.add(String.valueOf(failure.getMessage()));
            }

            @Override
            public void withdrawn() {
                told.add("withdrawn");
            }
        });
        assertThat(proposal.markAppended()).isTrue();
        for (int i = 0; i < entries; i++) {
            appended.add(term, index + i, proposal);
        }
    }

    private static Entry entry(long term, long index) {
        return Entry.newBuilder().setTerm(term).setIndex(index).build();
    }

    @Test
    void eachEntryHasItsOwnAnswer() {
        append(2, 5, 1);
        append(2, 6, 2);
        append(2, 9, 1);
        appended.applied(entry(2, 5), "a");
        appended.applied(entry(2, 6), "b");
        appended.applied(entry(2, 7), "c");
        appended.applied(entry(2, 8), "of nobody here");
        assertThat(appended.isAwaited(entry(2, 8))).isFalse();
        assertThat(appended.isAwaited(entry(2, 9))).isTrue();
        appended.fail(entry(2, 9), new RaftException.Rejected("no"));
        assertThat(told).containsExactly("5 a", "6 b", "7 c", "no");
        assertThat(appended.isEmpty()).isTrue();
    }

    @Test
    void entriesOfAnEarlierTermAnswerNobody() {
        append(4, 9, 1);
        appended.applied(entry(3, 8), "old");
        assertThat(told).isEmpty();
        appended.applied(entry(4, 9), "mine");
        assertThat(told).containsExactly("9 mine");
    }

    @Test
    void aProposalThatTheLogHasPassedHasAnUnknownOutcome() {
        append(2, 5, 1);
        append(2, 8, 1);
        append(4, 8, 1);
        appended.applied(entry(4, 8), "mine");
        assertThat(told)
                .containsExactly(
                        "the log went on without an answer for index 5; it may be applied",
                        "the log went on without an answer for index 8; it may be applied",
                        "8 mine");
    }

    @Test
    void theEndOfALeadershipAndLatenessTellThoseConcerned() {
        append(2, 5, 1);
        append(3, 6, 1);
        appended.leadershipLost(3);
        assertThat(told).hasSize(1).first().asString().contains("leadership was lost before index 5");
        appended.tick(999);
        assertThat(appended.isEmpty()).isFalse();
        appended.tick(1_000);
        assertThat(told).hasSize(2).last().asString().contains("no outcome within the time limit");
        assertThat(appended.isEmpty()).isTrue();
    }
}
