package io.reactorraft.simulation.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Applied;
import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.Payload;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.time.Instant;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each check of the oracle can fail. The log has two commands, at the indexes 1 and 2, and n1 has applied both. */
class OracleTest {
    private static final Machine MACHINE = Machine.APPLICATION;

    private final SimulatedWorld world = new SimulatedWorld(1, null);
    private final CommittedLog log = new CommittedLog();
    private final Oracle oracle = new Oracle(world, log);
    private final Command first = oracle.newCommand(MACHINE, false, Set.of(), 0);
    private final Command second = oracle.newCommand(MACHINE, false, Set.of(), 0);
    private final Line afterFirst = Line.NONE.then(first.id(), 1, 0);
    private final Line afterBoth = afterFirst.then(second.id(), 2, 0);
    private final Line withoutFirst = Line.NONE.then(second.id(), 2, 0);

    @BeforeEach
    void applyBoth() {
        commit(Payload.newBuilder());
        commit(Payload.newBuilder());
        oracle.applies("n1", first, 1, Line.NONE);
        oracle.applies("n1", second, 2, afterFirst);
    }

    @Test
    void replicasMayDifferOnlyUntilTheSkip() {
        skipFirst();
        oracle.applies("n2", second, 2, Line.NONE);
        oracle.holds("n2", MACHINE, 3, withoutFirst);
        assertThat(oracle.wrongState()).isNull();

        oracle.holds("n1", MACHINE, 3, afterBoth);
        assertThat(oracle.wrongState()).contains("n1", "has command 1 at index 1, which was skipped at index 3");
    }

    @Test
    void aCommandThatWasNotSkippedMustBeThere() {
        oracle.applies("n2", second, 2, Line.NONE);
        assertThat(oracle.wrongState()).contains("n2", "lacks command 1");
    }

    @Test
    void halfAnEffectMustNotStay() {
        skipFirst();
        oracle.applies("n2", second, 2, Line.NONE.then(-first.id(), 1, 0));
        assertThat(oracle.wrongState()).contains("half the effect");
    }

    @Test
    void anEntryMustNotBeAppliedTwice() {
        oracle.applies("n1", first, 1, afterBoth);
        assertThat(world.report(1).violation()).contains("applies index 1 twice");
    }

    @Test
    void aCommandMustNotBeAppliedAtTwoIndexes() {
        oracle.applies("n1", first, 3, afterBoth);
        assertThat(world.report(1).violation()).contains("index 1 had it already");
    }

    @Test
    void aRefusedCommandMustHaveNoEffect() {
        oracle.refused(first, new RaftException.NotLeader("no leader is known", null));
        assertThat(oracle.wrongState()).contains("whose client was told");
    }

    @Test
    void aStreamMustNotGoOnBehindACommandThatWasNotApplied() {
        Command lost = oracle.newCommand(MACHINE, false, Set.of(), 0);
        Command next = oracle.newCommand(MACHINE, false, Set.of(), lost.id());
        oracle.applies("n1", next, 3, afterBoth);
        oracle.holds("n1", MACHINE, 3, afterBoth.then(next.id(), 3, 0));
        assertThat(oracle.wrongState()).contains("not the command before it in its stream");
    }

    @Test
    void aReadMustReflectWhatWasAcknowledgedBeforeItBegan() {
        Consumer<Line> early = oracle.read("n2", MACHINE);
        oracle.acknowledged("n1", second, new Applied<>(1, 2, afterBoth.hash()));
        early.accept(afterFirst);
        assertThat(oracle.wrongState()).isNull();

        oracle.read("n3", MACHINE).accept(afterFirst);
        assertThat(oracle.wrongState()).contains("n3 answers a read", "lacks command 2");
    }

    @Test
    void aReadMustReflectEarlierReads() {
        oracle.read("n1", MACHINE).accept(afterBoth);
        oracle.read("n2", MACHINE).accept(afterFirst);
        assertThat(oracle.wrongState()).contains("n2 answers a read", "lacks command 2");
    }

    @Test
    void aReadMustReflectAnAcknowledgedSkip() {
        skipFirst();
        oracle.skipAcknowledged(1);
        oracle.read("n1", MACHINE).accept(afterBoth);
        assertThat(world.report(1).violation()).contains("after its skip was acknowledged");
    }

    @Test
    void aSkipRevokesTheCommandAndLaterResults() {
        oracle.acknowledged("n1", first, new Applied<>(1, 1, afterFirst.hash()));
        oracle.acknowledged("n1", second, new Applied<>(1, 2, afterBoth.hash()));

        assertThat(oracle.revokedAnswers(MACHINE, afterBoth)).isEmpty();
        assertThat(oracle.revokedAnswers(MACHINE, withoutFirst))
                .extracting(Oracle.Revoked::words)
                .containsExactly(
                        "n1 acknowledged index 1, which is gone", "n1 acknowledged index 2, whose result has changed");
    }

    @Test
    void anAnswerComesFromTheMemberThatHasComputedIt() {
        Committed<Long> call = new Committed<>(1, 1, Instant.EPOCH, 1, first.id());
        oracle.computed("n1", call, afterFirst);
        oracle.acknowledged("n2", first, new Applied<>(1, 1, afterFirst.hash()));
        oracle.computed("n3", call, afterFirst);
        oracle.acknowledged("n3", first, new Applied<>(1, 1, afterFirst.hash()));

        assertThat(oracle.revokedAnswers(MACHINE, withoutFirst))
                .extracting(answer -> answer.source().members())
                .containsExactly(Set.of("n1"), Set.of("n3"));
    }

    private void skipFirst() {
        commit(Payload.newBuilder().setKind(Payload.Kind.UNDO).setSkippedIndex(1));
    }

    private void commit(Payload.Builder payload) {
        log.add(Entry.newBuilder()
                .setTerm(1)
                .setIndex(log.nextIndex())
                .setData(payload.build().toByteString())
                .build());
    }
}
