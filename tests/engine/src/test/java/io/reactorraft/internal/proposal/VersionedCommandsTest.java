package io.reactorraft.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.Applied;
import io.reactorraft.RaftException;
import io.reactorraft.RaftStatus;
import io.reactorraft.RaftStatus.Rules;
import io.reactorraft.Session;
import io.reactorraft.Told;
import io.reactorraft.internal.proposal.Seats.Versioned;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** Rollback stays possible until something new is used. */
class VersionedCommandsTest {
    private static final List<String> ALL = List.of("n1", "n2", "n3");

    private final Rollout group = new Rollout(1, 3);

    private void deploy(Supplier<Seats> release) {
        ALL.forEach(id -> group.restart(id, release.get()));
        group.ledBy("n1");
    }

    private Rules rulesAt(String id) {
        group.pass(Duration.ofSeconds(3));
        return group.node(id).status().rules();
    }

    @Test
    void aReleaseIsRolledBackBeforeItsFirstNewCommand() {
        group.started(() -> new Seats(1));
        deploy(() -> new Versioned(2));
        assertThat(rulesAt("n2")).isEqualTo(new Rules(1, 2, List.of()));
        assertThat(group.write("n2", "buy")).isOne();
        ALL.forEach(id -> group.await(group.node(id).snapshot()).value());
        deploy(() -> new Seats(1));
        group.write("n2", "buy");
        group.assertAllHave(List.of("buy", "buy"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void theFirstNewCommandRaisesTheVersionAndEndsTheRollback(String proposer) {
        group.started(() -> new Versioned(3));
        assertThat(group.write(proposer, "refund")).isEqualTo(2);
        assertThat(rulesAt("n3")).isEqualTo(new Rules(2, 3, List.of()));
        group.stop("n3");
        assertThat(group.write(proposer, "refund")).isEqualTo(2);
        group.start("n3", new Seats(1), Map.of());
        group.until(() -> !group.alarms("n3", Alarm.Kind.APPLIER_HALTED).isEmpty());
        assertThat(group.alarms("n3", Alarm.Kind.APPLIER_HALTED).get(0)).contains("version 2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n3"})
    void aRefusalNamesTheOldMembersAndLeavesNoWishBehind(String leader) {
        group.started(() -> new Seats(1)).restart("n3", new Versioned(2));
        group.ledBy(leader);
        Told<Applied<Long>> refund = Told.of(group.node("n3").propose("refund"));
        group.write("n3", "buy");
        assertThat(refund.done()).isFalse();
        group.until(refund::done);
        assertThat(refund.error())
                .isInstanceOf(RaftException.Overloaded.class)
                .hasMessageContainingAll(
                        "needs version 2 of the state machine", "follows version 1", "reached: n1, n2.");
        assertThat(rulesAt("n3")).isEqualTo(new Rules(1, 2, List.of("n1", "n2")));
        group.restart("n1", new Versioned(2));
        group.restart("n2", new Versioned(2));
        assertThat(rulesAt("n3")).isEqualTo(new Rules(1, 2, List.of()));
        group.assertAllHave(List.of("buy"));
    }

    @Test
    void aMemberThatIsDownHoldsTheVersionUp() {
        group.started(() -> new Versioned(2)).stop("n3");
        assertThat(group.refusal("n2", "refund")).contains("reached: n3.");
    }

    @Test
    void aCommandThatCannotHaveItsVersionRaisesNoLowerOne() {
        group.started(() -> new Versioned(2)).restart("n2", new Versioned(3));
        assertThat(group.refusal("n2", "swap")).contains("needs version 3", "n1, n3");
        assertThat(rulesAt("n1").version()).isOne();
        Told.of(group.node("n2").propose("swap"));
        assertThat(group.write("n2", "refund")).isEqualTo(2);
    }

    @Test
    void aWantedVersionNeedsNoCommand() {
        group.started(() -> new Versioned(3) {
            @Override
            public int wantedVersion() {
                return 2;
            }
        });
        assertThat(rulesAt("n2")).isEqualTo(new Rules(2, 3, List.of()));
    }

    @Test
    void anyOtherStateMachineGetsItsLatestVersionWhateverItWants() {
        group.started(() -> new Seats(2) {
            @Override
            public int wantedVersion() {
                return 1;
            }
        }.inVersion(2));
        assertThat(rulesAt("n2")).isEqualTo(new Rules(2, 2, List.of()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n3"})
    void everyCommandOfAStreamIsExamined(String leader) {
        group.started(() -> new Seats(1)).restart("n3", new Versioned(2));
        group.ledBy(leader);
        List<String> stream = List.of("buy seat=1", "buy seat=2", "buy seat=3", "refund", "buy seat=4");
        List<Applied<Long>> applied = new ArrayList<>();
        assertThat(group.refusal(group.node("n3")
                        .proposeAll(Flux.fromIterable(stream))
                        .doOnNext(applied::add)
                        .then()))
                .contains("needs version 2");
        group.assertAllHave(stream.subList(0, Math.min(3, applied.size())));
        deploy(() -> new Versioned(2));
        assertThat(group.await(group.node("n3")
                                .proposeAll(Flux.fromIterable(stream))
                                .count())
                        .value())
                .isEqualTo(5);
    }

    @Test
    void theCommandOfASessionWaitsToo() {
        group.started(() -> new Versioned(2)).restart("n3", new Seats(1));
        Session<String, Long> session = group.await(group.node("n2").session()).value();
        var refund = session.propose("refund");
        assertThat(group.refusal(refund)).contains("reached: n3.");
        group.restart("n3", new Versioned(2));
        assertThat(group.await(refund).value().result()).isEqualTo(2);
        group.assertAllHave(List.of("refund"));
    }

    @Test
    void aPartHasItsOwnVersion() {
        ALL.forEach(id -> group.start(id, new Versioned(2), Map.of("hall", new Versioned(id.equals("n3") ? 1 : 2))));
        group.ledBy("n1");
        var refund = group.node("n2").part(Versioned.class).propose("refund");
        assertThat(group.refusal(refund)).contains("needs version 2 of the part 'hall'", "reached: n3.");
        assertThat(group.node("n2").status().parts()).containsExactly(new RaftStatus.Part("hall", 1, List.of("n3")));
        group.restart("n3", new Versioned(2), Map.of("hall", new Versioned(2)));
        group.pass(Duration.ofSeconds(3));
        assertThat(group.node("n2").status().parts()).containsExactly(new RaftStatus.Part("hall", 1, List.of()));
        assertThat(group.await(refund).value().result()).isEqualTo(2);
        assertThat(rulesAt("n2").version()).isOne();
    }

    /** Under an earlier version, snapshots might lose what the backup holds. */
    @Test
    void aGroupFromABackupFollowsTheLatestVersionThatAllKnow() {
        ALL.forEach(id -> group.found(id, 2, "refund"));
        ALL.forEach(id -> group.start(id, new Versioned(id.equals("n3") ? 2 : 3), Map.of("hall", new Versioned(2))));
        group.ledBy("n1");
        assertThat(rulesAt("n1")).isEqualTo(new Rules(2, 3, List.of("n3")));
        assertThat(group.node("n1").status().parts()).containsExactly(new RaftStatus.Part("hall", 2, List.of()));
        group.assertAllHave(List.of("refund"));
    }

    @Test
    void aWrongVersionOfFailsThatProposalAlone() {
        group.started(() -> new Versioned(2));
        assertThat(group.await(group.node("n1").propose("swap")).error())
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("answers 3, but its version() is 2");
        assertThat(group.await(group.node("n1")
                                .proposeAll(Flux.just("buy", "buy unknown"))
                                .then())
                        .error())
                .hasMessageContaining("versionOf() of the state machine failed")
                .hasCauseInstanceOf(UnsupportedOperationException.class);
        group.assertAllHave(List.of("buy"));
    }
}
