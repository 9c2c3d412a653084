package io.reactorraft.internal.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.reactorraft.Member;
import io.reactorraft.MembershipRefusal;
import io.reactorraft.RaftException;
import io.reactorraft.internal.context.MemberProtos;
import io.reactorraft.internal.directory.Genesis;
import io.reactorraft.proto.ConfChangeType;
import io.reactorraft.proto.MemberList;
import io.reactorraft.proto.MemberRequest;
import io.reactorraft.replicated.Roster;
import io.reactorraft.replicated.RosterTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class MemberRequestRulesTest {
    private static final ByteString DISK = ByteString.copyFromUtf8("a disk");
    private static final Roster THREE = Roster.EMPTY
            .after(Genesis.entry(List.of(
                    Member.voter("n1", "host1:7000"),
                    Member.voter("n2", "host2:7000"),
                    Member.voter("n3", "host3:7000"))))
            .after(RosterTest.noted(withDisk(Member.voter("n3", "host3:7000"), DISK)));

    @Test
    void requestsBuildOnWhatWasAskedForBefore() {
        MemberList first = MemberRequestRules.after(THREE, add(Member.voter("n4", "host4:7000")), id -> true);
        MemberList second = MemberRequestRules.after(
                THREE.aimingAt(first),
                request(MemberRequest.Kind.REMOVE, Member.voter("n1", "host1:7000")),
                id -> true);
        assertThat(ids(second)).containsExactly("n2", "n3", "n4");
    }

    @Test
    void whatWasReachedIsNoTargetAnyMore() {
        MemberList target = MemberRequestRules.after(THREE, add(Member.voter("n3", "host3:7000")), id -> true);
        assertThat(THREE.isAt(target)).isTrue();
        assertThat(THREE.aimingAt(target).isUnderWay()).isFalse();
    }

    @Test
    void aReplacedMemberIsAwaitedWithAnotherDisk() {
        MemberList target = MemberRequestRules.after(
                THREE, request(MemberRequest.Kind.REPLACE, Member.voter("n3", "host3:7000")), id -> true);
        assertThat(THREE.isAt(target)).isFalse();
        assertThat(target.getMembers(2).getDataId()).isEqualTo(ByteString.EMPTY);
        assertThat(target.getReplacedList()).containsExactly(DISK);
        MemberList next =
                MemberRequestRules.after(THREE.aimingAt(target), add(Member.voter("n4", "host4:7000")), id -> true);
        assertThat(next.getReplacedList())
                .as("one that comes meanwhile changes nothing of it")
                .containsExactly(DISK);
        assertThat(next.getMembers(2).getDataId()).isEqualTo(ByteString.EMPTY);
    }

    @Test
    void aRemovalOfADiskThatIsGoneRemovesNobody() {
        Member third = Member.voter("n3", "host3:7000");
        assertThat(ids(MemberRequestRules.after(
                        THREE, request(MemberRequest.Kind.REMOVE, withDisk(third, DISK)), id -> true)))
                .containsExactly("n1", "n2");
        Roster later = new Roster(
                THREE.confState(),
                THREE.after(RosterTest.noted(withDisk(third, DISK))).members().entrySet().stream()
                        .collect(java.util.stream.Collectors.toMap(
                                java.util.Map.Entry::getKey,
                                each -> each.getValue().toBuilder()
                                        .setDataId(ByteString.copyFromUtf8("the next disk"))
                                        .build())),
                THREE.removed(),
                THREE.dataIds(),
                null,
                THREE.beginnings());
        MemberRequest removal = request(MemberRequest.Kind.REMOVE, withDisk(third, DISK));
        assertThat(ids(MemberRequestRules.after(
                        later, removal.toBuilder().setAgain(true).build(), id -> true)))
                .as("it may have been done before")
                .containsExactlyInAnyOrder("n1", "n2", "n3");
        assertThatThrownBy(() -> MemberRequestRules.after(later, removal, id -> true))
                .as("whoever asks for the first time has looked at an old list")
                .hasMessageContaining("come back with another disk");
        assertThatThrownBy(() -> MemberRequestRules.after(
                        THREE,
                        request(
                                MemberRequest.Kind.REMOVE,
                                withDisk(third, ByteString.copyFromUtf8("a disk of nobody"))),
                        id -> true))
                .hasMessageContaining("never known 'n3'");
    }

    @Test
    void aListThatIsAskedForAgainDoesNotUndoALaterOne() {
        MemberRequest first = request(
                MemberRequest.Kind.RECONCILE,
                MemberProtos.toProto(Member.voter("n1", "host1:7000")),
                MemberProtos.toProto(Member.voter("n4", "host4:7000")));
        MemberList mine = MemberRequestRules.after(THREE, first, id -> true);
        MemberList others = MemberRequestRules.after(
                THREE,
                request(MemberRequest.Kind.RECONCILE, MemberProtos.toProto(Member.voter("n1", "host1:7000"))),
                id -> true);
        MemberRequest again = first.toBuilder().setAgain(true).build();
        assertThat(MemberRequestRules.isOvertaken(THREE, again))
                .as("it never arrived")
                .isFalse();
        assertThat(MemberRequestRules.isOvertaken(THREE.aimingAt(mine), again))
                .as("it is under way")
                .isFalse();
        assertThat(MemberRequestRules.isOvertaken(THREE.aimingAt(others), again))
                .isTrue();
        assertThat(MemberRequestRules.isOvertaken(THREE.aimingAt(others), first))
                .as("the first time")
                .isFalse();
        assertThat(MemberRequestRules.isOvertaken(
                        THREE.aimingAt(others),
                        again.toBuilder().setTargetBefore(others).build()))
                .as("they were what it began with")
                .isFalse();
    }

    @Test
    void aMemberThatWasRemovedSinceItWasAddedStaysAway() {
        MemberRequest addition = seen(add(Member.voter("n4", "host4:7000")), THREE);
        MemberRequest again = addition.toBuilder().setAgain(true).build();
        Roster added = THREE.aimingAt(MemberRequestRules.after(THREE, addition, id -> true));
        Roster removed = added.aimingAt(MemberRequestRules.after(
                added, request(MemberRequest.Kind.REMOVE, Member.voter("n4", "host4:7000")), id -> true));
        assertThat(MemberRequestRules.isOvertaken(THREE, again))
                .as("it never arrived")
                .isFalse();
        assertThat(MemberRequestRules.isOvertaken(added, again))
                .as("it is known")
                .isFalse();
        assertThat(MemberRequestRules.isOvertaken(removed, again)).isTrue();
        assertThat(MemberRequestRules.isOvertaken(removed, addition))
                .as("the first time")
                .isFalse();
        assertThat(MemberRequestRules.isOvertaken(removed, seen(again, removed)))
                .as("the removal came first")
                .isFalse();
        assertThat(MemberRequestRules.isOvertaken(
                        removed, again.toBuilder().clearTargetBefore().build()))
                .as("who asks is of an earlier version, and does not say")
                .isFalse();
        Roster moved =
                added.aimingAt(MemberRequestRules.after(added, add(Member.voter("n4", "host5:7000")), id -> true));
        assertThat(MemberRequestRules.isOvertaken(moved, again))
                .as("it would move back")
                .isTrue();
    }

    @Test
    void aMemberWhoseDiskIsToGoSinceItWasAddedDoesNotKeepIt() {
        MemberRequest addition = seen(add(Member.voter("n3", "host3:7000")), THREE);
        Roster added = THREE.aimingAt(MemberRequestRules.after(THREE, addition, id -> true));
        Roster replaced = added.aimingAt(MemberRequestRules.after(
                added, request(MemberRequest.Kind.REPLACE, Member.voter("n3", "host3:7000")), id -> true));
        assertThat(MemberRequestRules.isOvertaken(
                        replaced, addition.toBuilder().setAgain(true).build()))
                .isTrue();
    }

    @Test
    void aMemberThatWasDemotedSinceItWasPromotedStaysALearner() {
        Roster learning =
                THREE.aimingAt(MemberRequestRules.after(THREE, add(Member.learner("n3", "host3:7000")), id -> true));
        MemberRequest promotion = request(MemberRequest.Kind.PROMOTE, Member.voter("n3", "host3:7000"));
        MemberRequest again = seen(promotion.toBuilder().setAgain(true).build(), learning);
        Roster promoted = learning.aimingAt(MemberRequestRules.after(learning, promotion, id -> true));
        Roster demoted = promoted.aimingAt(
                MemberRequestRules.after(promoted, add(Member.learner("n3", "host3:7000")), id -> true));
        assertThat(Objects.requireNonNull(demoted.target()).getMembersList())
                .as("it looks as it did before")
                .isEqualTo(Objects.requireNonNull(learning.target()).getMembersList());
        assertThat(MemberRequestRules.isOvertaken(learning, again)).isFalse();
        assertThat(MemberRequestRules.isOvertaken(promoted, again)).isFalse();
        assertThat(MemberRequestRules.isOvertaken(demoted, again)).isTrue();
    }

    @Test
    void aPromotionDoesNotMindThatTheDiskIsToGoToo() {
        Roster learning =
                THREE.aimingAt(MemberRequestRules.after(THREE, add(Member.learner("n3", "host3:7000")), id -> true));
        MemberRequest promotion = seen(request(MemberRequest.Kind.PROMOTE, Member.voter("n3", "host3:7000")), learning);
        Roster promoted = learning.aimingAt(MemberRequestRules.after(learning, promotion, id -> true));
        Roster replaced = promoted.aimingAt(MemberRequestRules.after(
                promoted, request(MemberRequest.Kind.REPLACE, Member.voter("n3", "host3:7000")), id -> true));
        assertThat(Objects.requireNonNull(replaced.target()).getReplacedList()).hasSize(1);
        assertThat(MemberRequestRules.isOvertaken(
                        replaced, promotion.toBuilder().setAgain(true).build()))
                .isFalse();
    }

    @Test
    void aNodeThatWasRemovedBeforeItWasAMemberIsNotLetInWhenItAsksAgain() {
        Member fourth = Member.voter("n4", "host4:7000");
        MemberRequest asking = join(fourth, "n4's disk");
        Roster letIn = THREE.aimingAt(MemberRequestRules.after(THREE, asking, id -> true));
        for (MemberRequest removal : List.of(
                request(MemberRequest.Kind.REMOVE, fourth),
                request(MemberRequest.Kind.RECONCILE, THREE.all().toArray(io.reactorraft.proto.Member[]::new)))) {
            Roster removed = letIn.aimingAt(MemberRequestRules.after(letIn, removal, id -> true));
            assertThatThrownBy(() -> MemberRequestRules.after(removed, asking, id -> true))
                    .hasMessageContaining("'n4' was removed");
            assertThat(ids(MemberRequestRules.after(removed, join(fourth, "another disk"), id -> true)))
                    .as("nobody has removed that one")
                    .contains("n4");
            Roster added = removed.aimingAt(MemberRequestRules.after(removed, add(fourth), id -> true));
            assertThat(ids(MemberRequestRules.after(added, asking, id -> true)))
                    .as("it was added again")
                    .contains("n4");
        }
    }

    @Test
    void onlyTheLatestNodesThatWereRemovedBeforeTheyJoinedAreRemembered() {
        Roster now = THREE;
        for (int i = 0; i <= MemberRequestRules.MAX_WITHDRAWN; i++) {
            Member next = Member.voter("m" + i, "other" + i + ":7000");
            now = now.aimingAt(MemberRequestRules.after(now, join(next, "disk " + i), id -> true));
            now = now.aimingAt(MemberRequestRules.after(now, request(MemberRequest.Kind.REMOVE, next), id -> true));
        }
        assertThat(Objects.requireNonNull(now.target()).getWithdrawnList())
                .hasSize(MemberRequestRules.MAX_WITHDRAWN)
                .doesNotContain(ByteString.copyFromUtf8("disk 0"))
                .contains(ByteString.copyFromUtf8("disk " + MemberRequestRules.MAX_WITHDRAWN));
    }

    @Test
    void aTargetThatIsAskedForAnewIsAnotherOneAndTheSameIsTheSame() {
        MemberRequest addition = add(Member.voter("n4", "host4:7000"));
        Roster first = THREE.aimingAt(MemberRequestRules.after(THREE, addition, id -> true));
        assertThat(MemberRequestRules.after(first, addition, id -> true)).isEqualTo(first.target());
        Roster second = first.aimingAt(MemberRequestRules.after(
                first, request(MemberRequest.Kind.REMOVE, Member.voter("n4", "host4:7000")), id -> true));
        assertThat(MemberRequestRules.after(second, addition, id -> true)).isNotEqualTo(first.target());
    }

    @Test
    void aTargetThatKnowsNothingOfADiskIsNoReasonToGiveItsIdAway() {
        MemberList before = MemberList.newBuilder()
                .addAllMembers(THREE.all().stream()
                        .map(member -> member.toBuilder().clearDataId().build())
                        .toList())
                .addMembers(MemberProtos.toProto(Member.voter("n4", "host4:7000")))
                .build();
        assertThatThrownBy(() -> MemberRequestRules.after(
                        THREE.aimingAt(before),
                        request(
                                MemberRequest.Kind.JOIN,
                                withDisk(Member.voter("n3", "host3:7000"), ByteString.copyFromUtf8("another"))),
                        id -> true))
                .hasMessageContaining("another disk");
    }

    @Test
    void anIdThatIsInUseIsNotGivenToAnotherDisk() {
        refused(
                join(Member.voter("n3", "elsewhere:7000"), "another disk"),
                MembershipRefusal.ID_USED,
                "another disk: take another id");
        assertThat(ids(MemberRequestRules.after(
                        THREE,
                        request(MemberRequest.Kind.JOIN, withDisk(Member.voter("n3", "moved:7000"), DISK)),
                        id -> true)))
                .as("the same disk under a new address is a move")
                .hasSize(3);
    }

    @Test
    void aMemberThatIsHeardIsNotMovedToACopyOfItsDisk() {
        MemberRequest request = join(Member.voter("n3", "moved:7000"), DISK.toStringUtf8()).toBuilder()
                .setLost(true)
                .build();
        refused(request, MembershipRefusal.REFUSED, "another process");
        assertThat(ids(MemberRequestRules.after(THREE, request, id -> !id.equals("n3"))))
                .as("its old process is gone")
                .hasSize(3);
    }

    @Test
    void aDiskOfAMemberThatLeftDoesNotComeBack() {
        refused(join(Member.voter("n9", "host9:7000"), "a disk"), MembershipRefusal.ID_USED, "was removed");
    }

    @Test
    void aGroupHasSoManyMembersAtMost() {
        List<io.reactorraft.proto.Member> many = new ArrayList<>();
        for (int i = 0; i <= MemberRequestRules.MAX_MEMBERS; i++) {
            many.add(MemberProtos.toProto(Member.voter("m" + i, "many" + i + ":7000")));
        }
        MemberRequest request = MemberRequest.newBuilder()
                .setKind(MemberRequest.Kind.RECONCILE)
                .addAllMembers(many)
                .build();
        refused(request, MembershipRefusal.REFUSED, "at most " + MemberRequestRules.MAX_MEMBERS + " members");
        MemberRequest asMany = request.toBuilder().removeMembers(0).build();
        assertThat(ids(MemberRequestRules.after(THREE, asMany, id -> true))).hasSize(MemberRequestRules.MAX_MEMBERS);
    }

    @Test
    void aMemberIsNamedOnce() {
        MemberRequest twice = MemberRequest.newBuilder()
                .setKind(MemberRequest.Kind.RECONCILE)
                .addMembers(MemberProtos.toProto(Member.voter("n1", "host1:7000")))
                .addMembers(MemberProtos.toProto(Member.voter("n1", "host2:7000")))
                .build();
        refused(twice, MembershipRefusal.REFUSED, "'n1' is named twice");
    }

    @Test
    void newVotersAreWaitedForAndPutNothingAtRisk() {
        assertThat(ids(MemberRequestRules.after(THREE, add(Member.voter("n4", "host4:7000")), id -> false)))
                .hasSize(4);
        assertThatThrownBy(() -> MemberRequestRules.after(
                        THREE,
                        request(MemberRequest.Kind.REMOVE, Member.voter("n3", "host3:7000")),
                        id -> id.equals("n1")))
                .hasMessageContaining("2 are needed, and 1 can be reached: n1");
    }

    @Test
    void whatEveryMemberWouldHaveToReadIsWellFormed() {
        io.reactorraft.proto.Member nowhere =
                io.reactorraft.proto.Member.newBuilder().setId("n4").build();
        for (MemberRequest.Kind kind :
                List.of(MemberRequest.Kind.ADD, MemberRequest.Kind.JOIN, MemberRequest.Kind.RECONCILE)) {
            refused(request(kind, nowhere), MembershipRefusal.REFUSED, "'n4' comes without an address");
            refused(
                    request(kind, nowhere.toBuilder().addAddresses("x").build()),
                    MembershipRefusal.REFUSED,
                    "must be host:port, got 'x'");
        }
        refused(
                request(
                        MemberRequest.Kind.REMOVE,
                        nowhere.toBuilder().setId("n".repeat(65)).build()),
                MembershipRefusal.REFUSED,
                "1 to 64 characters");
        refused(
                request(
                        MemberRequest.Kind.REPLACE,
                        nowhere.toBuilder().setId("n3").addAddresses("x").build()),
                MembershipRefusal.REFUSED,
                "must be host:port");
        refused(
                MemberRequest.newBuilder().setKind(MemberRequest.Kind.ADD).build(),
                MembershipRefusal.REFUSED,
                "names 0 members");
    }

    @Test
    void aMemberThatIsBeingReplacedDoesNotCountForTheMajority() {
        Roster one = Roster.EMPTY
                .after(Genesis.entry(List.of(Member.voter("n1", "host1:7000"))))
                .after(RosterTest.noted(withDisk(Member.voter("n1", "host1:7000"), DISK)));
        MemberRequest alone = request(MemberRequest.Kind.REPLACE, Member.voter("n1", "host1:7000"));
        assertThatThrownBy(() -> MemberRequestRules.after(one, alone, id -> true))
                .hasMessageContaining("1 are needed, and 0 can be reached");
        MemberRequest third = request(MemberRequest.Kind.REPLACE, Member.voter("n3", "host3:7000"));
        assertThatThrownBy(() -> MemberRequestRules.after(THREE, third, id -> id.equals("n1")))
                .as("n2 is away, too")
                .hasMessageContaining("2 are needed, and 1 can be reached: n1");
        assertThat(ids(MemberRequestRules.after(THREE, third, id -> !id.equals("n3"))))
                .hasSize(3);
    }

    @Test
    void aDiskThatIsGoneAlreadyIsNotReplacedOnceMore() {
        ByteString next = ByteString.copyFromUtf8("the next disk");
        MemberRequest replace = request(MemberRequest.Kind.REPLACE, withDisk(Member.voter("n3", "host3:7000"), DISK));
        MemberList replacing = MemberRequestRules.after(THREE, replace, id -> true);
        assertThat(replacing.getReplacedList()).containsExactly(DISK);
        Roster back = THREE.aimingAt(replacing)
                .after(RosterTest.change(ConfChangeType.REMOVE_NODE, "n3"))
                .after(RosterTest.change(ConfChangeType.ADD_VOTER, "n3", Member.voter("n3", "host3:7000")));
        assertThat(MemberRequestRules.after(back, replace, id -> true).getReplacedList())
                .as("the new one is not met yet")
                .isEmpty();
        Roster met = back.after(RosterTest.noted(withDisk(Member.voter("n3", "host3:7000"), next)));
        MemberList again = MemberRequestRules.after(met, replace, id -> true);
        assertThat(again.getReplacedList()).as("the new one stays").isEmpty();
        assertThat(met.isAt(again)).isTrue();
        assertThat(MemberRequestRules.after(
                        met,
                        replace.toBuilder().setLookedUp(true).setAgain(true).build(),
                        id -> true))
                .as("an answer was lost")
                .isEqualTo(again);
        assertThatThrownBy(() -> MemberRequestRules.after(
                        met, replace.toBuilder().setLookedUp(true).build(), id -> true))
                .as("the member that was asked is behind")
                .hasMessageContaining("'n3' has another disk by now");
    }

    @Test
    void aDiskThatTheGroupHasNeverKnownIsNotReplaced() {
        ByteString unknown = ByteString.copyFromUtf8("no such disk");
        refused(
                request(MemberRequest.Kind.REPLACE, withDisk(Member.voter("n3", "host3:7000"), unknown)),
                MembershipRefusal.REFUSED,
                "never known 'n3' by the data directory");
    }

    @Test
    void aNewMemberThatWasNeverHeardDoesNotCountForTheMajority() {
        Roster adding = THREE.after(
                        RosterTest.change(ConfChangeType.ADD_LEARNER, "n4", Member.learner("n4", "host4:7000")))
                .aimingAt(MemberRequestRules.after(THREE, add(Member.voter("n4", "host4:7000")), id -> true));
        MemberRequest remove = request(MemberRequest.Kind.REMOVE, Member.voter("n2", "host2:7000"));
        assertThatThrownBy(() -> MemberRequestRules.after(adding, remove, id -> id.equals("n1") || id.equals("n2")))
                .hasMessageContaining("2 are needed, and 1 can be reached: n1");
        MemberList target = MemberRequestRules.after(adding, remove, id -> !id.equals("n4"));
        assertThat(ids(target)).containsExactly("n1", "n3", "n4");
        assertThat(target.getAtOnceList()).containsExactly("n2");
        MemberRequest never = request(MemberRequest.Kind.REMOVE, Member.voter("n4", "host4:7000"));
        assertThat(ids(MemberRequestRules.after(adding, never, id -> !id.equals("n4"))))
                .containsExactly("n1", "n2", "n3");
    }

    @Test
    void aJoiningNodeTakesNoVoteAwayAndIsLetInWhileOthersAreAwaited() {
        MemberRequest all = MemberRequest.newBuilder()
                .setKind(MemberRequest.Kind.RECONCILE)
                .addMembers(MemberProtos.toProto(Member.voter("n1", "host1:7000")))
                .addMembers(MemberProtos.toProto(Member.voter("n4", "host4:7000")))
                .addMembers(MemberProtos.toProto(Member.voter("n5", "host5:7000")))
                .build();
        Roster moving = THREE.aimingAt(MemberRequestRules.after(THREE, all, id -> true));
        assertThat(ids(MemberRequestRules.after(
                        moving, join(Member.voter("n4", "host4:7000"), "of n4"), id -> id.equals("n2"))))
                .containsExactly("n1", "n4", "n5");
    }

    @Test
    void aReplacementIsTakenBackByANewerTarget() {
        MemberList replacing = MemberRequestRules.after(
                THREE, request(MemberRequest.Kind.REPLACE, Member.voter("n3", "host3:7000")), id -> true);
        MemberRequest back = MemberRequest.newBuilder()
                .setKind(MemberRequest.Kind.RECONCILE)
                .addMembers(MemberProtos.toProto(Member.voter("n1", "host1:7000")))
                .addMembers(MemberProtos.toProto(Member.voter("n2", "host2:7000")))
                .addMembers(MemberProtos.toProto(Member.voter("n3", "host3:7000")))
                .build();
        for (MemberRequest request : List.of(back, add(Member.voter("n3", "host3:7000")))) {
            MemberList kept = MemberRequestRules.after(THREE.aimingAt(replacing), request, id -> true);
            assertThat(kept.getReplacedList()).isEmpty();
            assertThat(THREE.isAt(kept)).isTrue();
        }
    }

    private static void refused(MemberRequest request, MembershipRefusal refusal, String said) {
        assertThatThrownBy(() -> MemberRequestRules.after(THREE, request, id -> true))
                .isInstanceOfSatisfying(
                        RaftException.Rejected.class,
                        rejected -> assertThat(rejected.membership()).isEqualTo(refusal))
                .hasMessageContaining(said);
    }

    /** As somebody asks who has seen this. */
    private static MemberRequest seen(MemberRequest request, Roster roster) {
        return request.toBuilder()
                .setTargetBefore(Objects.requireNonNullElse(roster.target(), MemberList.getDefaultInstance()))
                .build();
    }

    private static MemberRequest add(Member member) {
        return request(MemberRequest.Kind.ADD, member);
    }

    private static MemberRequest join(Member member, String disk) {
        return request(MemberRequest.Kind.JOIN, withDisk(member, ByteString.copyFromUtf8(disk)));
    }

    private static io.reactorraft.proto.Member withDisk(Member member, ByteString disk) {
        return MemberProtos.toProto(member).toBuilder().setDataId(disk).build();
    }

    private static MemberRequest request(MemberRequest.Kind kind, Member member) {
        return request(kind, MemberProtos.toProto(member));
    }

    private static MemberRequest request(MemberRequest.Kind kind, io.reactorraft.proto.Member... members) {
        return MemberRequest.newBuilder()
                .setKind(kind)
                .addAllMembers(List.of(members))
                .build();
    }

    private static List<String> ids(MemberList members) {
        return members.getMembersList().stream()
                .map(io.reactorraft.proto.Member::getId)
                .sorted()
                .toList();
    }
}
