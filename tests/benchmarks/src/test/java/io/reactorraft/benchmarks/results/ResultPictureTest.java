package io.reactorraft.benchmarks.results;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.benchmarks.load.ResultLine;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ResultPictureTest {

    @Test
    void eachBarIsTheMedianOfItsRounds() {
        List<ResultLine> rounds = Stream.of(
                        "peer=reactor-raft conc=1 opsPerSec=9000 p99=1000",
                        "peer=<other> conc=1 opsPerSec=1000 p99=4000",
                        "peer=reactor-raft conc=1 opsPerSec=2000 p99=3000",
                        "peer=reactor-raft conc=1 opsPerSec=300 p99=500")
                .map(ResultLine::parse)
                .toList();

        assertThat(ResultPicture.of(ResultTable.medians(rounds)))
                .containsSubsequence(
                        "1 in flight",
                        "width=\"330\"",
                        "2,000 (1.0 ms)",
                        "&lt;other>",
                        "width=\"165\"",
                        "1,000 (4.0 ms)");
    }
}
