package io.reactorraft.coordination;

import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.threads.CancelThreads;
import io.reactorraft.coordination.internal.threads.Workers;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import reactor.core.scheduler.Schedulers;
import reactor.test.scheduler.VirtualTimeScheduler;

/** One instance of an application, whose clock the test moves. */
public final class TestProcess {
    private static final Duration STEP = Duration.ofSeconds(1);

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final AtomicLong stoodStill = new AtomicLong();
    private final TestCoordination around;
    private final FaultyGroup group;
    private final Coordination coordination;

    public TestProcess(String id, TestCoordination around) {
        this.around = around;
        this.group = around.group(id);
        Workers workers = new Workers(
                time,
                Schedulers.parallel(),
                CancelThreads.start("raft-cancel-" + id, CancelThreads.MAX_THREADS),
                () -> time.now(TimeUnit.NANOSECONDS) + stoodStill.get());
        this.coordination = new LocalCoordination(group, workers, Limits.DEFAULT_SESSION_TIME).start();
        around.await(state -> StateFacts.instances(state).contains(id));
    }

    public Coordination coordination() {
        return coordination;
    }

    /** The way to the group. */
    public FaultyGroup group() {
        return group;
    }

    /** The clock has gone on, and no timer has fired yet. */
    public void standStill(Duration duration) {
        stoodStill.addAndGet(duration.toNanos());
    }

    /** Lets time pass here, so slowly that the group can answer. */
    public void pass(Duration duration) {
        for (Duration left = duration; !left.isNegative() && !left.isZero(); left = left.minus(STEP)) {
            time.advanceTimeBy(left.compareTo(STEP) < 0 ? left : STEP);
            around.look(StateFacts::instances);
        }
    }
}
