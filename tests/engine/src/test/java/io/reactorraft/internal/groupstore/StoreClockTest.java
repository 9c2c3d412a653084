package io.reactorraft.internal.groupstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftConfig;
import io.reactorraft.internal.node.NodeFactory;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.threads.NodeThreads;
import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.spi.GroupStore;
import io.reactorraft.spi.RaftMetrics;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;
import reactor.test.scheduler.VirtualTimeScheduler;

class StoreClockTest {

    private static final long STORE_MILLIS = 5_000_000;

    private long monotonicMillis;
    private long wallMillis;

    /** The store tells its time at once, and the answer takes 700 ms. */
    private StoreClock clock() {
        VirtualTimeScheduler time = VirtualTimeScheduler.create();
        NodeThreads threads = new NodeThreads(
                time,
                time,
                time,
                time,
                Disposables.never(),
                () -> Instant.ofEpochMilli(wallMillis),
                () -> TimeUnit.MILLISECONDS.toNanos(monotonicMillis),
                1);
        StoreContext context = new StoreContext(
                "default",
                RaftConfig.defaults(),
                Machines.of(NodeFactory.noStateMachine()),
                threads,
                new SerialQueue(time, Assertions::fail),
                RaftMetrics.NONE);
        GroupStore store = (GroupStore) Proxy.newProxyInstance(
                GroupStore.class.getClassLoader(), new Class<?>[] {GroupStore.class}, (proxy, method, arguments) -> {
                    monotonicMillis += 700;
                    wallMillis += 700;
                    return Mono.just(Instant.ofEpochMilli(STORE_MILLIS));
                });
        return new StoreClock(new StoreCalls(context, store, "test/default"));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a slow answer, 0, 0, 0",
        "clocks that are slow, 8000, 7200, 7200",
        "a machine that sleeps, 60000, 1000, 60000",
        "a wall clock that is set back, 8000, 8000, -60000"
    })
    void theUpperBoundIsNotBehindTheStoresClockDespiteSlowAnswersOrWrongClocks(
            String what, long passed, long byMonotonicClock, long byWallClock) {
        StoreClock clock = clock();
        StepVerifier.create(clock.read())
                .expectNext(STORE_MILLIS)
                .expectComplete()
                .verify(Duration.ofMinutes(1));
        monotonicMillis += byMonotonicClock;
        wallMillis += byWallClock;

        long sinceReading = 700 + passed;
        assertThat(clock.upperBound().orElseThrow() - STORE_MILLIS).isBetween(sinceReading, sinceReading * 8 / 7);
    }
}
