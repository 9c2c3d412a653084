package io.reactorraft.internal.check;

import static io.reactorraft.Alarm.Kind.APPLIER_HALTED;
import static io.reactorraft.Alarm.Kind.OUTCOME_DIFFERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Committed;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.stream.Position;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

class OtherOutcomeTest {
    private final Boxes group = new Boxes(3);

    @Test
    void aReplayWithAChangedRuleHaltsAndNamesTheCommand() {
        group.startAll(() -> new Box(4));
        group.write(1);
        long index = group.write(3);
        String leader = group.leader();
        String changed = group.followers().get(0);
        group.pass(2);

        group.restart(changed, new Box(2));

        assertThat(group.alarms(changed)).containsExactly(APPLIER_HALTED, OUTCOME_DIFFERS);
        assertThat(group.message(changed, APPLIER_HALTED))
                .contains("the leader " + leader + " accepted the command at index " + index + ",")
                .contains("this member rejected it", "with the code that " + leader + " ran", "halt-on-other-outcome");
        assertThatThrownBy(() -> group.await(group.node(changed).ready()))
                .hasCauseInstanceOf(RaftException.Stopped.class);
        assertThatThrownBy(() -> group.await(group.node(changed).read(() -> 1)))
                .hasCauseInstanceOf(RaftException.Stopped.class);

        group.restart(changed, new Box(4));

        assertThat(group.alarms(changed)).isEmpty();
        assertThat(group.box(changed).sum).isEqualTo(4);
    }

    @Test
    void aFollowerThatAcceptsWhatTheGroupRejectsHaltsWithinThreeSeconds() {
        group.startAll(() -> new Box(2));
        String changed = group.followers().get(0);
        group.restart(changed, new Box(4));
        group.write(1);

        assertThatThrownBy(() -> group.write(3)).hasCauseInstanceOf(RaftException.Rejected.class);
        group.pass(3);

        assertThat(group.message(changed, OUTCOME_DIFFERS)).contains("rejected the command", "this member accepted it");
        assertThat(group.alarms(group.leader())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theLastCommandsBeforeAllMembersStopAreChecked(int size) {
        Boxes all = new Boxes(size).startAll(() -> new Box(4));
        all.write(1);
        all.cluster.pass(Duration.ofMillis(400));
        long index = all.write(3);
        List<String> followers = all.followers();
        all.stop(all.leader());
        all.await(
                Flux.fromIterable(followers).flatMap(id -> all.node(id).stop()).then());

        all.startAll(() -> new Box(2));

        assertThat(all.ids)
                .allSatisfy(id -> assertThat(all.message(id, OUTCOME_DIFFERS)).contains("at index " + index + ","));
    }

    @Test
    void aLeaderWithAChangedRuleIsRightBecauseItHasAnswered() {
        group.startAll(() -> new Box(2));
        String canary = group.followers().get(0);
        group.restart(canary, new Box(4));
        group.await(group.node(canary).transferLeadership(canary));
        group.write(3);
        group.pass(3);
        assertThat(group.followers())
                .allSatisfy(id -> assertThat(group.alarms(id)).contains(APPLIER_HALTED));
        group.write(4);

        group.followers().forEach(id -> group.restart(id, new Box(4)));

        assertThat(group.ids).allSatisfy(id -> {
            assertThat(group.alarms(id)).isEmpty();
            assertThat(group.box(id).sum).isEqualTo(7);
        });
    }

    @Test
    void twoHaltedMembersLeaveTheLeadershipToTheThird() {
        group.startAll(() -> new Box(4));
        group.write(3);
        String healthy = group.leader();
        group.pass(2);
        group.followers().forEach(id -> group.restart(id, new Box(2)));
        group.stop(healthy);
        group.pass(5);

        group.start(healthy, new Box(4));
        group.pass(10);

        assertThat(group.await(group.node(healthy).propose(1L)).result()).isEqualTo(4);
    }

    @Test
    void theHaltCannotBeSkipped() {
        Boxes alone = new Boxes(1).startAll(() -> new Box(4));
        alone.write(3);
        alone.restart("n1", new Box(2));
        assertThat(alone.alarms("n1")).contains(APPLIER_HALTED);
        long halted = alone.node("n1").status().appliedIndex() + 1;

        assertThatThrownBy(() -> alone.await(alone.node("n1").skip(halted)))
                .hasCauseInstanceOf(RaftException.Rejected.class);
    }

    @Test
    void theSettingTurnsTheHaltIntoAnAlarmAndThatMemberHaltsNobodyElse() {
        group.startAll(() -> new Box(4));
        group.write(3);
        String changed = group.followers().get(0);
        group.pass(2);
        group.cluster.config(RaftConfig.defaults().withHaltOnOtherOutcome(false));
        group.restart(changed, new Box(2));
        group.await(group.node(changed).transferLeadership(changed));

        assertThatThrownBy(() -> group.write(3)).hasCauseInstanceOf(RaftException.Rejected.class);
        group.write(1);
        group.pass(5);

        assertThat(group.alarms(changed)).containsExactly(OUTCOME_DIFFERS);
        assertThat(group.followers())
                .allSatisfy(id -> assertThat(group.alarms(id)).isEmpty());
    }

    @Test
    void aSnapshotThatHoldsTheOtherOutcomeDoesNotHideIt() {
        group.startAll(() -> new Box(4));
        String changed = group.followers().get(0);
        group.restart(changed, new Box(2));
        group.write(1);
        group.cluster.pass(Duration.ofMillis(400));
        group.write(3);
        group.await(group.node(changed).snapshot());

        group.restart(changed, new Box(4));

        assertThat(group.alarms(changed)).contains(APPLIER_HALTED, OUTCOME_DIFFERS);
    }

    @Test
    void aMemberThatHasContinuedKeepsItsAlarmThroughARestart() {
        group.startAll(() -> new Box(4));
        group.write(3);
        String changed = group.followers().get(0);
        group.pass(2);
        group.cluster.config(RaftConfig.defaults().withHaltOnOtherOutcome(false));
        group.restart(changed, new Box(2));
        group.await(group.node(changed).snapshot());

        group.cluster.config(RaftConfig.defaults());
        group.restart(changed, new Box(4));

        assertThat(group.alarms(changed)).containsExactly(OUTCOME_DIFFERS);
    }

    @Test
    void aLeaderChecksItsCommandsBeforeItHandsOverToAMemberWithAChangedRule() {
        group.startAll(() -> new Box(4));
        String changed = group.followers().get(0);
        group.restart(changed, new Box(2));
        group.write(3);

        group.node(changed).transferLeadership(changed).onErrorComplete().subscribe();
        group.pass(10);

        assertThat(group.ids)
                .allSatisfy(id -> assertThat(group.alarms(id).contains(APPLIER_HALTED))
                        .as(id)
                        .isEqualTo(id.equals(changed)));
        assertThat(group.await(group.node(group.leader()).propose(1L)).result()).isEqualTo(4);
    }

    @Test
    void aSkipOfTheDifferingCommandFreesTheMember() {
        group.start("n1", new Box(4));
        group.start("n2", new FailsAtThree());
        group.start("n3", new FailsAtThree());
        group.pass(4);
        group.await(group.node("n1").transferLeadership("n1"));
        group.write(1);
        long index = group.write(3);
        group.pass(3);
        group.cluster.kill("n1");
        group.pass(10);
        group.await(group.node("n2").skip(index, Set.of("n1")));

        group.start("n1", new Box(2));
        group.await(group.node("n1").ready());
        group.pass(3);

        assertThat(group.alarms("n1")).doesNotContain(APPLIER_HALTED, OUTCOME_DIFFERS);
        assertThat(group.ids).allSatisfy(id -> assertThat(group.box(id).sum).isEqualTo(1));
    }

    private static final class FailsAtThree extends Box {
        FailsAtThree() {
            super(4);
        }

        @Override
        public Long apply(Committed<Long> entry) {
            if (entry.command() == 3) {
                throw new IllegalStateException("a bug");
            }
            return super.apply(entry);
        }
    }

    @Test
    void aLeadersSnapshotEndsTheDifference() {
        group.cluster.config(RaftConfig.defaults().withKeepEntries(0));
        group.startAll(() -> new Box(4));
        group.write(3);
        String changed = group.followers().get(0);
        group.pass(2);
        group.stop(changed);
        for (int i = 0; i < 3; i++) {
            group.write(1);
            group.await(group.node(group.leader()).snapshot());
            group.pass(40);
        }

        group.start(changed, new Box(2));
        group.await(group.node(changed).ready());
        group.pass(1);

        assertThat(group.alarms(changed)).isEmpty();
        assertThat(group.box(changed).sum).isEqualTo(6);
    }

    @Test
    void aPartIsCheckedToo() {
        group.ids.forEach(id -> group.start(id, new Box(4), Map.of("part", new Part(id.equals("n3") ? 2 : 4))));
        group.pass(6);
        group.await(group.node("n1").transferLeadership("n1"));

        group.await(group.node("n1").part(Part.class).propose(3L));
        group.pass(3);

        assertThat(group.alarms("n3")).contains(OUTCOME_DIFFERS);
        assertThat(group.alarms("n2")).isEmpty();
    }

    private static final class Part extends Box {
        Part(long limit) {
            super(limit);
        }
    }

    @Test
    void aReplayOntoAnUnknownStateIsNotCompared() {
        Set<Long> appliedBefore = new HashSet<>();
        Boxes alone = new Boxes(1);
        alone.cluster.snapshots("n1").keepsFirstStates(false);
        alone.startAll(() -> new WithOwnFiles(appliedBefore));
        alone.write(1);
        long last = alone.write(2);
        alone.pass(3);
        assertThat(alone.lastIndex()).as("a check").isGreaterThan(last);

        alone.restart("n1", new WithOwnFiles(appliedBefore));
        alone.write(1);
        alone.pass(3);

        assertThat(alone.alarms("n1")).doesNotContain(APPLIER_HALTED, OUTCOME_DIFFERS);
    }

    /** Has no first state, and so has to pass over the commands that it has applied in an earlier run. */
    private static final class WithOwnFiles extends Box {
        private final Set<Long> applied;

        WithOwnFiles(Set<Long> applied) {
            super(4);
            this.applied = applied;
        }

        @Override
        public Long apply(Committed<Long> entry) {
            if (!applied.add(entry.index())) {
                throw new RaftException.Rejected("applied before");
            }
            return super.apply(entry);
        }
    }

    @Test
    @Tag("slow")
    void aBusyGroupWritesOneCheckASecondAndAnIdleGroupWritesNothing() {
        group.startAll(() -> new Box(4));
        long before = group.lastIndex();
        for (int i = 0; i < 100; i++) {
            group.node(group.leader()).propose(1L).subscribe();
            group.cluster.pass(Duration.ofMillis(100));
        }
        group.pass(3);
        long after = group.lastIndex();
        assertThat(after - before - 100).isBetween(8L, 11L);

        group.pass(300);

        assertThat(group.lastIndex()).isEqualTo(after);
    }

    @Test
    @Tag("slow")
    void moreCommandsThanOneCheckCoversAreAllChecked() {
        group.startAll(() -> new Box(4));
        String changed = group.followers().get(0);
        group.restart(changed, new Box(2));
        group.write(1);
        group.cluster.pass(Duration.ofMillis(300));
        int commands = OutcomeChecks.MAX_CHECKED_ENTRIES + 100;

        long index = group.await(Flux.range(1, commands)
                        .flatMap(n -> group.node(group.leader()).propose(n == commands ? 3L : 1L), 8_192)
                        .last())
                .index();
        long before = group.lastIndex();
        group.pass(3);

        assertThat(group.lastIndex() - before).as("checks").isEqualTo(2);
        assertThat(group.message(changed, OUTCOME_DIFFERS)).contains("at index " + index + ",");
    }

    @Test
    @Tag("slow")
    void aMemberThatHaltedBeforeItWasReadyServesStreamsOnceASnapshotHasFreedIt() {
        group.cluster.config(RaftConfig.defaults().withKeepEntries(0));
        group.startAll(() -> new Box(4));
        group.write(3);
        String changed = group.followers().get(0);
        group.pass(2);
        group.restart(changed, new Box(2));
        RaftNode<Long, Long> node = group.node(changed);
        assertThatThrownBy(() -> group.await(node.ready())).hasCauseInstanceOf(RaftException.Stopped.class);

        group.cluster.network.isolate(changed);
        for (int i = 0; i < 3; i++) {
            group.write(1);
            group.await(group.node(group.leader()).snapshot());
            group.pass(40);
        }
        group.cluster.network.heal();
        group.pass(10);
        assertThat(group.alarms(changed)).isEmpty();

        group.await(node.ready());
        assertThat(group.await(node.watch(() -> group.box(changed).sum).next())).isEqualTo(6);
        Position now = group.await(node.readAt(() -> 0)).position();
        long index = group.write(1);
        assertThat(group.await(node.committed(now).next()).index()).isEqualTo(index);
    }
}
