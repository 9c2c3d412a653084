package io.reactorraft.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.Applied;
import io.reactorraft.Member;
import io.reactorraft.RaftException;
import io.reactorraft.Session;
import io.reactorraft.Told;
import io.reactorraft.proto.ForwardRequest.CallCase;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.spi.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A command that a running member cannot read does not enter the log. */
class CommandGuardTest {
    private static final Duration WAIT = Duration.ofSeconds(1);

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
                .matches("the member n[12] runs another release.*cannot read the command: .*no such verb in refund.*");
        group.write("n3", "buy seat=1");
        group.restart("n1", new Seats(2));
        assertThat(group.refusal("n3", "refund seat=1")).contains("the member n2 ");
        group.restart("n2", new Seats(2));
        group.write("n3", "refund seat=1");
        group.assertAllHave(List.of("buy seat=1", "refund seat=1"));
    }

    @Test
    void aCommandThatWasProposedBeforeTheStartIsReadFirstToo() {
        group.started(() -> new Seats(1)).stop("n3");
        assertThat(group.refusal(group.start("n3", new Seats(2), Map.of()).propose("refund")))
                .contains("cannot read");
        group.assertAllHave(List.of());
    }

    @Test
    void aMemberWhoseHandshakeTellsNoReleaseIsAskedForIt() {
        group.deaf.add("n3");
        group.started(() -> new Seats(2)).restart("n2", new Seats(1));
        group.restart("n3", new Seats(2));
        assertThat(group.refusal("n3", "refund")).contains("the member n2 ");
    }

    /** A member takes a restarted peer for a second process at first, while the leader has accepted that peer already. */
    @Test
    void aMemberThatHasNoVerdictYetIsWaitedFor() {
        group.started(() -> new Seats(2)).restart("n2", new Seats(1));
        group.network.refuses("host2:7000", new Transport.Refusal(Verdict.NOT_YET, "not yet"));
        Told<Applied<Long>> refund = Told.of(group.node("n1").propose("refund"));
        group.pass(WAIT.dividedBy(2));
        group.network.refuses("host2:7000", null);
        group.until(refund::done);
        assertThat(refund.error()).hasMessageContaining("the member n2 ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void aMemberThatIsRolledBackIsAskedAtOnce(String proposer) {
        group.started(() -> new Seats(2)).write(proposer, "buy");
        group.restart("n3", new Seats(1));
        assertThat(group.refusal(proposer, "refund")).contains("the member n3 ");
    }

    @Test
    void theNewReleaseReadsWhatTheOldOneProposes() {
        group.started(() -> new Seats(3)).restart("n3", new Seats(2).inVersion(2)); // it has given up a verb
        assertThat(group.refusal("n1", "swap")).contains("the member n3 ");
    }

    @Test
    void firstMembersLearnEachOthersReleasesFromTheHandshakesOfTheirSearch() {
        List<String> ids = List.of("n1", "n2", "n3");
        ids.forEach(id -> group.start(id, new Seats(id.equals("n3") ? 1 : 2), Map.of()));
        group.pass(group.config.heartbeatInterval().minusMillis(1));
        group.forgetRequests();

        group.pass(WAIT);

        assertThat(ids)
                .allSatisfy(id -> assertThat(group.requests(id, CallCase.PING)).isEmpty());
        assertThat(group.refusal("n1", "refund")).contains("the member n3 ");
    }

    @Test
    void equalProgramsAskNothing() {
        group.started(() -> new Seats(2)).write("n2", "buy");
        group.restart("n3", new Seats(2));
        group.pass(WAIT.multipliedBy(2));
        group.forgetRequests();
        List.of("n1", "n2", "n3").forEach(id -> group.write(id, "refund"));
        group.pass(Duration.ofSeconds(10));
        for (String id : List.of("n1", "n2", "n3")) {
            assertThat(group.reads(id)).isEmpty();
            assertThat(group.requests(id, CallCase.PING)).isEmpty();
        }
    }

    @Test
    void aProgramWithAnOrdinaryCodecAsksNobodyButIsAsked() {
        group.started(() -> new Seats(1).withPlainCodec()).restart("n3", new Seats(2));
        group.write("n1", "buy");
        assertThat(group.reads("n3")).isEmpty();
        assertThat(group.refusal("n3", "refund")).contains("cannot read");
    }

    @Test
    void anotherVersionIsEnoughToBeAsked() {
        group.started(() -> new Seats(1)).restart("n3", new Seats(1).inVersion(2));
        group.write("n1", "buy");
        assertThat(group.reads("n3")).containsExactly(1);
    }

    @Test
    void aMemberBelowTheVersionInForceRefusesNothing() {
        group.started(() -> new Seats(2).inVersion(2))
                .until(() -> group.node("n1").status().rules().version() == 2);
        group.stop("n3");
        group.start("n3", new Seats(1), Map.of());
        group.pass(WAIT);
        group.write("n1", "refund");
    }

    @Test
    void oneMemberOfEachReleaseIsAskedAndLearnersToo() {
        group.members.add(Member.learner("n4", "host4:7000"));
        group.started(() -> new Seats(2));
        group.restart("n4", new Seats(1));
        group.restart("n1", new Seats(3));
        group.pass(WAIT);
        group.forgetRequests();
        assertThat(group.refusal("n1", "refund")).contains("the member n4 ");
        assertThat(group.reads("n2").size() + group.reads("n3").size()).isOne();
    }

    @Test
    void aStrictCodecRefusesAPropertyThatWouldBeDropped() {
        upgradeOne();
        assertThat(group.refusal("n3", "buy seat=1 note=x"))
                .contains("would drop these properties of the command: note.", "leave them out");
        group.assertAllHave(List.of());
    }

    @Test
    void aLenientCodecRaisesAnAlarmWhileAMemberRunsThatRelease() {
        group.started(() -> new Seats(1)).restart("n3", new Seats(2).lenient());
        group.write("n3", "buy note=x");
        assertThat(group.alarms("n3", Alarm.Kind.PROPERTY_DROPPED))
                .singleElement()
                .asString()
                .contains("drops: note.", "values: n1, n2.");
        group.restart("n2", new Seats(2));
        group.pass(WAIT);
        assertThat(group.alarms("n3", Alarm.Kind.PROPERTY_DROPPED))
                .singleElement()
                .asString()
                .contains("values: n1.");
        group.restart("n1", new Seats(2));
        group.pass(WAIT);
        assertThat(group.node("n3").status().alarms()).isEmpty();
    }

    @Test
    void whatIsQuotedOfACommandIsBounded() {
        group.started(() -> new Seats(1)).restart("n3", new Seats(2).lenient());
        for (int round = 0; round < 2; round++) {
            String prefix = " note" + round + "-";
            group.write(
                    "n3",
                    IntStream.range(0, 40).mapToObj(i -> prefix + i + "=x").collect(Collectors.joining("", "buy", "")));
        }
        assertThat(group.alarms("n3", Alarm.Kind.PROPERTY_DROPPED).get(0).split("note", -1))
                .hasSize(CommandReader.MAX_NAMED_PROPERTIES + 1);
        assertThat(group.refusal("n3", "refund " + "x".repeat(10_000)))
                .hasSizeLessThan(2 * CommandReader.MAX_QUOTED_CHARS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n3"})
    void proposalsStayInOrderAndAreReadInBoundedBatches(String leader) {
        upgradeOne();
        group.ledBy(leader);
        List<String> readable = new ArrayList<>();
        List<Told<Applied<Long>>> refused = new ArrayList<>();
        for (int i = 0; i < 3_000; i++) {
            String command = (i % 100 == 7 ? "refund" : "buy") + " seat=" + i;
            Told<Applied<Long>> told = Told.of(group.node("n3").propose(command));
            boolean unused = i % 100 == 7 ? refused.add(told) : readable.add(command);
            if (i > 2_900) {
                group.pass(Duration.ofMillis(1));
            }
        }
        group.assertAllHave(readable);
        assertThat(refused).allMatch(told -> told.error() instanceof RaftException.Overloaded);
        assertThat(Flux.just("n1", "n2").flatMapIterable(group::reads).toIterable())
                .contains(CommandGuard.MAX_READ_BATCH)
                .allMatch(size -> size <= CommandGuard.MAX_READ_BATCH);
    }

    @Test
    void aProposalDoesNotPassOneThatIsStillBeingRead() {
        group.started(() -> new Seats(2)).restart("n3", new Seats(1));
        group.network.stalls.holdAnswers("n3");
        Told.of(group.node("n1").propose("buy seat=1"));
        group.pass(Duration.ofMillis(10));
        group.restart("n3", new Seats(2));
        group.write("n1", "buy seat=2");
        assertThat(group.machine("n1").commands).containsExactly("buy seat=1", "buy seat=2");
    }

    @Test
    void aSilentMemberDelaysOneWriteAndIsAskedAgainOnceItAnswers() {
        group.started(() -> new Seats(2)).restart("n3", new Seats(1));
        Runnable answerAgain = group.network.stalls.holdAnswers("n3");
        assertThat(group.timeOf(() -> group.write("n1", "buy"))).isBetween(WAIT, WAIT.plusMillis(50));
        for (int i = 0; i < 20; i++) {
            assertThat(group.timeOf(() -> group.write("n1", "buy"))).isLessThan(Duration.ofMillis(50));
            group.pass(Duration.ofMillis(300));
        }
        answerAgain.run();
        group.pass(WAIT.multipliedBy(2));
        assertThat(group.refusal("n1", "refund")).contains("the member n3 ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void anotherMemberOfItsReleaseAnswersForASilentOne(String silent) {
        upgradeOne();
        group.ledBy("n3");
        group.network.stalls.holdAnswers(silent);
        assertThat(group.refusal("n3", "refund")).contains("cannot read").doesNotContain(silent);
    }

    @Test
    void aMemberThatIsDownDelaysNothing() {
        upgradeOne();
        group.stop("n3");
        assertThat(group.timeOf(() -> group.write("n1", "buy"))).isLessThan(Duration.ofMillis(50));
        group.restart("n2", new Seats(1));
        assertThat(group.timeOf(() -> group.write("n2", "buy"))).isLessThan(Duration.ofMillis(50));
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
    void aPartIsGuardedByItsOwnCodec() {
        group.members.forEach(member -> group.start(member.id(), new Seats(1), Map.of("hall", new Seats(1))));
        group.ledBy("n1").restart("n3", new Seats(1), Map.of("hall", new Seats(2)));
        group.write("n3", "buy");
        assertThat(group.reads("n1").size() + group.reads("n2").size()).isZero();
        assertThat(group.refusal(group.node("n3").part(Seats.class).propose("refund")))
                .contains("cannot read");
        group.await(group.node("n3").part(Seats.class).propose("buy")).value();
        group.assertAllHave(List.of("buy"));
    }

    @Test
    void aProposalThatWaitsIsWithdrawnOrToldOfTheStopOrOfItsTimeLimit() {
        group.config = group.config.withRequestTimeout(Duration.ofMillis(500));
        group.started(() -> new Seats(2)).restart("n3", new Seats(1));
        group.pass(WAIT.multipliedBy(2));
        group.busy.put("n3", Mono.never());
        var withdrawn = group.node("n1").propose("buy seat=1").subscribe();
        group.pass(Duration.ofMillis(10));
        withdrawn.dispose();
        for (int i = 0; i < 5 * CommandGuard.MAX_READ_BATCH; i++) {
            Told.of(group.node("n1").propose("buy")); // each batch takes a quarter of the time
        }
        assertThat(group.refusal("n1", "buy seat=2")).contains("waited for other members to read");

        Told<Applied<Long>> stopped = Told.of(group.node("n2").propose("buy seat=3"));
        group.pass(Duration.ofMillis(10));
        group.stop("n2");
        assertThat(stopped.error()).isInstanceOf(RaftException.Stopped.class);
        group.pass(WAIT.multipliedBy(2));
        assertThat(group.machine("n1").commands).isEmpty();
    }
}
