package io.reactorraft.coordination.internal.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.FencedLock;
import io.reactorraft.coordination.StateFacts;
import io.reactorraft.coordination.TestCoordination;
import io.reactorraft.coordination.TestProcess;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.testkit.TestRaft;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

@SuppressWarnings("LockNotBeforeTry") // a test that fails needs its lock no more
class BlockingLockTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final TestCoordination group = new TestCoordination();
    private final Coordination one = group.join("one");

    @AfterEach
    void close() {
        group.close();
    }

    @Test
    void excludesThreadsAndInstances() throws Exception {
        Lock lock = one.lock("stock").blocking();
        int[] sold = {0};
        Coordination other = group.join("other");
        Thread[] threads = new Thread[4];
        for (int i = 0; i < threads.length; i++) {
            Lock mine = (i % 2 == 0 ? one : other).lock("stock").blocking();
            threads[i] = new Thread(() -> {
                for (int turn = 0; turn < 25; turn++) {
                    mine.lock();
                    try {
                        sold[0]++;
                    } finally {
                        mine.unlock();
                    }
                }
            });
            threads[i].start();
        }
        for (Thread thread : threads) {
            thread.join();
        }
        lock.lock();
        assertThat(sold[0]).isEqualTo(100);
        lock.unlock();
        assertThat(group.<Integer>look(state -> state.names(Kind.LOCK).requests()))
                .isZero();
    }

    @Test
    void aThreadMayTakeItSeveralTimes() {
        Lock lock = one.lock("stock").blocking();
        lock.lock();
        assertThat(one.lock("stock").blocking().tryLock()).isTrue();
        lock.unlock();
        assertThat(elsewhere(lock::tryLock)).isFalse();
        lock.unlock();
        assertThat(elsewhere(() -> {
                    boolean taken = lock.tryLock();
                    lock.unlock();
                    return taken;
                }))
                .isTrue();
        assertThatThrownBy(lock::unlock)
                .isInstanceOf(IllegalMonitorStateException.class)
                .hasMessage("this thread does not have the lock 'stock'");
    }

    @Test
    void waitsNoLongerThanItIsTold() throws Exception {
        CompletableFuture<Object> held =
                one.lock("stock").holdUntilCancelled(_ -> Mono.never()).toFuture();
        group.await(state -> state.names(Kind.LOCK).requests() == 1);
        Lock lock = one.lock("stock").blocking();

        assertThat(lock.tryLock()).isFalse();
        assertThat(lock.tryLock(20, TimeUnit.MILLISECONDS)).isFalse();
        held.cancel(true);
        assertThat(lock.tryLock(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        lock.unlock();
    }

    @Test
    void anInterruptEndsOnlyTheWaitThatAllowsIt() {
        Lock lock = one.lock("stock").blocking();
        Thread.currentThread().interrupt();
        assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
        assertThat(Thread.currentThread().isInterrupted()).isFalse();

        Thread.currentThread().interrupt();
        lock.lock();
        assertThat(Thread.interrupted()).isTrue();
        lock.unlock();
    }

    @Test
    void refusesThreadsThatMustNotBlock() {
        Lock lock = one.lock("stock").blocking();
        StepVerifier.create(Mono.fromRunnable(lock::lock).subscribeOn(Schedulers.parallel()))
                .expectErrorSatisfies(error -> assertThat(error)
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageContaining("use hold(...)"))
                .verify(PATIENCE);
    }

    @Test
    void saysThatItWasLost() {
        TestProcess process = new TestProcess("lost", group);
        Lock lock = process.coordination().lock("stock").blocking();
        lock.lock();
        lock.lock();
        process.group().cut();
        process.pass(Duration.ofSeconds(13));

        assertThatThrownBy(lock::lock).isInstanceOf(RaftException.OutcomeUnknown.class);
        lock.unlock();
        assertThatThrownBy(lock::unlock)
                .isInstanceOf(RaftException.OutcomeUnknown.class)
                .hasMessageContaining("the lock 'stock' was lost");
        process.group().mend();
        process.pass(Duration.ofSeconds(1));
        lock.lock(); // in a new session, once the old one has ended
        lock.unlock();
    }

    @Test
    void anOrderlyStopWaitsForThreadsThatHaveIt() {
        TestProcess process = new TestProcess("stops", group);
        Lock lock = process.coordination().lock("stock").blocking();
        lock.lock();
        CompletableFuture<String> next =
                one.lock("stock").hold(Mono.just("mine")).toFuture();
        group.await(state -> state.names(Kind.LOCK).requests() == 2);

        CompletableFuture<Void> left = process.group().lastWork().toFuture();
        assertThat(group.look(StateFacts::instances)).contains("stops");
        assertThat(next).isNotDone();
        lock.unlock();

        assertThat(next).succeedsWithin(PATIENCE).isEqualTo("mine");
        assertThat(left).succeedsWithin(PATIENCE);
    }

    @Test
    void theHoldingThreadLearnsItsFenceWhileItHasTheLock() {
        TestProcess process = new TestProcess("fenced", group);
        FencedLock stock = process.coordination().lock("stock");
        assertThatThrownBy(stock::fence).isInstanceOf(IllegalMonitorStateException.class);
        stock.blocking().lock();

        assertThat(stock.fence())
                .isEqualTo(group.<Long>look(
                        state -> Objects.requireNonNull(state.names(Kind.LOCK).get("stock"))
                                .fence()));
        process.standStill(Duration.ofSeconds(13));
        assertThatThrownBy(stock::fence).isInstanceOf(RaftException.OutcomeUnknown.class);
    }

    @Test
    void theHoldingThreadMayNotWaitForItself() {
        FencedLock stock = one.lock("stock");
        stock.blocking().lock();

        assertThatThrownBy(() -> stock.hold(Mono.just("never")).block(PATIENCE))
                .isInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("would wait for itself");

        stock.blocking().unlock();
        assertThat(stock.hold(Mono.just("sold")).block(PATIENCE)).isEqualTo("sold");
    }

    @Test
    void theInstanceOfAThreadThatHasEndedIsNamedAndItsStopFreesTheLock() throws InterruptedException {
        TestProcess process = new TestProcess("careless", group);
        Thread careless = new Thread(process.coordination().lock("stock").blocking()::lock);
        careless.start();
        careless.join();
        assertThat(one.lock("stock").holder().block(PATIENCE)).isEqualTo("careless");

        process.group().lastWork().block(PATIENCE);

        assertThat(one.lock("stock").holder().blockOptional(PATIENCE)).isEmpty();
    }

    @Test
    void anInterruptedWaiterLeavesNothingBehind() throws InterruptedException {
        Lock lock = one.lock("stock").blocking();
        lock.lock();
        Thread waiter = new Thread(new FutureTask<>(() -> lock.tryLock(1, TimeUnit.HOURS)));
        waiter.start();
        group.await(state -> state.names(Kind.LOCK).requests() == 2);

        waiter.interrupt();
        waiter.join();
        Thread.currentThread().interrupt();
        lock.unlock();

        assertThat(Thread.interrupted()).isTrue();
        group.await(state -> state.names(Kind.LOCK).requests() == 0);
    }

    @Test
    void tryLockSaysThatTheNodeWasNotStarted() {
        try (TestRaft raft = new TestRaft().part("coordination", Coordination::state)) {
            Lock lock = Coordination.of(raft.node()).lock("stock").blocking();

            assertThatThrownBy(lock::tryLock)
                    .isInstanceOf(RaftException.Stopped.class)
                    .hasMessageContaining("was not started");
        }
    }

    private static boolean elsewhere(BooleanSupplier call) {
        return Boolean.TRUE.equals(Mono.fromSupplier(call::getAsBoolean)
                .subscribeOn(Schedulers.boundedElastic())
                .block(PATIENCE));
    }
}
