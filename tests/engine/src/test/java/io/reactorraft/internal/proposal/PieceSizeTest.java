package io.reactorraft.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftConfig;
import io.reactorraft.internal.context.SharedBudget;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PieceSizeTest {

    private static final RaftConfig CONFIG = RaftConfig.defaults();
    private static final long MIB = 1 << 20;

    private final ProposalBudget budget = new ProposalBudget(CONFIG, null);
    private long nowNanos;
    private final PieceSize size = new PieceSize(CONFIG, budget, () -> nowNanos, 16 * MIB, false);

    @Test
    void aSlowStateMachineGetsPiecesThatItAppliesInASecond() {
        size.applied(256, 0, millis(500), 0);
        assertThat(size.commands()).isEqualTo(512);
        size.applied(512, 0, millis(1_000), 0);
        assertThat(size.commands()).isEqualTo(512);
        size.applied(512, 0, millis(8_000), 0);
        assertThat(size.commands()).isEqualTo(PieceSize.FIRST_COMMANDS);
    }

    @Test
    void smallPiecesNeitherEarnNorLoseALargeOne() {
        size.applied(1, 100, millis(1), 0);
        assertThat(size.commands()).isEqualTo(PieceSize.FIRST_COMMANDS);
        grow(size).applied(1, 100, millis(1), 0);
        assertThat(size.commands()).isEqualTo(CONFIG.proposeAllWindow());
    }

    @Test
    void growthPausesForARequestTimeoutAfterARefusal() {
        grow(size).refused(4_096, 0);
        assertThat(grow(size).commands()).isEqualTo(2_048);
        nowNanos += CONFIG.requestTimeout().toNanos();
        assertThat(grow(size).commands()).isEqualTo(4_096);
    }

    @Test
    void aBudgetThatIsHalfUsedAllowsOnlyPiecesOfTheFirstSize() {
        assertThat(budget.reserve(8_192, 32 * MIB)).isNull();
        assertThat(grow(size).commands()).isEqualTo(PieceSize.FIRST_COMMANDS);
        assertThat(size.bytes()).isEqualTo(CONFIG.maxAppendBytes());
    }

    @Test
    void aPieceTakesHalfOfABudgetThatIsNoLargerThanTheWindow() {
        RaftConfig small = CONFIG.withMaxPendingProposals(CONFIG.proposeAllWindow());
        PieceSize grown = grow(new PieceSize(small, new ProposalBudget(small, null), () -> 0, 16 * MIB, false));

        assertThat(grown.commands()).isEqualTo(small.maxPendingProposals() / 2);
    }

    @Test
    void aPieceLeavesRoomInTheBudgetOfTheHost() {
        ProposalBudget hosted = new ProposalBudget(CONFIG, new SharedBudget(6 * MIB).account());
        PieceSize grown = grow(new PieceSize(CONFIG, hosted, () -> 0, 16 * MIB, false));

        assertThat(hosted.reserve(grown.commands(), grown.bytes())).isNull();
        assertThat(hosted.reserve(1, MIB)).isNull();
    }

    @Test
    void aPieceFitsIntoAMessageAndIntoATemporaryLog() {
        assertThat(grow(size).bytes()).isEqualTo(PieceSize.MAX_PIECE_BYTES);
        assertThat(grow(new PieceSize(CONFIG, budget, () -> 0, MIB, false)).bytes())
                .isEqualTo(MIB / 2);
        assertThat(grow(new PieceSize(CONFIG, budget, () -> 0, 16 * MIB, true)).bytes())
                .isEqualTo(CONFIG.maxAppendBytes());
    }

    private static PieceSize grow(PieceSize size) {
        for (int i = 0; i < 4; i++) {
            size.applied(size.commands(), size.bytes(), millis(80), 0);
        }
        return size;
    }

    private static long millis(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
