package io.reactorraft.rsocket.internal.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.DefaultEventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

class LentThreadTest {
    private static final Duration SOON = Duration.ofMinutes(1);

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger waitedForReading = new AtomicInteger();
    private final DefaultEventLoop netty = new DefaultEventLoop() {
        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            waitedForReading.incrementAndGet();
            return super.schedule(task, delay, unit);
        }
    };
    private final LentThread lent = new LentThread(netty, nanos::get);

    @AfterEach
    void end() {
        netty.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private void runOne() {
        Mono.create(sink -> lent.execute(sink::success)).block(SOON);
    }

    @Test
    void tasksWaitForTheSocketsOnceAMillisecond() {
        runOne();
        assertThat(waitedForReading).hasValue(0);
        nanos.addAndGet(LentThread.MAX_WITHOUT_READING_NANOS);
        runOne();
        runOne();
        assertThat(waitedForReading).hasValue(1);
        nanos.addAndGet(LentThread.MAX_WITHOUT_READING_NANOS);
        runOne();
        assertThat(waitedForReading).hasValue(2);
    }

    @Test
    void aTaskIsRejectedIfTheThreadEndsWhileTheTaskIsHandedOver() {
        DefaultEventLoop ending = new DefaultEventLoop() {
            @Override
            public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
                ScheduledFuture<?> waiting = super.schedule(task, 1, TimeUnit.HOURS);
                submit(() -> {}).syncUninterruptibly();
                shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
                return waiting;
            }
        };
        LentThread thread = new LentThread(ending, nanos::get);
        nanos.addAndGet(LentThread.MAX_WITHOUT_READING_NANOS);

        assertThatThrownBy(() -> thread.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
    }
}
