package io.reactorraft.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.Member;
import io.reactorraft.MemoryLog;
import io.reactorraft.MemoryNetwork;
import io.reactorraft.RaftException;
import io.reactorraft.TestContext;
import io.reactorraft.Told;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.Genesis;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.proto.Misreading;
import io.reactorraft.proto.Payload;
import io.reactorraft.proto.Standing;
import io.reactorraft.replicated.Roster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import reactor.test.scheduler.VirtualTimeScheduler;

/** What a member keeps for others that have it read commands, and of their handshakes. */
class TrialReadLimitsTest {
    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final NodeContext node = TestContext.of(time, new MemoryNetwork(time), new MemoryLog(time, "n1"));
    private final Seats seats = new Seats(1);
    private final Machines<String, Long> machines = withShapes(seats);
    private final MemberDirectory members = new MemberDirectory(node.settings().self());
    private final PeerPrograms programs =
            new PeerPrograms(node, members, machines.program(), new Applier<>(node, machines)::view);

    @Test
    void requestsAreRefusedWhileTooManyWaitToBeRead() {
        CommandReader reader = new CommandReader(node, machines);
        String command = "buy " + "x".repeat((int) (CommandReader.MAX_UNREAD_BYTES / 4));
        List<Payload> request = List.of(
                Payload.newBuilder().setBody(ByteString.copyFromUtf8(command)).build());
        List<Told<List<Misreading>>> answers = new ArrayList<>();
        node.signals().post(() -> IntStream.range(0, 5).forEach(i -> answers.add(Told.of(reader.read(request)))));
        time.advanceTimeBy(Duration.ofMillis(1));
        assertThat(answers.get(3).value()).isEmpty();
        assertThat(answers.get(4).error()).isInstanceOf(RaftException.Overloaded.class);
        Told<List<Misreading>> later = Told.of(reader.read(request));
        time.advanceTimeBy(Duration.ofMillis(1));
        assertThat(later.value()).isEmpty();
    }

    @Test
    void theHandshakeOfAHostCountsForThisGroupAlone() {
        admitSecondMember();
        programs.met(handshake("n2", standing("another", 2), standing(node.groupId(), 1)));
        assertThat(programs.isInDoubt("")).isFalse();
        programs.met(handshake("n2", standing("another", 1), standing(node.groupId(), 2)));
        assertThat(programs.isInDoubt("")).isTrue();
    }

    @Test
    void aHandshakeFromBeforeTheAdmissionCounts() {
        programs.met(handshake("n2", standing(node.groupId(), 1)));
        admitSecondMember();
        assertThat(programs.isInDoubt("")).isFalse();
    }

    @Test
    void handshakesOfTooManyStrangersAreForgotten() {
        programs.met(handshake("n2", standing(node.groupId(), 1)));
        IntStream.range(0, PeerPrograms.MAX_STRANGERS).forEach(i -> programs.met(handshake("stranger" + i)));
        admitSecondMember();
        assertThat(programs.isInDoubt("")).isTrue();
    }

    @Test
    void aCancelledRequestIsNotDecoded() {
        CommandReader reader = new CommandReader(node, machines);
        List<Payload> request = List.of(
                Payload.newBuilder().setBody(ByteString.copyFromUtf8("buy")).build());
        time.schedule(() -> {
            reader.read(request).subscribe().dispose();
            Told.of(reader.read(request));
        });
        time.advanceTimeBy(Duration.ofMillis(1));
        assertThat(seats.decoded).isOne();
    }

    private static Machines<String, Long> withShapes(Seats seats) {
        Machines<String, Long> machines = Machines.of(seats);
        machines.findShapes();
        return machines;
    }

    private void admitSecondMember() {
        members.membersChanged(
                Roster.EMPTY.after(Genesis.entry(List.of(node.settings().self(), Member.voter("n2", "host2:7000")))));
    }

    private static Standing standing(String groupId, int release) {
        return KnownRules.describe(withShapes(new Seats(release)).program())
                .setGroupId(groupId)
                .setRole("FOLLOWER")
                .build();
    }

    private static io.reactorraft.proto.Member handshake(String id, Standing... groups) {
        return io.reactorraft.proto.Member.newBuilder()
                .setId(id)
                .addAllStandings(List.of(groups))
                .build();
    }
}
