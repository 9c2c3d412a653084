package io.reactorraft.internal.threads;

import com.google.protobuf.ByteString;
import io.reactorraft.core.CoreConfig;
import io.reactorraft.core.LogView;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.Ready;
import io.reactorraft.internal.loop.RunLoop;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.scheduler.Scheduler;

/** Each public method is a scene that Fray runs under many schedules. A lost task or wake-up shows as a deadlock. */
public final class ThreadScenes {

    static void check(boolean holds, String what) {
        if (!holds) {
            throw new AssertionError(what);
        }
    }

    static Thread start(Runnable work) {
        Thread thread = new Thread(work);
        thread.start();
        return thread;
    }

    /** Fails if two threads use it at a time, and counts its uses. */
    private static final class Alone {
        private final AtomicInteger inside = new AtomicInteger();
        private final AtomicInteger count = new AtomicInteger();

        void use() {
            check(inside.incrementAndGet() == 1, "two at a time");
            count.incrementAndGet();
            inside.decrementAndGet();
        }
    }

    /** Each task of a crew runs once, without the help of a timer. */
    public static void crew() throws Exception {
        NodeCrew crew = new NodeCrew("crew", RaftSchedulers.timers());
        Scheduler apply = crew.duty(true);
        Scheduler tell = crew.duty(false);
        AtomicInteger ran = new AtomicInteger();
        CountDownLatch all = new CountDownLatch(4);
        Runnable task = () -> {
            ran.incrementAndGet();
            all.countDown();
        };
        Thread a = start(() -> {
            apply.schedule(task);
            apply.schedule(task);
        });
        Thread b = start(() -> apply.schedule(() -> {
            tell.schedule(task);
            task.run();
        }));
        all.await();
        a.join();
        b.join();
        apply.dispose();
        tell.dispose();
        check(ran.get() == 4, "ran " + ran);
    }

    /** An interrupt that ends one duty does not reach a task of the other. */
    public static void crewInterrupt() throws Exception {
        NodeCrew crew = new NodeCrew("crew", RaftSchedulers.timers());
        Scheduler apply = crew.duty(true);
        Scheduler tell = crew.duty(false);
        CountDownLatch told = new CountDownLatch(2);
        AtomicInteger interrupted = new AtomicInteger();
        Runnable look = () -> {
            if (Thread.currentThread().isInterrupted()) {
                interrupted.incrementAndGet();
            }
            told.countDown();
        };
        apply.schedule(() -> {});
        tell.schedule(look);
        Thread a = start(apply::dispose);
        tell.schedule(look);
        told.await();
        a.join();
        tell.dispose();
        check(interrupted.get() == 0, "an interrupt reached a task of the other duty");
    }

    /** A serial queue runs each task once, one at a time and in its caller's order, also while the queue ends. */
    public static void serialQueue() throws Exception {
        NodeCrew crew = new NodeCrew("crew", RaftSchedulers.timers());
        Scheduler apply = crew.duty(true);
        SerialQueue queue = new SerialQueue(apply);
        Alone alone = new Alone();
        AtomicInteger first = new AtomicInteger();
        AtomicInteger second = new AtomicInteger();
        CountDownLatch ended = new CountDownLatch(1);
        CountDownLatch all = new CountDownLatch(4);
        Thread a = start(() -> {
            for (int i = 0; i < 2; i++) {
                int expected = i;
                queue.post(() -> {
                    alone.use();
                    check(first.getAndIncrement() == expected, "order of a");
                    all.countDown();
                });
            }
        });
        Thread b = start(() -> {
            for (int i = 0; i < 2; i++) {
                int expected = i;
                queue.post(() -> {
                    alone.use();
                    check(second.getAndIncrement() == expected, "order of b");
                    all.countDown();
                });
            }
        });
        queue.end(ended::countDown);
        ended.await();
        all.await();
        a.join();
        b.join();
        apply.dispose();
        check(alone.count.get() == 4, "ran " + alone.count);
    }

    /** The transport takes its thread back while tasks wait. Each of them runs once. */
    public static void loopThread() throws Exception {
        NodeThread transport = new NodeThread("transport", false);
        NodeThread own = new NodeThread("own", false);
        Executor lent = task -> {
            try {
                transport.schedule(task);
            } catch (RuntimeException ended) {
                throw new RejectedExecutionException(ended);
            }
        };
        AtomicInteger lending = new AtomicInteger(1);
        LoopThread loop = new LoopThread(own, () -> lending.get() == 1 ? lent : null);
        Alone alone = new Alone();
        CountDownLatch all = new CountDownLatch(3);
        Runnable task = () -> {
            alone.use();
            all.countDown();
        };
        Thread a = start(() -> {
            loop.schedule(task);
            loop.schedule(task);
        });
        Thread b = start(() -> lending.set(0));
        loop.schedule(task);
        all.await();
        a.join();
        b.join();
        loop.dispose();
        transport.dispose();
        check(alone.count.get() == 3, "ran " + alone.count);
    }

    static RawNode core() {
        LogView empty = new LogView() {
            @Override
            public long firstIndex() {
                return 1;
            }

            @Override
            public long lastIndex() {
                return 0;
            }

            @Override
            public long term(long index) {
                return index == 0 ? 0 : UNKNOWN_TERM;
            }

            @Override
            public List<Entry> entries(long from, long to, long maxBytes) {
                return List.of();
            }

            @Override
            public SnapshotMetadata snapshot() {
                return null;
            }
        };
        CoreConfig config = CoreConfig.builder("n1").seed(1).build();
        return new RawNode(config, empty, HardState.getDefaultInstance(), ConfState.newBuilder().addVoters("n1").build(), 0);
    }

    /** Each event that is posted to a running loop happens once, one at a time. */
    public static void runLoop() throws Exception {
        NodeThread thread = new NodeThread("loop", false);
        RunLoop loop = new RunLoop(thread.createWorker(), () -> 0);
        Alone alone = new Alone();
        CountDownLatch all = new CountDownLatch(3);
        CountDownLatch ready = new CountDownLatch(1);
        BaseSubscriber<Ready> subscriber = new BaseSubscriber<>() {
            @Override
            protected void hookOnSubscribe(org.reactivestreams.Subscription subscription) {
                subscription.request(1);
            }

            @Override
            protected void hookOnNext(Ready next) {
                ready.countDown();
            }

            @Override
            protected void hookOnError(Throwable broken) {
                throw new AssertionError(broken);
            }
        };
        loop.begin(core());
        loop.readies().subscribe(subscriber);
        Thread a = start(() -> {
            loop.post(core -> {
                alone.use();
                core.campaign();
                all.countDown();
            });
            loop.post(core -> {
                alone.use();
                all.countDown();
            });
        });
        Thread b = start(() -> subscriber.request(1)); // from another thread, as the pipeline does
        loop.post(core -> {
            alone.use();
            core.propose(List.of(ByteString.copyFromUtf8("x")));
            core.reportUnreachable("n2");
            all.countDown();
        });
        all.await();
        a.join();
        b.join();
        ready.await();
        subscriber.cancel();
        thread.dispose();
        check(alone.count.get() == 3, "happened " + alone.count);
    }
}
