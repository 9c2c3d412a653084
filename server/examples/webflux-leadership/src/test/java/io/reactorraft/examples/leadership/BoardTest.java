package io.reactorraft.examples.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Committed;
import io.reactorraft.testkit.SimulatedCluster;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class BoardTest {

    @Test
    void keepsTheLatestMessages() {
        Board board = new Board();
        for (int i = 1; i <= Board.MAX_MESSAGES + 2; i++) {
            board.apply(new Committed<>(1, i, Instant.EPOCH, 1, "message " + i));
        }
        assertThat(board.state())
                .hasSize(Board.MAX_MESSAGES)
                .startsWith("message 3")
                .endsWith("message 52");
    }

    @Test
    void replicasAgreeThroughFaultsAndSnapshots() {
        SimulatedCluster.of(Board::new)
                .asPart()
                .commands(random -> "ü\n" + random.nextInt())
                .check(1, 2);
    }
}
