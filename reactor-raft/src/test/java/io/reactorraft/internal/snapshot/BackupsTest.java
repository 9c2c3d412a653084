package io.reactorraft.internal.snapshot;

import java.nio.ByteBuffer;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;
import reactor.test.publisher.TestPublisher;

class BackupsTest {
    @Test
    void aBackupThatStandsStillFailsAndReleasesItsCapture() {
        TestPublisher<ByteBuffer> capture = TestPublisher.create();
        Duration almost = Backups.TIMEOUT.minusSeconds(1);

        StepVerifier.withVirtualTime(() -> Backups.withPatience(capture.flux(), Schedulers.parallel()))
                .thenAwait(almost)
                .then(() -> capture.next(ByteBuffer.allocate(1)))
                .expectNextCount(1)
                .expectNoEvent(almost)
                .thenAwait(Duration.ofSeconds(1))
                .expectErrorMatches(error -> String.valueOf(error.getMessage()).contains("stood still for 10 minutes"))
                .verify(Duration.ofSeconds(30));
        capture.assertCancelled();
    }
}
