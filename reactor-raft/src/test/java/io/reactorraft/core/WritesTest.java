package io.reactorraft.core;

import static io.reactorraft.core.Messages.acknowledge;
import static io.reactorraft.core.Messages.after;
import static io.reactorraft.core.Messages.append;
import static io.reactorraft.core.Messages.entries;
import static io.reactorraft.core.Messages.only;
import static io.reactorraft.core.Messages.single;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.proto.ConfChangeTransition;
import io.reactorraft.proto.ConfChangeType;
import io.reactorraft.proto.ConfChangeV2;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The work for the disk and for the state machine: what leaves when, and what a report makes durable. */
class WritesTest {

    private static TestNode node(UnaryOperator<CoreConfig.Builder> options) {
        return new TestNode("n1", PaperNodes.THREE, config -> options.apply(config.preVote(false)));
    }

    private static Write write(TestNode node) {
        return Objects.requireNonNull(node.raw().ready().write(), "no write");
    }

    private static List<Entry> committedIn(Ready ready) {
        ApplyBatch committed = ready.committed();
        return committed == null ? List.of() : committed.entries();
    }

    @Test
    void theWorkForTheLogHoldsAllThatIsToBeDurableAndWhatWaitsForIt() {
        TestNode node = node(config -> config.groupId("orders"));
        node.raw().step(append("n2", "n1", 3, after(0, 0), 1, 3, 3));
        Write write = write(node);
        assertThat(write.needsSync()).isTrue();
        assertThat(write.hardState())
                .isEqualTo(HardState.newBuilder().setTerm(3).setCommit(1).build());
        assertThat(write.entries()).isEqualTo(entries(1, 3, 3));
        assertThat(write.releases())
                .containsExactly(acknowledge("n1", "n2", 3, 2).toBuilder()
                        .setGroupId("orders")
                        .build());
    }

    @Test
    void everyMessageNamesItsGroup() {
        TestNode leader = node(config -> config.groupId("orders"));
        leader.raw().campaign();
        List<Message> all = new ArrayList<>(leader.settle());
        leader.raw().step(Messages.voted("n2", "n1", 1, true));
        Ready ready = leader.raw().ready();
        all.addAll(ready.messages());
        all.addAll(Objects.requireNonNull(ready.write()).releases());
        assertThat(all)
                .hasSize(5)
                .allSatisfy(message -> assertThat(message.getGroupId()).isEqualTo("orders"));
    }

    @Test
    void aCommitIndexAloneNeedNotBeSynced() {
        TestNode node = node(config -> config);
        node.raw().step(append("n2", "n1", 3, after(0, 0), 0, 3));
        node.settle();
        node.raw().step(Messages.heartbeat("n2", "n1", 3, 1));
        Write write = write(node);
        assertThat(write.hardState()).isNotNull();
        assertThat(write.needsSync()).isFalse();
    }

    @Test
    void writesArePipelined() {
        TestNode node = node(config -> config);
        node.raw().step(append("n2", "n1", 1, after(0, 0), 0, 1));
        List<Message> sent = new ArrayList<>();
        assertThat(Objects.requireNonNull(node.takeReady(sent).write()).entries())
                .hasSize(1);
        node.raw().step(append("n2", "n1", 1, after(1, 1), 0, 1));
        assertThat(Objects.requireNonNull(node.takeReady(sent).write()).entries())
                .extracting(Entry::getIndex)
                .containsExactly(2L);
        assertThat(only(sent, MessageType.MSG_APPEND_RESPONSE)).isEmpty();
        node.doAppendWork(sent);
        assertThat(single(sent, MessageType.MSG_APPEND_RESPONSE, "n2").getIndex())
                .isEqualTo(1);
    }

    /** L19 of the usual faults: a committed entry that is not durable here could be lost here after it was applied. */
    @Test
    void onlyWhatIsDurableHereIsApplied() {
        TestNode node = node(config -> config);
        node.raw().step(append("n2", "n1", 1, after(0, 0), 1, 1));
        Ready ready = node.takeReady(new ArrayList<>());
        assertThat(committedIn(ready)).isEmpty();
        assertThat(node.raw().hasReady()).isFalse();
        node.doAppendWork(new ArrayList<>());
        assertThat(committedIn(node.takeReady(new ArrayList<>()))).hasSize(1);
    }

    /** The same where the entry before it is durable already. */
    @Test
    void whatIsDurableIsAppliedWithoutWhatIsNot() {
        TestNode node = node(config -> config);
        node.raw().step(append("n2", "n1", 1, after(0, 0), 0, 1));
        Write first = write(node);
        node.raw().step(append("n2", "n1", 1, after(1, 1), 2, 1));
        node.raw().ready();
        node.log().append(first.entries());
        node.raw().written(first.number());
        assertThat(committedIn(node.raw().ready())).extracting(Entry::getIndex).containsExactly(1L);
    }

    @Test
    void whereNothingIsToBeWrittenTheLogIsLeftAlone() {
        TestNode node = node(config -> config);
        node.raw().step(Messages.heartbeat("n2", "n1", 1, 0));
        write(node);
        node.raw().step(Messages.heartbeat("n2", "n1", 1, 0));
        Ready ready = node.raw().ready();
        assertThat(ready.write()).isNull();
        assertThat(ready.messages()).extracting(Message::getType).containsExactly(MessageType.MSG_HEARTBEAT_RESPONSE);
    }

    /**
     * L16 of the usual faults: entries are written, replaced, and replaced back. What the first write has to say comes
     * while the second one, which removes its entries for a moment, is still under way.
     */
    @Test
    void anAnswerOfAnEarlierTermMakesNothingStable() {
        TestNode node = node(config -> config);
        List<Message> sent = new ArrayList<>();
        node.raw().step(append("n2", "n1", 1, after(0, 0), 0, 1));
        Write first = write(node);
        node.raw().step(append("n3", "n1", 2, after(0, 0), 0, 2));
        Write second = write(node);
        node.raw().step(append("n2", "n1", 3, after(0, 0), 0, 1));
        Write third = write(node);

        node.raw().written(first.number());
        node.raw().step(Messages.heartbeat("n2", "n1", 3, 1));
        assertThat(committedIn(node.takeReady(sent)))
                .as("the disk may hold the entry of term 2")
                .isEmpty();
        node.raw().written(second.number());
        assertThat(node.raw().hasReady()).isFalse();
        node.log().append(third.entries());
        node.raw().written(third.number());
        assertThat(committedIn(node.takeReady(sent))).hasSize(1);
    }

    /** The first write of a new term speaks for the entries of the old one, whose own answer is ignored. */
    @Test
    void entriesOfAnEarlierTermBecomeStableWithTheNextWrite() {
        TestNode node = node(config -> config);
        node.raw().step(append("n2", "n1", 1, after(0, 0), 0, 1));
        Write entries = write(node);
        node.raw().step(Messages.heartbeat("n3", "n1", 2, 0));
        Write term = write(node);
        node.log().append(entries.entries());
        node.raw().written(entries.number());
        node.raw().written(term.number());
        node.raw().step(append("n3", "n1", 2, after(1, 1), 1));
        assertThat(committedIn(node.takeReady(new ArrayList<>()))).hasSize(1);
    }

    @Test
    void applyingIsPipelinedWithinItsLimit() {
        long each = entries(1, 1).get(0).getSerializedSize();
        TestNode node = node(config -> config.maxCommittedBytes(2 * each));
        List<Message> sent = new ArrayList<>();
        node.raw().step(append("n2", "n1", 1, after(0, 0), 1, 1, 1, 1, 1));
        node.takeReady(sent);
        node.doAppendWork(sent);
        assertThat(committedIn(node.takeReady(sent))).hasSize(1);
        node.raw().step(Messages.heartbeat("n2", "n1", 1, 4));
        assertThat(committedIn(node.takeReady(sent))).as("one more fits").hasSize(1);
        assertThat(node.raw().hasReady()).isFalse();
        node.doApplyWork();
        assertThat(node.raw().appliedIndex()).isEqualTo(1);
        assertThat(committedIn(node.takeReady(sent)))
                .extracting(Entry::getIndex)
                .containsExactly(3L);
    }

    @Test
    void committedEntriesThatAreNotInMemoryLeaveAsARange() {
        TestNode node = node(config -> config);
        int length = ReadyBuilder.MAX_RANGE_ENTRIES + 10;
        node.log()
                .append(entries(1, new long[length]).stream()
                        .map(entry -> entry.toBuilder().setTerm(1).build())
                        .toList());
        node.log().hardState(HardState.newBuilder().setTerm(1).setCommit(length).build());
        node.log().evictUpTo(length);
        node.restart();
        assertThat(node.raw().ready().committed())
                .isEqualTo(new ApplyBatch(1, ReadyBuilder.MAX_RANGE_ENTRIES, List.of()));
        assertThat(node.raw().hasReady()).as("one range at a time").isFalse();

        assertThat(node.raw().applied(ReadyBuilder.MAX_RANGE_ENTRIES)).isEqualTo(StepOutcome.TAKEN);
        assertThat(node.raw().appliedIndex()).isEqualTo(ReadyBuilder.MAX_RANGE_ENTRIES);
        node.log().evictUpTo(length - 3);
        assertThat(node.raw().ready().committed())
                .isEqualTo(new ApplyBatch(ReadyBuilder.MAX_RANGE_ENTRIES + 1, length, List.of()));
        node.raw().applied(length);
        assertThat(node.raw().appliedIndex()).isEqualTo(length);
    }

    /** Its disk still answers for what it appended as a member. */
    @Test
    void aRemovedLeaderTakesTheAnswersOfItsOwnDisk() {
        TestNode leader = Cluster.of(1).elect(1);
        leader.propose("a");
        Write append = write(leader);
        leader.raw()
                .applyConfChange(
                        leader.raw().lastIndex(),
                        ConfChangeV2.newBuilder()
                                .addChanges(Cluster.change(ConfChangeType.ADD_VOTER, "n2"))
                                .addChanges(Cluster.change(ConfChangeType.REMOVE_NODE, "n1"))
                                .setTransition(ConfChangeTransition.TRANSITION_JOINT_EXPLICIT)
                                .build());
        leader.raw().applyConfChange(leader.raw().lastIndex(), ConfChangeV2.getDefaultInstance());
        assertThat(leader.raw().status().confState().getVotersList()).containsExactly("n2");
        assertThat(append.releases())
                .isNotEmpty()
                .allSatisfy(answer -> assertThat(leader.raw().step(answer)).isEqualTo(StepOutcome.TAKEN));
    }

    @Test
    void anAnswerForWorkThatWasNeverGivenIsRefused() {
        TestNode node = node(config -> config);
        node.raw().step(append("n2", "n1", 1, after(0, 0), 1, 1));
        node.settle();
        assertThat(node.raw().applied(7)).isEqualTo(StepOutcome.REFUSED);
        assertThat(node.raw().appliedIndex()).isEqualTo(1);
    }

    /**
     * Else it could forget its term and a part of its log, and be elected by the same answers once more: two logs with other
     * entries of one index and term, or a leader without what is committed.
     */
    @Test
    void votesAreAskedForOnceTermAndLogAreDurable() {
        TestNode node = node(config -> config);
        node.raw().campaign();
        Ready ready = node.raw().ready();
        assertThat(only(ready.messages(), MessageType.MSG_VOTE)).isEmpty();
        Write work = Objects.requireNonNull(ready.write());
        assertThat(work.hardState()).extracting(HardState::getTerm).isEqualTo(1L);
        assertThat(only(work.releases(), MessageType.MSG_VOTE))
                .extracting(Message::getTo)
                .containsExactly("n2", "n3");
    }

    @Test
    void aLeaderSendsWhileItsOwnDiskIsBusy() {
        TestNode leader = node(config -> config);
        leader.raw().campaign();
        leader.settle();
        leader.raw().step(Messages.voted("n2", "n1", 1, true));
        List<Message> sent = new ArrayList<>();
        leader.takeReady(sent);
        assertThat(only(sent, MessageType.MSG_APPEND)).hasSize(2);
        leader.raw().step(acknowledge("n2", "n1", 1, 1));
        leader.raw().step(acknowledge("n3", "n1", 1, 1));
        assertThat(leader.raw().commitIndex())
                .as("two of three have it, with or without the leader")
                .isEqualTo(1);
        assertThat(leader.applied())
                .as("which applies it once its own disk has it")
                .isEmpty();
        leader.settle();
        assertThat(leader.applied()).hasSize(1);
    }

    @Test
    void aReportOfAWriteThatWasNeverHandedOutIsAnError() {
        TestNode node = node(config -> config);
        node.raw().step(append("n2", "n1", 1, after(0, 0), 0, 1));
        long number = write(node).number();
        assertThatThrownBy(() -> node.raw().written(number + 1))
                .hasMessage("write 2 was never handed out; the last one is 1");
    }

    /** A leader replaces entries of an earlier term after the first write of its own term has vouched for them. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReportOfReplacedEntriesMakesNothingDurable(boolean isReplacementHandedOut) {
        TestNode node = node(config -> config);
        node.raw().step(append("n2", "n1", 2, after(0, 0), 0, 1, 1));
        Write first = write(node);
        node.raw().step(append("n2", "n1", 2, after(1, 1), 2, 2));
        if (isReplacementHandedOut) {
            write(node);
        }
        node.raw().written(first.number());
        assertThat(node.raw().durableCommitIndex()).isZero();
    }

    @Test
    void aWriteBecomesDurablePartByPart() {
        TestNode node = node(config -> config);
        node.raw().step(append("n2", "n1", 1, after(0, 0), 3, 1, 1, 1));
        long number = write(node).number();
        node.raw().writtenUpTo(number, 1);
        assertThat(node.raw().durableCommitIndex()).isEqualTo(1);
        node.raw().writtenUpTo(number, 2);
        assertThat(node.raw().durableCommitIndex()).isEqualTo(2);
        node.raw().written(number);
        assertThat(node.raw().durableCommitIndex()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPartialReportOfReplacedEntriesMakesNothingDurable(boolean isReplacementHandedOut) {
        TestNode node = node(config -> config);
        node.raw().step(append("n2", "n1", 2, after(0, 0), 0, 1, 1, 1));
        Write first = write(node);
        node.raw().step(append("n2", "n1", 2, after(1, 1), 2, 2));
        if (isReplacementHandedOut) {
            write(node);
        }
        node.raw().writtenUpTo(first.number(), 2);
        assertThat(node.raw().durableCommitIndex()).isZero();
    }

    /** The runtime puts writes together while the disk is busy, and reports only the last of them. */
    @Test
    void oneReportCoversAllWritesBeforeIt() {
        TestNode node = node(config -> config);
        node.raw().step(append("n2", "n1", 1, after(0, 0), 1, 1));
        write(node);
        node.raw().step(append("n2", "n1", 1, after(1, 1), 2, 1));
        write(node);
        node.raw().step(append("n2", "n1", 1, after(2, 1), 2));
        Write withoutEntries = write(node);
        node.raw().step(append("n2", "n1", 1, after(2, 1), 3, 1));
        write(node);
        node.raw().written(withoutEntries.number());
        assertThat(node.raw().durableCommitIndex()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theReportOfAnEarlierSnapshotInstallsNoLaterOne(boolean isLaterOneHandedOut) {
        TestNode node = node(config -> config);
        node.raw().step(Messages.snapshot("n2", "n1", 1, MemoryLog.snapshotAt(5, 1, node.members())));
        Write first = write(node);
        node.raw().step(Messages.snapshot("n2", "n1", 1, MemoryLog.snapshotAt(9, 1, node.members())));
        Write second = isLaterOneHandedOut ? write(node) : null;
        node.raw().written(first.number());
        assertThat(node.raw().appliedIndex()).isZero();
        assertThat(node.raw().durableCommitIndex())
                .as("the disk may hold any log")
                .isZero();
        node.raw().written((second == null ? write(node) : second).number());
        assertThat(node.raw().appliedIndex()).isEqualTo(9);
    }
}
