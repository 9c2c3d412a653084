package io.reactorraft.coordination;

import io.reactorraft.coordination.internal.lock.BlockingLock;
import io.reactorraft.coordination.internal.lock.ThreadHolds;
import io.reactorraft.coordination.internal.replica.Group;
import io.reactorraft.coordination.internal.replica.ReplicaBackend;
import io.reactorraft.coordination.internal.session.LockOwner;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.Committed;
import io.reactorraft.Consistency;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.Result;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Threads of one process share a lock of the group. */
public final class LockScenes {

    /** Runs tasks on one thread. Its timers never fire, so that no retry hides a lost grant. */
    private static final class OneThread implements Scheduler {
        private final LinkedBlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
        private volatile boolean ended;
        private final Thread thread = new Thread(() -> {
            try {
                while (!ended) {
                    tasks.take().run();
                }
            } catch (InterruptedException interrupted) {
                throw new AssertionError(interrupted);
            }
        });

        OneThread() {
            thread.start();
        }

        @Override
        public Disposable schedule(Runnable task) {
            tasks.add(task);
            return Disposables.single();
        }

        @Override
        public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
            return delay <= 0 ? schedule(task) : Disposables.single();
        }

        @Override
        public Worker createWorker() {
            return new Worker() {
                @Override
                public Disposable schedule(Runnable task) {
                    return OneThread.this.schedule(task);
                }

                @Override
                public void dispose() {}
            };
        }

        void end() throws InterruptedException {
            schedule(() -> ended = true);
            thread.join();
        }
    }

    /** A group of one member, which applies each command at once. */
    private static final class OneMember implements Group {
        private final CoordinationState state = new CoordinationState();
        private final OneThread apply = new OneThread();
        private long index;

        @Override
        public String id() {
            return "n1";
        }

        @Override
        public Mono<Void> ready() {
            return Mono.empty();
        }

        @Override
        public Mono<Void> ended() {
            return Mono.never();
        }

        @Override
        public boolean leads() {
            return true;
        }

        @Override
        public void beforeStop(Supplier<Mono<Void>> work) {}

        @Override
        public Mono<Result> propose(Command command) {
            return Mono.create(sink -> apply.schedule(
                    () -> sink.success(state.apply(new Committed<>(1, ++index, Instant.EPOCH, 1, command)))));
        }

        @Override
        public <T> Mono<T> read(Consistency consistency, Function<CoordinationState, ? extends T> query) {
            return Mono.create(sink -> apply.schedule(() -> sink.success(query.apply(state))));
        }
    }

    /** Each thread gets the lock, one at a time, and nobody has it in the end. */
    public static void threads() throws Exception {
        OneMember group = new OneMember();
        OneThread thread = new OneThread();
        OneThread signals = new OneThread();
        Workers workers = new Workers(thread, signals, () -> 0);
        Duration sessionTime = Duration.ofSeconds(15);
        LockOwner owner = new LockOwner(new ReplicaBackend(group, workers, sessionTime), workers, sessionTime, 10);
        owner.start();
        ThreadHolds holds = new ThreadHolds(owner);
        AtomicInteger inside = new AtomicInteger();
        Runnable work = () -> {
            BlockingLock lock = new BlockingLock("x", holds);
            lock.lock();
            if (inside.incrementAndGet() != 1) {
                throw new AssertionError("two threads have the lock");
            }
            inside.decrementAndGet();
            lock.unlock();
        };
        Thread a = new Thread(work);
        Thread b = new Thread(work);
        a.start();
        b.start();
        a.join();
        b.join();
        boolean isFree = group.read(
                        Consistency.LINEARIZABLE, state -> state.names(Kind.LOCK).all().isEmpty())
                .block();
        group.apply.end();
        thread.end();
        signals.end();
        if (!isFree) {
            throw new AssertionError("a thread that has ended has the lock");
        }
    }

    private LockScenes() {}
}
