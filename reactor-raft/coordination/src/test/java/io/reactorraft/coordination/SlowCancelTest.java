package io.reactorraft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.internal.threads.CancelThreads;
import io.reactorraft.coordination.proto.Kind;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** A {@code cancel()} that blocks holds up nothing but its own name. On real threads. */
class SlowCancelTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();

    @AfterEach
    void letGo() {
        mayReturn.complete(true);
    }

    @Test
    void allWorkIsCancelledWhileEachCancelBlocks() throws InterruptedException {
        int each = 20;
        CountDownLatch begun = new CountDownLatch(3 * each);
        CountDownLatch cancelled = new CountDownLatch(3 * each);
        Mono<Object> work = Mono.never().doOnRequest(all -> begun.countDown()).doOnCancel(() -> block(cancelled));
        try (TestCoordination group = new TestCoordination()) {
            TestProcess process = new TestProcess("one", group);
            Coordination raft = process.coordination();
            for (int i = 0; i < each; i++) {
                raft.lock("lock " + i).hold(work).onErrorComplete().subscribe();
                raft.leadership("job " + i).whileLeader(grant -> work).subscribe();
                raft.leadership("shared").whileLeader(grant -> work).subscribe();
            }
            await(begun);

            process.group().cut();
            process.pass(Duration.ofSeconds(13));

            await(cancelled);
            mayReturn.complete(true);
        }
    }

    @Test
    void aSharedLeadershipStaysUntilTheLastCancelHasReturned() throws InterruptedException {
        CountDownLatch begun = new CountDownLatch(2);
        CountDownLatch cancelled = new CountDownLatch(1);
        Mono<Object> quick = Mono.never().doOnRequest(all -> begun.countDown());
        try (TestCoordination group = new TestCoordination()) {
            TestProcess process = new TestProcess("one", group);
            Election feed = process.coordination().leadership("feed");
            CompletableFuture<Void> first =
                    feed.whileLeader(grant -> quick).then().toFuture();
            feed.whileLeader(grant -> quick.doOnCancel(() -> block(cancelled))).subscribe();
            await(begun);

            CompletableFuture<Void> stop = process.group().lastWork().toFuture();
            await(cancelled);
            assertThat(first).succeedsWithin(PATIENCE);
            assertThat(group.<Integer>look(state -> state.names(Kind.LEADERSHIP).requests()))
                    .isEqualTo(1);

            mayReturn.complete(true);
            assertThat(stop).succeedsWithin(PATIENCE);
            assertThat(group.<Integer>look(state -> state.names(Kind.LEADERSHIP).requests()))
                    .isZero();
        }
    }

    @Test
    void aSubscriptionDuringTheLastCancelGetsANewGrant() throws InterruptedException {
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch cancelled = new CountDownLatch(1);
        Mono<Object> slow = Mono.never().doOnRequest(all -> begun.countDown()).doOnCancel(() -> block(cancelled));
        try (TestCoordination group = new TestCoordination()) {
            Election feed = new TestProcess("one", group).coordination().leadership("feed");
            CompletableFuture<Long> firstFence = new CompletableFuture<>();
            Disposable first = feed.whileLeader(grant -> {
                        firstFence.complete(grant.fence());
                        return slow;
                    })
                    .subscribe();
            await(begun);
            new Thread(first::dispose).start();
            await(cancelled);

            CompletableFuture<Long> nextFence =
                    feed.whileLeader(grant -> Mono.just(grant.fence())).next().toFuture();
            mayReturn.complete(true);

            assertThat(nextFence).succeedsWithin(PATIENCE).isNotEqualTo(firstFence.join());
        }
    }

    @Test
    void atTheLimitATaskTakesTheFirstThreadThatComesFree() throws InterruptedException {
        Scheduler threads = CancelThreads.start("raft-cancel-one", 2);
        CountDownLatch blocked = new CountDownLatch(2);
        CompletableFuture<Boolean> secondMayReturn = new CompletableFuture<>();
        CompletableFuture<Thread> second = new CompletableFuture<>();
        CompletableFuture<Thread> third = new CompletableFuture<>();
        threads.schedule(() -> block(blocked));
        threads.schedule(() -> {
            second.complete(Thread.currentThread());
            blocked.countDown();
            secondMayReturn.join();
        });
        await(blocked);

        threads.schedule(() -> third.complete(Thread.currentThread()));
        secondMayReturn.complete(true);

        assertThat(third).succeedsWithin(PATIENCE).isSameAs(second.join());
    }

    private void block(CountDownLatch entered) {
        entered.countDown();
        mayReturn.join();
    }

    private static void await(CountDownLatch latch) throws InterruptedException {
        assertThat(latch.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }
}
