package io.reactorraft.internal.context;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;

class SearchesTest {
    private static final int LIMIT = Searches.MAX_BOOTSTRAPS;

    @Test
    void groupsBeyondTheLimitBootstrapInTheOrderInWhichTheyCame() {
        Searches searches = new Searches();
        List<Integer> granted = new ArrayList<>();
        List<Disposable> places = IntStream.range(0, LIMIT + 3)
                .mapToObj(group -> searches.awaitPlace(() -> granted.add(group)))
                .toList();
        assertThat(granted).hasSize(LIMIT);

        places.get(LIMIT).dispose();
        assertThat(granted)
                .as("a node that stops while it waits frees no place")
                .hasSize(LIMIT);
        places.get(0).dispose();

        assertThat(granted).hasSize(LIMIT + 1).endsWith(LIMIT + 1);
    }

    @Test
    void manyNodesAskSeldomAndSayAfterFewerRoundsWhomTheyWaitFor() {
        Searches searches = new Searches();
        Duration alone = Duration.ofMillis(100);
        IntStream.range(1, Searches.AT_FULL_PACE).forEach(node -> searches.begin());
        assertThat(searches.pause(alone)).isEqualTo(alone);
        assertThat(searches.isEarly(19, 19, 20)).isTrue();
        assertThat(searches.isEarly(20, 1, 20)).isFalse();

        searches.begin();

        assertThat(searches.pause(alone)).isEqualTo(Duration.ofMillis(500));
        assertThat(searches.isEarly(5, 5, 20)).isFalse();
        assertThat(searches.isEarly(20, 4, 20)).isTrue();
    }

    @Test
    void aRoundThatFailsAfterNewsIsRepeatedSoonAmongAThousandNodes() {
        Searches searches = new Searches();
        IntStream.range(0, 1_000).forEach(node -> searches.begin());

        assertThat(LongStream.of(1, 2, 3, 4, Integer.MAX_VALUE))
                .map(rounds -> searches.pause(Duration.ofMillis(100), rounds).toMillis())
                .containsExactly(1_600L, 6_400L, 25_600L, 40_100L, 40_100L);
    }
}
