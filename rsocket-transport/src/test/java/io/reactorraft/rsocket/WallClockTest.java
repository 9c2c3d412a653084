package io.reactorraft.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.rsocket.internal.frames.Purpose;
import io.reactorraft.testkit.TransportNode;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

@Tag("campaign")
class WallClockTest {

    private final AtomicLong aheadMillis = new AtomicLong();

    @BeforeEach
    void haveAClockThatCanBeSet() {
        Schedulers.setFactory(new Schedulers.Factory() {
            @Override
            public Scheduler newParallel(int parallelism, ThreadFactory threads) {
                return new SetClock(Schedulers.Factory.super.newParallel(parallelism, threads));
            }
        });
    }

    @AfterEach
    void haveTheRealClockAgain() {
        Schedulers.resetFactory();
    }

    /** The answer takes long enough for several looks at whether the other side lives. */
    @Test
    void aConnectionSurvivesAWallClockThatIsSetAheadOrBack() {
        RSocketTransportConfig config = Cluster.PATIENT.withKeepAlive(Duration.ofSeconds(1), Duration.ofSeconds(40));
        try (Cluster cluster = new Cluster(config)) {
            TransportNode a = cluster.start("a");
            TransportNode b = cluster.start("b");
            b.ear().answering(body -> {
                aheadMillis.addAndGet(Duration.ofHours(1).toMillis());
                return Mono.delay(Duration.ofSeconds(2)).thenReturn(body);
            });

            assertThat(a.request(b.address(), "hello").remaining()).isEqualTo(5);
            aheadMillis.set(Duration.ofHours(-9).toMillis());
            assertThat(a.request(b.address(), "again").remaining()).isEqualTo(5);
        }
    }

    @Test
    void aSilentDiallerIsGivenUpWhileTheClockIsSetBackAgainAndAgain() throws IOException {
        try (Cluster cluster = new Cluster()) {
            TransportNode b = cluster.start("b");
            Disposable backwards =
                    Flux.interval(Duration.ofMillis(50)).subscribe(tick -> aheadMillis.addAndGet(-60_000));
            try (RawPeer peer = new RawPeer(b.address())) {
                peer.setup(Purpose.REQUESTS.setup(HostileCase.hello("c", "b")), 100, 300)
                        .awaitClosed();
            } finally {
                backwards.dispose();
            }
        }
    }

    /** Tells a time that somebody set, and delays as the real one. */
    private final class SetClock implements Scheduler {

        private final Scheduler real;

        SetClock(Scheduler real) {
            this.real = real;
        }

        @Override
        public long now(TimeUnit unit) {
            return unit.convert(System.currentTimeMillis() + aheadMillis.get(), TimeUnit.MILLISECONDS);
        }

        @Override
        public void init() {
            real.init();
        }

        @Override
        public Disposable schedule(Runnable task) {
            return real.schedule(task);
        }

        @Override
        public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
            return real.schedule(task, delay, unit);
        }

        @Override
        public Disposable schedulePeriodically(Runnable task, long initialDelay, long period, TimeUnit unit) {
            return real.schedulePeriodically(task, initialDelay, period, unit);
        }

        @Override
        public Worker createWorker() {
            return real.createWorker();
        }

        @Override
        public void dispose() {
            real.dispose();
        }

        @Override
        public boolean isDisposed() {
            return real.isDisposed();
        }
    }
}
