package io.reactorraft.internal.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.TestContext;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.Program;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.RecordedCodecs;
import io.reactorraft.replicated.Effects;
import io.reactorraft.replicated.Roster;
import io.reactorraft.replicated.SharedSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import reactor.test.scheduler.VirtualTimeScheduler;

class CodecSurveyTest {
    private static final Map<String, String> CODECS = Map.of("", "release 1");

    private final Roster roster = new Roster(
            ConfState.newBuilder().addVoters("n1").addVoters("n2").build(),
            Map.of("n1", member("n1"), "n2", member("n2")),
            Map.of(),
            Set.of(),
            null,
            Roster.Beginnings.NONE);

    private static Member member(String id) {
        return Member.newBuilder().setId(id).addAddresses(id + ":7000").build();
    }

    /** The log records the same codecs for both members. */
    private AppliedView view() {
        Program program = new Program(1, List.of(), Map.of(), part -> 1, CODECS, Set.of());
        RecordedCodecs recorded = RecordedCodecs.newBuilder()
                .addReleases(RecordedCodecs.Release.newBuilder()
                        .putAllDescriptions(CODECS)
                        .addMembers("n1")
                        .addMembers("n2"))
                .build();
        return new AppliedView(
                program,
                1,
                0,
                roster,
                SharedSettings.AT_FIRST,
                recorded,
                1,
                new TreeMap<>(),
                0,
                true,
                false,
                0,
                0,
                new Effects(0));
    }

    /** It may come back with another release. */
    @Test
    void aMemberThatASleepLeavesOutStillOwesItsAnswer() {
        NodeContext node = TestContext.of(VirtualTimeScheduler.create());
        MemberDirectory members = new MemberDirectory(node.settings().self());
        members.membersChanged(roster);
        CodecSurvey survey = new CodecSurvey(node, members, this::view);

        assertThat(survey.tick(2, List.of("n2"))).isNull();

        assertThat(survey.isSettledWithout(List.of("n2"))).isTrue();
        assertThat(survey.isSettledWithout(List.of())).isFalse();
    }
}
