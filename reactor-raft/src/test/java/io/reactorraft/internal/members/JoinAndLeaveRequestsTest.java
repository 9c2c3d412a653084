package io.reactorraft.internal.members;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.GroupState;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.MemberRequest;
import io.reactorraft.replicated.Roster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

class JoinAndLeaveRequestsTest {
    private static final long DEADLINE = 10;

    private final JoinAndLeaveRequests requests = new JoinAndLeaveRequests(new NodeSettings(
            "cluster",
            "group",
            io.reactorraft.Member.voter("m0", "host0:1"),
            "host0:1",
            List.of(),
            Set.of(),
            Path.of("data"),
            RaftConfig.defaults(),
            List.of(),
            null,
            5,
            0,
            null));
    private final List<Throwable> refusals = new ArrayList<>();

    @Test
    void aFullGroupTakesNobody() {
        join(member(500));
        join(member(501));
        assertThat(requests.newcomers(roster(JoinAndLeaveRequests.MAX_MEMBERS - 1)))
                .hasSize(1);

        requests.answer(roster(JoinAndLeaveRequests.MAX_MEMBERS), 0);

        assertThat(refusals)
                .hasSize(2)
                .allSatisfy(refusal -> assertThat(refusal)
                        .isInstanceOf(RaftException.Overloaded.class)
                        .hasMessageContaining("128 members"));
    }

    @Test
    void onlySoManyRequestsWait() {
        for (int i = 0; i <= JoinAndLeaveRequests.MAX_WAITING; i++) {
            join(member(500));
        }

        assertThat(refusals).singleElement().isInstanceOf(RaftException.Overloaded.class);
        assertThat(requests.newcomers(roster(1))).hasSize(1);
    }

    @Test
    void aNewcomerIsToldWhichMemberKeepsItsAddress() {
        join(member(500).toBuilder().setAddresses(0, "host1:1").build());
        assertThat(requests.newcomers(roster(2))).isEmpty();

        requests.answer(roster(2), DEADLINE);

        assertThat(refusals).singleElement().asString().contains("'m1' still has the address host1:1");
    }

    @Test
    void neitherAnIdNorADataDirectoryJoinsTwice() {
        join(member(500).toBuilder().setId("m1").build());
        join(member(1).toBuilder().setId("m500").build());

        requests.answer(roster(2), 0);

        assertThat(refusals).hasSize(2).hasOnlyElementsOfType(RaftException.Rejected.class);
    }

    @Test
    void aRequestByHandIsRefusedAtTheLeaderToo() {
        ask(MemberRequest.Kind.REMOVE, member(1));

        assertThat(refusals).singleElement().isInstanceOf(RaftException.Rejected.class);
    }

    private void join(Member member) {
        ask(MemberRequest.Kind.JOIN, member);
    }

    private void ask(MemberRequest.Kind kind, Member member) {
        MemberRequest request =
                MemberRequest.newBuilder().setKind(kind).addMembers(member).build();
        Mono.<Void>create(answer -> requests.add(request, DEADLINE, answer)).subscribe(nothing -> {}, refusals::add);
    }

    private static Member member(int number) {
        return Member.newBuilder()
                .setId("m" + number)
                .addAddresses("host" + number + ":1")
                .setDataId(ByteString.copyFromUtf8("disk" + number))
                .build();
    }

    private static Roster roster(int size) {
        GroupState.Builder group = GroupState.newBuilder();
        for (int i = 0; i < size; i++) {
            group.addMembers(member(i)).addDataIds(member(i).getDataId());
        }
        return Roster.of(ConfState.getDefaultInstance(), group.build());
    }
}
