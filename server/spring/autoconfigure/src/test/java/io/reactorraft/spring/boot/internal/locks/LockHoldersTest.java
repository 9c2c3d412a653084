package io.reactorraft.spring.boot.internal.locks;

import io.reactorraft.spring.boot.Soon;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import reactor.test.StepVerifier;

class LockHoldersTest {
    private static final Duration LIMIT = Duration.ofSeconds(8);

    private final LockHolders holders = new LockHolders();

    @Test
    void aHolderIsAwaitedUntilTheLimit() {
        CompletableFuture<Void> locked = new CompletableFuture<>();
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        new Thread(() -> {
                    holders.locked();
                    holders.locked();
                    holders.unlocked();
                    locked.complete(null);
                    mayEnd.join();
                })
                .start();
        locked.join();
        StepVerifier.withVirtualTime(() -> holders.awaitUnlocks(LIMIT))
                .expectSubscription()
                .expectNoEvent(LIMIT)
                .expectComplete()
                .verify(Soon.LIMIT);
        mayEnd.complete(null);
    }

    @Test
    void neitherAnEndedThreadNorTheOneThatClosesIsAwaited() throws InterruptedException {
        Thread ended = new Thread(holders::locked);
        ended.start();
        ended.join();
        holders.locked();
        StepVerifier.withVirtualTime(() -> holders.awaitUnlocks(LIMIT))
                .expectComplete()
                .verify(Soon.LIMIT);
    }
}
