package io.reactorraft.wal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.test.StepVerifier;

class LogReaderTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final LogReader reader = new LogReader("reader", 1, () -> {});

    @AfterEach
    void end() {
        reader.end().block(LIMIT);
    }

    /** Nobody would apply entries any more if this were not told. */
    @Test
    @SuppressWarnings("ReferenceEquality") // the same object is meant
    void aLackOfMemoryIsToldAndTheNextReadGoesOn() {
        OutOfMemoryError lack = new OutOfMemoryError("on purpose");
        StepVerifier.create(reader.read(() -> {
                    throw lack;
                }))
                .expectErrorMatches(told -> told == lack)
                .verify(LIMIT);
        StepVerifier.create(reader.read(List::of))
                .expectNextCount(1)
                .expectComplete()
                .verify(LIMIT);
    }

    /** All members of all groups that share a log may fall behind at once. */
    @Test
    void aThousandGroupsOfSixtyFourMembersWaitForTheirTurn() throws InterruptedException {
        LogReader shared = new LogReader("shared", WalConfig.defaults().maxQueuedReads(), () -> {});
        CountDownLatch gate = new CountDownLatch(1);
        shared.execute(() -> {
            try {
                gate.await();
            } catch (InterruptedException ended) {
                Thread.currentThread().interrupt();
            }
        });
        int all = 1_024 * 64;
        CountDownLatch read = new CountDownLatch(all);
        for (int i = 0; i < all; i++) {
            shared.read(List::of).subscribe(found -> read.countDown());
        }
        StepVerifier.create(shared.read(List::of))
                .expectErrorMessage("shared: 65536 reads wait already (maxQueuedReads); this one was not taken")
                .verify(LIMIT);
        gate.countDown();
        assertThat(read.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        shared.end().block(LIMIT);
    }
}
