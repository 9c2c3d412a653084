package io.reactorraft.coordination;

import io.reactorraft.Codec;
import io.reactorraft.coordination.internal.threads.Workers;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import reactor.test.StepVerifier;

/** A member that halts before it is ready may still be freed by a leader's snapshot. */
class LateRecoveryTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @Test
    void aStreamThatWasOpenedDuringTheHaltBeginsAfterIt() {
        try (TestCoordination all = new TestCoordination()) {
            all.join("writer").map("notes", Codec.utf8()).put("key", "value").block(PATIENCE);
            FaultyGroup group = all.group("late");
            group.halt();
            Coordination late = new LocalCoordination(group, Workers.start("late"), PATIENCE).start();

            SharedMap<String> notes = late.map("notes", Codec.utf8());

            StepVerifier.create(notes.watch().zipWith(notes.changes()))
                    .then(group::mend)
                    .expectNextCount(1)
                    .thenCancel()
                    .verify(PATIENCE);
        }
    }
}
