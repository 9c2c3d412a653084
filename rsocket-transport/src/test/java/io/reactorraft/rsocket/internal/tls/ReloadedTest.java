package io.reactorraft.rsocket.internal.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReloadedTest {
    private static final Object FAILS = new Object();

    private final Deque<Object> versions = new ArrayDeque<>();

    private final Reloaded<Object> reloaded = new Reloaded<>(new Reloaded.Source<>() {
        private Object latest = "none";

        @Override
        public Object version() {
            latest = versions.remove();
            if (latest == FAILS) {
                throw new IllegalStateException("the key store is away");
            }
            return latest;
        }

        @Override
        public Object make() {
            return latest;
        }
    });

    @Test
    void aSourceThatFailsForAWhileIsReadAgain() {
        versions.addAll(List.of("old", FAILS, FAILS, "new"));
        reloaded.first().block();
        reloaded.look();
        reloaded.look();
        assertThat(reloaded.now()).isEqualTo("old");
        reloaded.look();
        assertThat(reloaded.now()).isEqualTo("new");
    }
}
