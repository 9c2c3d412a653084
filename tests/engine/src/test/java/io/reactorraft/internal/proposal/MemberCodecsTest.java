package io.reactorraft.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.Applied;
import io.reactorraft.Member;
import io.reactorraft.RaftException;
import io.reactorraft.Session;
import io.reactorraft.Told;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.proto.ForwardRequest.CallCase;
import io.reactorraft.proto.GroupSettings;
import io.reactorraft.proto.Payload;
import io.reactorraft.proto.RecordedCodecs;
import io.reactorraft.replicated.RuntimeState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** A command that a member cannot read does not enter the log. */
class MemberCodecsTest {
    private static final Duration WAIT = Duration.ofSeconds(1);
    private static final Duration AT_ONCE = Duration.ofMillis(50);
    private static final List<String> ALL = List.of("n1", "n2", "n3");

    private final Rollout group = new Rollout(1, 3);

    /** n1 leads, and n3 alone runs release 2. */
    private void upgradeOne() {
        group.started(() -> new Seats(1)).restart("n3", new Seats(2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n3"})
    void aNewCommandIsRefusedUntilAllMembersCanReadIt(String leader) {
        upgradeOne();
        group.ledBy(leader);

        assertThat(group.refusal("n3", "refund seat=1"))
                .contains("the member n1 runs another release", "command: refund.", "n1, n2");
        assertThat(group.refusal("n3", "buy seat=1 note=x")).contains("command: note.");
        assertThat(group.timeOf(() -> group.write("n3", "buy seat=1"))).isLessThan(AT_ONCE);
        group.restart("n1", new Seats(2));
        assertThat(group.refusal("n3", "refund seat=1")).contains("the member n2 ");
        group.restart("n2", new Seats(2));
        group.write("n3", "refund seat=1");

        group.assertAllHave(List.of("buy seat=1", "refund seat=1"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberThatIsDownIsProtectedAfterAllOthersHaveRestarted(boolean fromSnapshots) {
        group.started(() -> new Seats(1)).stop("n3");
        for (String id : List.of("n1", "n2")) {
            if (fromSnapshots) {
                group.write(id, "buy");
                group.await(group.node(id).snapshot()).value();
            }
            group.restart(id, new Seats(2));
        }

        assertThat(group.refusal("n1", "refund")).contains("the member n3 ");
        assertThat(group.refusal("n2", "refund")).contains("the member n3 ");
        assertThat(group.timeOf(() -> group.write("n2", "buy"))).isLessThan(AT_ONCE);

        group.start("n3", new Seats(1), Map.of());
        group.assertAllHave(fromSnapshots ? List.of("buy", "buy", "buy") : List.of("buy"));
    }

    @Test
    void anUpgradedMemberThatIsDownHoldsNothingBack() {
        upgradeOne();
        group.restart("n2", new Seats(2));
        group.restart("n1", new Seats(2));
        group.ledBy("n1").pass(WAIT);
        group.stop("n3");

        assertThat(group.timeOf(() -> group.write("n2", "refund"))).isLessThan(AT_ONCE);
    }

    @Test
    void aCommandThatWasProposedBeforeTheStartIsCheckedToo() {
        group.started(() -> new Seats(1)).stop("n3");

        assertThat(group.refusal(group.start("n3", new Seats(2), Map.of()).propose("refund")))
                .contains("cannot read");
        group.assertAllHave(List.of());
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void aMemberThatIsRolledBackIsProtectedAgain(String proposer) {
        group.started(() -> new Seats(2)).write(proposer, "buy");
        group.restart("n3", new Seats(1));
        group.pass(WAIT.dividedBy(2));

        assertThat(group.refusal(proposer, "refund")).contains("the member n3 ");
    }

    @Test
    void aLearnerIsProtectedToo() {
        group.members.add(Member.learner("n4", "host4:7000"));
        ALL.forEach(id -> group.start(id, new Seats(2), Map.of()));
        group.start("n4", new Seats(1), Map.of());
        group.ledBy("n1").pass(WAIT);

        assertThat(group.refusal("n1", "refund")).contains("the member n4 ");
    }

    @Test
    void aMemberThatIsAddedAndHasNotStartedHoldsNothingBack() {
        group.started(() -> new Seats(2));
        group.await(group.node("n1").membership().add(Member.learner("n4", "host4:7000")))
                .value();

        assertThat(group.timeOf(() -> group.write("n2", "refund zone=1"))).isLessThan(AT_ONCE);
    }

    @Test
    void equalReleasesAskAndCheckNothing() {
        group.started(() -> new Seats(2)).restart("n3", new Seats(2));
        group.pass(WAIT);
        group.forgetRequests();
        long before = group.node("n1").status().appliedIndex();
        group.pass(Duration.ofSeconds(10));
        assertThat(group.node("n1").status().appliedIndex()).isEqualTo(before);

        ALL.forEach(id -> group.write(id, "refund"));

        for (String id : ALL) {
            assertThat(group.requests(id, CallCase.PING)).isEmpty();
            assertThat(group.machine(id).checked).isZero();
        }
    }

    @Test
    void aMemberThatDescribesNothingHoldsBackOnlyWhatTheCodecSays() {
        group.started(() -> new Seats(1).withPlainCodec()).restart("n3", new Seats(2));
        group.write("n3", "buy");
        assertThat(group.refusal("n3", "buy zone=1")).contains("command: zone.");

        group.restart("n1", new Seats(2));
        group.stop("n2");
        group.pass(WAIT.multipliedBy(5));
        assertThat(group.refusal("n3", "buy zone=1")).contains("the member n2 ");

        group.start("n2", new Seats(2), Map.of());
        group.write("n3", "buy zone=1");
    }

    @Test
    void theFirstCommandOfANewGroupWaitsForTheRecord() {
        ALL.forEach(id -> group.start(id, new Seats(2), Map.of()));
        group.await(group.node("n2").ready());

        group.write("n2", "buy zone=1");
    }

    @Test
    void whatIsQuotedOfACommandIsBounded() {
        upgradeOne();
        String many =
                IntStream.range(0, 40).mapToObj(i -> " extra" + i + "=x").collect(Collectors.joining("", "buy", ""));

        assertThat(group.refusal("n3", many)).contains("extra15").doesNotContain("extra16");
        assertThat(group.refusal("n3", "buy " + "x".repeat(10_000)))
                .contains("x".repeat(300) + "...")
                .doesNotContain("x".repeat(301));
    }

    @Test
    void aCodecThatFailsOnlyRefusesTheCommand() {
        upgradeOne();
        group.machine("n3").onCheck = () -> {
            throw new NoClassDefFoundError("Seat");
        };

        assertThat(group.refusal("n3", "buy")).contains("could not tell", "NoClassDefFoundError");
        group.machine("n3").onCheck = () -> {};
        group.write("n3", "buy");
    }

    @Test
    void aDescriptionIsBounded() {
        Seats wordy = new Seats(1) {
            @Override
            String description() {
                return "x".repeat(Machines.MAX_DESCRIPTION_CHARS + 1);
            }
        };

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Machines.of(wordy))
                .withMessageContaining("VersionedCommands");
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(strings = {"n1", "n3"})
    void readableCommandsStayInOrder(String leader) {
        upgradeOne();
        group.ledBy(leader);
        List<String> readable = new ArrayList<>();
        List<Told<Applied<Long>>> refused = new ArrayList<>();
        for (int i = 0; i < 3_000; i++) {
            String command = (i % 100 == 7 ? "refund" : "buy") + " seat=" + i;
            Told<Applied<Long>> told = Told.of(group.node("n3").propose(command));
            var _ = i % 100 == 7 ? refused.add(told) : readable.add(command);
            if (i > 2_900) {
                group.pass(Duration.ofMillis(1));
            }
        }
        group.pass(WAIT);

        group.assertAllHave(readable);
        assertThat(refused).allMatch(told -> told.error() instanceof RaftException.Overloaded);
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n3"})
    void aCommandThatNeedsNoCheckStaysBehindOneThatDoes(String leader) {
        ALL.forEach(id -> group.start(id, new Seats(1), Map.of("hall", new Seats(1))));
        group.ledBy("n1").restart("n3", new Seats(2), Map.of("hall", new Seats(1)));
        group.ledBy(leader).pass(WAIT);
        List<Told<Applied<Long>>> both = new ArrayList<>();

        group.time.schedule(() -> {
            both.add(Told.of(group.node("n3").propose("buy")));
            both.add(Told.of(group.node("n3").part(Seats.class).propose("buy")));
        });
        group.pass(WAIT);

        assertThat(both.get(0).value().index()).isLessThan(both.get(1).value().index());
    }

    @Test
    void aLeaderOfRelease07EndsTheRecord() throws InvalidProtocolBufferException {
        RuntimeState state = new RuntimeState();
        RecordedCodecs codecs = RecordedCodecs.newBuilder()
                .addReleases(RecordedCodecs.Release.newBuilder().addMembers("n1"))
                .build();
        Payload.Builder setting = Payload.newBuilder().setKind(Payload.Kind.SETTING);
        state.apply(
                setting.clone()
                        .setBody(GroupSettings.newBuilder()
                                .setCodecs(codecs)
                                .build()
                                .toByteString())
                        .build(),
                1);

        state.entered(setting.setTermMark(7).setRecordsCodecs(true).build());
        assertThat(state.codecs()).isEqualTo(codecs);
        state.entered(setting.clearRecordsCodecs().build());
        assertThat(state.codecs().getReleasesList()).isEmpty();
    }

    @Test
    void theCommandOfASessionMayBeTriedAgain() {
        upgradeOne();
        Session<String, Long> session = group.await(group.node("n3").session()).value();
        var refund = session.propose("refund");

        assertThat(group.refusal(refund)).contains("cannot read");
        group.await(session.propose("buy")).value();
        group.restart("n1", new Seats(2));
        group.restart("n2", new Seats(2));
        group.await(refund).value();

        group.assertAllHave(List.of("buy", "refund"));
    }

    @Test
    void nothingOfAStreamIsAppliedAfterARefusedCommand() {
        upgradeOne();
        List<String> stream = List.of("buy seat=1", "buy seat=2", "buy seat=3", "refund", "buy seat=4");
        List<Applied<Long>> applied = new ArrayList<>();

        assertThat(group.refusal(group.node("n3")
                        .proposeAll(Flux.fromIterable(stream))
                        .doOnNext(applied::add)
                        .then()))
                .contains("cannot read");

        assertThat(applied).hasSizeLessThan(4);
        group.assertAllHave(stream.subList(0, applied.size()));
    }

    @Test
    void aPartIsCheckedByItsOwnCodec() {
        ALL.forEach(id -> group.start(id, new Seats(1), Map.of("hall", new Seats(1))));
        group.ledBy("n1").restart("n3", new Seats(1), Map.of("hall", new Seats(2)));

        group.write("n3", "buy");
        assertThat(group.machine("n3").checked).isZero();
        assertThat(group.refusal(group.node("n3").part(Seats.class).propose("refund")))
                .contains("cannot read");
        group.await(group.node("n3").part(Seats.class).propose("buy")).value();
        group.assertAllHave(List.of("buy"));
    }

    @Test
    void aProposalThatWaitsIsWithdrawnOrToldOfTheStop() {
        group.started(() -> new Seats(2)).restart("n3", new Seats(1));
        group.pass(WAIT);
        var withdrawn = group.node("n1").propose("refund seat=1").subscribe();
        Told<Applied<Long>> stopped = Told.of(group.node("n2").propose("refund seat=2"));
        Told<Applied<Long>> patient = Told.of(group.node("n1").propose("refund seat=3"));
        group.pass(AT_ONCE);
        withdrawn.dispose();
        group.restart("n2", new Seats(2));
        group.restart("n3", new Seats(2));
        group.until(patient::done);

        assertThat(stopped.error()).isInstanceOf(RaftException.Stopped.class);
        group.assertAllHave(List.of("refund seat=3"));
    }
}
