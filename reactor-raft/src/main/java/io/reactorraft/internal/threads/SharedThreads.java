package io.reactorraft.internal.threads;

import io.reactorraft.StateMachine;
import io.reactorraft.spi.Transport;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;

/**
 * The threads that all nodes of a host share: a few for the loops, and one crew for the state machines and the subscribers. No thread
 * starts before it has work. Any thread.
 */
public final class SharedThreads implements Disposable {

    /** The loops have half of the cores, up to this number. The other half is for state machines, sockets and the log. */
    private static final int MAX_LOOP_THREADS = 8;

    private final List<LoopThread> loops;
    private final AtomicInteger placed = new AtomicInteger();
    private final NodeCrew crew;
    private final Disposable keepsTheCrew;
    private final SecureRandom seeds = new SecureRandom();

    public SharedThreads(String id, Transport transport, int cores) {
        loops = IntStream.rangeClosed(1, Math.max(1, Math.min(cores / 2, MAX_LOOP_THREADS)))
                .mapToObj(number -> new NodeThread("raft-loop-" + id + "-" + number, false))
                .map(thread -> new LoopThread(thread, transport::loopThread))
                .toList();
        crew = new NodeCrew(
                "raft-work-" + id, RaftSchedulers.timers(), cores, Duration.ofSeconds(NodeCrew.SPARE_IDLE_SECONDS));
        keepsTheCrew = crew.duty(false);
    }

    /** The threads of one more node. {@code needsOneThread}: see {@link StateMachine#needsOneThread}. */
    public NodeThreads ofNode(String name, @Nullable Scheduler signals, boolean needsOneThread) {
        // The loop does not end with the node: if it is late, it must still take the node off the shared transport.
        Scheduler loop = loops.get(Math.floorMod(placed.getAndIncrement(), loops.size()));
        Scheduler apply = needsOneThread ? new NodeThread("raft-apply-" + name, true) : crew.duty(true);
        Scheduler commands = crew.duty(true);
        Scheduler tell = signals == null ? crew.duty(false) : signals;
        return new NodeThreads(
                loop,
                apply,
                commands,
                tell,
                RaftSchedulers.timers(),
                signals == null ? Disposables.composite(apply, commands, tell) : Disposables.composite(apply, commands),
                InstantSource.system(),
                System::nanoTime,
                System::nanoTime,
                seeds.nextLong());
    }

    /** One scheduler for each thread of the loops. Its tasks wait where those of a node's loop wait. */
    public List<Scheduler> loops() {
        return List.copyOf(loops);
    }

    /** Ends the threads. Those of the crew end once the last node has given up its duties. */
    @Override
    public void dispose() {
        loops.forEach(LoopThread::dispose);
        keepsTheCrew.dispose();
    }
}
