package io.reactorraft.internal.threads;

import io.reactorraft.Committed;
import io.reactorraft.StateMachine;
import io.reactorraft.spi.Transport;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;

/**
 * Everything about a node that is not deterministic: its threads, its clocks and its seed. A simulation passes virtual
 * ones, and the same seed gives the same run.
 *
 * @param loop runs the core; must never be blocked
 * @param apply runs the state machine; may be blocked
 * @param commands encodes and tries the commands that event loops propose; may be blocked
 * @param signals runs subscribers
 * @param timers runs time limits; must go on while loop, apply or signals are blocked
 * @param owned ends those of them that end with the node
 * @param wallClock the leader's clock for {@link Committed#time}
 * @param nanoTime the monotonic clock for time limits
 * @param elapsedNanos the monotonic clock by which a leader tells whether its wall clock was set. It is {@code nanoTime}, unless a test
 *     lets time pass that time limits are not to notice
 * @param seed of randomised election timeouts
 */
public record NodeThreads(
        Scheduler loop,
        Scheduler apply,
        Scheduler commands,
        Scheduler signals,
        Scheduler timers,
        Disposable owned,
        InstantSource wallClock,
        LongSupplier nanoTime,
        LongSupplier elapsedNanos,
        long seed) {

    /** With one monotonic clock, and one scheduler for all that may block. */
    public NodeThreads(
            Scheduler loop,
            Scheduler apply,
            Scheduler signals,
            Scheduler timers,
            Disposable owned,
            InstantSource wallClock,
            LongSupplier nanoTime,
            long seed) {
        this(loop, apply, apply, signals, timers, owned, wallClock, nanoTime, nanoTime, seed);
    }

    /** {@code needsOneThread}: see {@link StateMachine#needsOneThread}. */
    public static NodeThreads real(
            String id, @Nullable Scheduler signals, Transport transport, boolean needsOneThread) {
        Scheduler apply;
        Scheduler commands;
        Scheduler tell;
        if (signals == null && !needsOneThread) {
            NodeCrew crew = new NodeCrew("raft-work-" + id, RaftSchedulers.timers());
            apply = crew.duty(true);
            commands = crew.duty(true);
            tell = crew.duty(false);
        } else {
            apply = new NodeThread("raft-apply-" + id, true);
            commands = new NodeThread("raft-commands-" + id, true);
            tell = signals == null ? new NodeThread("raft-signal-" + id, false) : signals;
        }
        Scheduler loop = new LoopThread(new NodeThread("raft-loop-" + id, false), transport::loopThread);
        return new NodeThreads(
                loop,
                apply,
                commands,
                tell,
                RaftSchedulers.timers(),
                signals == null
                        ? Disposables.composite(loop, apply, commands, tell)
                        : Disposables.composite(loop, apply, commands),
                InstantSource.system(),
                System::nanoTime,
                System::nanoTime,
                new java.security.SecureRandom().nextLong());
    }

    /** The same, with each scheduler wrapped. */
    public NodeThreads with(UnaryOperator<Scheduler> wrapper) {
        return new NodeThreads(
                wrapper.apply(loop),
                wrapper.apply(apply),
                wrapper.apply(commands),
                wrapper.apply(signals),
                wrapper.apply(timers),
                owned,
                wallClock,
                nanoTime,
                elapsedNanos,
                seed);
    }

    /** The same, for a test in which so much more time has passed. Timers and time limits do not notice it. */
    public NodeThreads advancedBy(Supplier<Duration> advance) {
        return new NodeThreads(
                loop,
                apply,
                commands,
                signals,
                timers,
                owned,
                () -> wallClock.instant().plus(advance.get()),
                nanoTime,
                () -> elapsedNanos.getAsLong() + advance.get().toNanos(),
                seed);
    }

    /** The threads that several nodes use one after another. None of those nodes ends them. */
    public NodeThreads shared(Scheduler sharedApply, Scheduler sharedSignals) {
        return new NodeThreads(
                loop,
                sharedApply,
                commands,
                sharedSignals,
                timers,
                Disposables.never(),
                wallClock,
                nanoTime,
                elapsedNanos,
                seed);
    }

    /** The same threads for the next of those nodes, whose loop may run on the thread of its own transport. */
    public NodeThreads ofMember(Transport transport, long ownSeed) {
        Scheduler ownLoop = loop instanceof LoopThread thread ? thread.borrowing(transport::loopThread) : loop;
        return new NodeThreads(
                ownLoop, apply, commands, signals, timers, owned, wallClock, nanoTime, elapsedNanos, ownSeed);
    }
}
