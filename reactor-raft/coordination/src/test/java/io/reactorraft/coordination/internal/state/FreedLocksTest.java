package io.reactorraft.coordination.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FreedLocksTest {
    @Test
    void onlyTheLatestAreKept() {
        FreedLocks freed = new FreedLocks();
        LongStream.rangeClosed(0, FreedLocks.MAX_FENCES).forEach(freed::add);
        assertThat(freed.has(0)).isFalse();
        assertThat(freed.has(1)).isTrue();
    }
}
