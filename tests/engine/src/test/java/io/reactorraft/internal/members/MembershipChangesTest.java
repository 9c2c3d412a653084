package io.reactorraft.internal.members;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.Member;
import io.reactorraft.MemoryLog;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.TestContext;
import io.reactorraft.core.ApplyBatch;
import io.reactorraft.core.CoreConfig;
import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.Ready;
import io.reactorraft.core.Write;
import io.reactorraft.internal.context.MemberProtos;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.Genesis;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.leadership.LeadershipHandover;
import io.reactorraft.internal.leadership.StallDetector;
import io.reactorraft.proto.ConfChangeSingle;
import io.reactorraft.proto.ConfChangeType;
import io.reactorraft.proto.ConfChangeV2;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.MemberList;
import io.reactorraft.proto.MemberRequest;
import io.reactorraft.proto.MembershipChange;
import io.reactorraft.proto.Payload;
import io.reactorraft.replicated.Roster;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.scheduler.VirtualTimeScheduler;

/** What a leader proposes between a request and its entry being applied: the moments that whole nodes rarely show. */
class MembershipChangesTest {
    private static final RaftConfig CONFIG = RaftConfig.defaults();
    private static final long NOW = 5 * CONFIG.electionTimeout().toNanos();
    private static final long FAR = Long.MAX_VALUE / 2;
    private static final List<Member> MEMBERS = List.of(
            Member.voter("n1", "host1:7000"), Member.voter("n2", "host2:7000"), Member.voter("n3", "host3:7000"));
    private static final Roster THREE = Roster.EMPTY.after(Genesis.entry(MEMBERS));

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final MemoryLog log = new MemoryLog(time, "n1");
    private final RawNode core = new RawNode(
            CoreConfig.builder("n1").seed(1).build(),
            log,
            HardState.getDefaultInstance(),
            ConfState.newBuilder().addVoters("n1").build(),
            0);
    private final List<RaftException> refused = new ArrayList<>();
    private int done;
    private final List<MemberList> proposed = new ArrayList<>();
    private final List<BiConsumer<Long, @Nullable RaftException>> outcomes = new ArrayList<>();
    private final NodeContext node = TestContext.of(time);
    private final MemberDirectory directory = new MemberDirectory(MEMBERS.get(0));
    private final MembershipChanges changes = new MembershipChanges(
            TestContext.settings(MEMBERS.get(0), MEMBERS, CONFIG),
            this::propose,
            directory,
            new LeadershipHandover(node, directory, new StallDetector(node, () -> 0)),
            InstantSource.system());

    private void propose(Payload entry, long limitNanos, BiConsumer<Long, @Nullable RaftException> then) {
        try {
            proposed.add(MemberList.parseFrom(entry.getBody()));
        } catch (InvalidProtocolBufferException garbled) {
            throw new AssertionError(garbled);
        }
        outcomes.add(then);
    }

    @BeforeEach
    void leads() {
        core.campaign();
        settle();
        assertThat(core.role()).isEqualTo(RaftRole.LEADER);
        advance(THREE, 0);
    }

    @Test
    void theNextRequestBuildsOnTheOneBeforeItAlthoughThatIsNotAppliedYet() {
        ask(MemberRequest.Kind.ADD, Member.learner("n4", "host4:7000"));
        ask(MemberRequest.Kind.ADD, Member.learner("n5", "host5:7000"));
        advance(THREE, NOW);
        assertThat(proposed).hasSize(1);
        long index = core.lastIndex() + 3;
        outcomes.get(0).accept(index, null);
        advance(THREE, NOW);
        assertThat(proposed).as("the members do not hold the first one yet").hasSize(1);
        while (core.appliedIndex() < index) {
            core.propose(List.of(ByteString.copyFromUtf8("other things")));
            settle();
        }
        advance(THREE.aimingAt(proposed.get(0)), NOW);
        assertThat(proposed).hasSize(2);
        assertThat(proposed.get(1).getMembersList())
                .extracting(io.reactorraft.proto.Member::getId)
                .containsExactlyInAnyOrder("n1", "n2", "n3", "n4", "n5");
    }

    @Test
    void noStepOfAnOlderGoalIsTakenOnceANewerOneIsAskedFor() {
        MemberList older = MemberList.newBuilder()
                .addAllMembers(MEMBERS.stream().map(MemberProtos::toProto).toList())
                .addMembers(MemberProtos.toProto(Member.learner("n4", "host4:7000")))
                .build();
        long before = core.lastIndex();
        ask(MemberRequest.Kind.RECONCILE, MEMBERS.toArray(Member[]::new));
        advance(THREE.aimingAt(older), NOW);
        assertThat(proposed).hasSize(1);
        assertThat(core.lastIndex()).as("n4 is not added behind it").isEqualTo(before);
        outcomes.get(0).accept(0L, new RaftException.Overloaded("not now", Duration.ofSeconds(1)));
        advance(THREE.aimingAt(older), NOW);
        assertThat(core.lastIndex())
                .as("the older goal counts again where the newer one was not taken")
                .isEqualTo(before + 1);
    }

    @Test
    void whatIsDoneAlreadyIsSaidOnceAnEntryShowsThatItStillLeads() {
        ask(MemberRequest.Kind.REMOVE, Member.voter("n9", "host9:7000")); // as the members are here, it is no member
        advance(THREE, NOW);
        assertThat(done).isZero();
        assertThat(proposed).hasSize(1);
        core.propose(List.of(ByteString.copyFromUtf8("the target")));
        settle();
        outcomes.get(0).accept(core.lastIndex(), null);
        advance(THREE.aimingAt(proposed.get(0)), NOW);
        assertThat(done).isOne();
    }

    /** It asks again and again until this leader reaches it. */
    @Test
    void aLostMemberThatIsKnownWhereItIsCausesNoEntries() {
        MemberRequest request = MemberRequest.newBuilder()
                .setKind(MemberRequest.Kind.JOIN)
                .addMembers(MemberProtos.toProto(MEMBERS.get(2)))
                .setLost(true)
                .build();
        Mono.<Void>create(sink -> changes.request(core, request, FAR, sink))
                .subscribe(nothing -> {}, error -> {}, () -> done++);
        advance(THREE, NOW);
        assertThat(done).isOne();
        assertThat(proposed).isEmpty();
    }

    /** Who is told "done" may switch off the machine that was removed; the others must not need it any more. */
    @Test
    void aChangeIsSaidToBeDoneOnceAnEntryBehindItIsCommitted() {
        Member fourth = Member.learner("n4", "host4:7000");
        ask(MemberRequest.Kind.ADD, fourth);
        advance(THREE, NOW);
        MemberList target = proposed.get(0);
        core.propose(List.of(ByteString.copyFromUtf8("the target")));
        settle();
        outcomes.get(0).accept(core.lastIndex(), null);
        Roster four = THREE.after(addition(fourth)).aimingAt(target);
        assertThat(four.isAt(target)).isTrue();

        advance(four, NOW);
        assertThat(done).isZero();
        assertThat(proposed).containsExactly(target, target);

        outcomes.get(1).accept(core.lastIndex() + 1, null);
        assertThat(done).isOne();
    }

    private static Entry addition(Member learner) {
        return Entry.newBuilder()
                .setType(EntryType.ENTRY_CONF_CHANGE_V2)
                .setData(ConfChangeV2.newBuilder()
                        .addChanges(ConfChangeSingle.newBuilder()
                                .setType(ConfChangeType.ADD_LEARNER)
                                .setNodeId(learner.id()))
                        .setContext(MembershipChange.newBuilder()
                                .addMembers(MemberProtos.toProto(learner))
                                .build()
                                .toByteString())
                        .build()
                        .toByteString())
                .build();
    }

    @Test
    void whatADeposedLeaderTakesForDoneIsNotSaid() {
        ask(MemberRequest.Kind.REMOVE, Member.voter("n9", "host9:7000"));
        advance(THREE, NOW);
        outcomes.get(0).accept(0L, new RaftException.OutcomeUnknown("another one leads"));
        assertThat(done).isZero();
        assertThat(refused).singleElement().isInstanceOf(RaftException.OutcomeUnknown.class);
    }

    @Test
    void aRequestThatWaitedForTooLongIsNotCarriedOutAnyMore() {
        ask(MemberRequest.Kind.ADD, Member.learner("n4", "host4:7000"));
        advance(THREE, FAR);
        assertThat(proposed).isEmpty();
        assertThat(refused)
                .singleElement()
                .isInstanceOfSatisfying(
                        RaftException.Overloaded.class,
                        late -> assertThat(late).hasMessageContaining("took all of the request's time"));
    }

    private void ask(MemberRequest.Kind kind, Member... members) {
        MemberRequest.Builder request = MemberRequest.newBuilder().setKind(kind);
        for (Member each : members) {
            request.addMembers(MemberProtos.toProto(each));
        }
        Mono.<Void>create(sink -> changes.request(core, request.build(), FAR, sink))
                .subscribe(nothing -> {}, error -> refused.add((RaftException) error), () -> done++);
    }

    private void advance(Roster roster, long nowNanos) {
        directory.membersChanged(roster);
        changes.advance(core, nowNanos);
    }

    private void settle() {
        while (core.hasReady()) {
            Ready ready = core.ready();
            Write write = ready.write();
            if (write != null) {
                HardState state = write.hardState();
                log.append("default", state == null ? log.hardState("default") : state, write.entries())
                        .subscribe();
                time.advanceTimeBy(Duration.ofSeconds(1));
                write.releases().forEach(core::step); // it refuses those to others
                core.written(write.number());
            }
            ApplyBatch committed = ready.committed();
            if (committed != null) {
                core.applied(committed.last());
            }
        }
    }
}
