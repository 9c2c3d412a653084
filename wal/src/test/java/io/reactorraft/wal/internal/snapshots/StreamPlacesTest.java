package io.reactorraft.wal.internal.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.wal.internal.snapshots.StreamPlaces.Turn;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

class StreamPlacesTest {
    private final StreamPlaces places = new StreamPlaces(1);

    @Test
    void onlySoManyWritesGiveTheirPlaceUpAndTheyGetItBackFirst() {
        List<Turn> writes = Stream.generate(() -> new Turn(false))
                .limit(StreamPlaces.MAX_PARKED_WRITES + 2)
                .toList();
        writes.forEach(this::await);
        writes.forEach(places::free);
        Turn beyondTheLimit = writes.get(StreamPlaces.MAX_PARKED_WRITES);
        assertThat(writes).filteredOn(Turn::hasPlace).containsExactly(beyondTheLimit);

        await(writes.get(3));
        places.end(beyondTheLimit);
        assertThat(writes).filteredOn(Turn::hasPlace).containsExactly(writes.get(3));
    }

    private void await(Turn turn) {
        Mono.<Void>create(sink -> places.await(turn, sink)).subscribe();
    }
}
