package io.reactorraft.coordination;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.replica.Group;
import io.reactorraft.coordination.internal.threads.Workers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** An application on one member of a simulated group. It takes locks again and again, and writes to a {@link Recorder} under them. */
final class SimulatedProcess {
    private final String id;
    private final ManualScheduler threads = new ManualScheduler();
    private final RandomGenerator random;
    private final Recorder recorder;
    private final Coordination coordination;
    private final Disposable.Composite work = Disposables.composite();
    private final double speed;
    private long now;
    private boolean standsStill;
    private boolean isCalm;

    /** @param speed of its clock */
    SimulatedProcess(
            String id, Group group, Duration sessionTime, double speed, RandomGenerator random, Recorder recorder) {
        this.id = id;
        this.random = random;
        this.recorder = recorder;
        this.speed = speed;
        this.coordination = new LocalCoordination(group, new Workers(threads, threads, () -> now), sessionTime).start();
    }

    /** Lets time pass. The clock goes on while the process stands still. */
    void passUntil(long nanos) {
        now = (long) (nanos * speed);
        if (!standsStill) {
            threads.runUntil(now);
            recorder.goesOn(id);
        }
    }

    /** When it has something to do next. */
    long nextAt() {
        return standsStill || threads.nextAt() == Long.MAX_VALUE
                ? Long.MAX_VALUE
                : (long) (threads.nextAt() / speed) + 1;
    }

    void standStill(boolean still) {
        standsStill = still;
        if (still) {
            recorder.standsStill(id);
        }
    }

    boolean standsStill() {
        return standsStill;
    }

    /** From now on it keeps no lock for long. */
    void calmDown() {
        isCalm = true;
    }

    /** Takes each lock in turn, and stands for each leadership, until {@link #rest}. */
    void work(List<String> locks, List<String> leaderships) {
        locks.forEach(name -> begin(Mono.defer(() -> turn(name))
                .then(Mono.defer(() -> Mono.delay(millis(1, 200), threads)))
                .repeat()));
        leaderships.forEach(name ->
                begin(coordination.leadership(name).whileLeader(grant -> write(grant, Long.MAX_VALUE))));
    }

    private void begin(Flux<?> task) {
        work.add(task.subscribe(done -> {}, error -> recorder.fails(id, error)));
    }

    void rest() {
        work.dispose();
    }

    private Mono<Void> turn(String name) {
        FencedLock lock = coordination.lock(name);
        int way = random.nextInt(10);
        Mono<Void> hold = switch (way) {
            case 0 -> lock.within(Duration.ZERO).hold(this::write);
            case 1, 2 -> lock.within(millis(1, 1_000)).hold(this::write);
            case 3, 9 -> lock.holdUntilCancelled(this::write);
            default -> lock.hold(this::write);
        };
        Mono<Void> cancelled = way > 7 ? hold.takeUntilOther(Mono.delay(millis(0, 500), threads)) : hold;
        return cancelled.onErrorComplete(TimeoutException.class).onErrorComplete(RaftException.class);
    }

    private Mono<Void> write(Grant grant) {
        return write(grant, !isCalm && random.nextInt(10) == 0 ? 50 : 1 + random.nextInt(4));
    }

    private Mono<Void> write(Grant grant, long writes) {
        return Flux.interval(millis(10, 100), threads)
                .onBackpressureDrop()
                .take(writes)
                .doOnNext(time -> recorder.write(id, grant))
                .doFirst(() -> recorder.begin(id, grant))
                .doFinally(end -> recorder.end(id, grant))
                .then();
    }

    private Duration millis(int least, int most) {
        return Duration.ofMillis(random.nextInt(least, most + 1));
    }

    @Override
    public String toString() {
        return id;
    }
}
