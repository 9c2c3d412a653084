package io.reactorraft.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.Applied;
import io.reactorraft.RaftException;
import io.reactorraft.Told;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.proto.ForwardRequest.CallCase;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** Which members a command does not wait for, and which it must. */
class PassedOverMembersTest {
    private static final Duration WAIT = Duration.ofSeconds(1);

    private final Rollout group = new Rollout(1, 3);

    /** n1 leads, and n3 alone runs release 1. */
    private void rollOneBack() {
        group.started(() -> new Seats(2)).restart("n3", new Seats(1));
        group.pass(WAIT.multipliedBy(2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"slow", "overloaded", "broken"})
    void aBusyMemberIsNotPassedOver(String how) {
        rollOneBack();
        ByteBuffer overloaded = Forwarding.failedReply(new RaftException.Overloaded("too many", WAIT))
                .toByteString()
                .asReadOnlyByteBuffer();
        group.busy.put(
                "n3",
                switch (how) {
                    case "slow" -> Mono.never();
                    case "overloaded" -> Mono.fromSupplier(overloaded::duplicate);
                    default -> Mono.error(new IllegalStateException("the stream broke"));
                });
        assertThat(group.refusal("n1", "refund")).contains("the member n3 ", "has not read the command");
        group.busy.clear();
        group.write("n1", "buy");
        group.assertAllHave(List.of("buy"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void anotherMemberOfItsReleaseAnswersForABusyOne(String busy) {
        group.started(() -> new Seats(1)).restart("n3", new Seats(2));
        group.busy.put(busy, Mono.never());
        group.write("n3", "buy");
        group.assertAllHave(List.of("buy"));
    }

    @Test
    void aMemberDecodesNothingForAStrangerAndStaysProtected() {
        rollOneBack();
        group.lagging.add("n3");
        assertThat(group.refusal("n1", "refund")).contains("the member n3 ", "does not know n9 as a member");
        assertThat(group.machine("n3").decoded).isZero();
    }

    @Test
    void aMemberThatIsStillBeingDialledIsWaitedFor() {
        rollOneBack();
        group.deaf.add("n2");
        group.stop("n2");
        group.dialled.add("host3:7000");
        Told<Applied<Long>> refund =
                Told.of(group.start("n2", new Seats(2), Map.of()).propose("refund"));
        group.pass(WAIT.dividedBy(2));
        group.dialled.clear();
        group.until(refund::done);
        assertThat(refund.error()).hasMessageContaining("the member n3 ");
    }

    @Test
    void anUnknownReleaseIsAskedForOnceAndBeforeTheFirstProposal() {
        group.deaf.add("n1");
        group.started(() -> new Seats(1)).pass(WAIT.multipliedBy(5));
        group.forgetRequests();
        group.pass(WAIT.multipliedBy(5));
        group.network.stalls.holdAnswers("n3");
        assertThat(group.timeOf(() -> group.write("n1", "buy"))).isLessThan(Duration.ofMillis(50));
        assertThat(group.requests("n3", CallCase.PING)).isEmpty();
    }

    @Test
    void aFrozenMemberDoesNotUseUpAShortTimeLimit() {
        group.config = group.config.withRequestTimeout(Duration.ofMillis(500));
        rollOneBack();
        group.network.stalls.holdAnswers("n3");
        group.write("n1", "buy");
    }

    @Test
    void aMemberThatHasHaltedRefusesNothing() {
        group.started(() -> new Seats(2)).stop("n3");
        group.write("n1", "refund");
        group.start("n3", new Seats(1), Map.of());
        group.until(() -> !group.alarms("n3", Alarm.Kind.APPLIER_HALTED).isEmpty());
        group.write("n1", "refund");
    }

    @Test
    void aShapeIsNotAskedForBeforeTheStartAndItsFailureKeepsTheGuardOn() {
        Seats shapeless = new Seats(2);
        shapeless.onShape = () -> {
            throw new NoClassDefFoundError("Seat");
        };
        assertThat(Machines.of(shapeless).lackShapes()).isTrue();
        group.started(() -> new Seats(1)).restart("n3", shapeless);
        assertThat(group.refusal("n3", "refund")).contains("cannot read");
    }
}
