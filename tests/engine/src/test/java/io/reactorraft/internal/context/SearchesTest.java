package io.reactorraft.internal.context;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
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
}
