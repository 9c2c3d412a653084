package io.reactorraft.internal.threads;

import static io.reactorraft.internal.threads.ThreadScenes.check;
import static io.reactorraft.internal.threads.ThreadScenes.start;

import io.reactorraft.core.RawNode;
import io.reactorraft.internal.loop.RunLoop;
import io.reactorraft.spi.internal.RaftSchedulers;
import io.reactorraft.spi.internal.Rounds;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import reactor.core.scheduler.Scheduler;

/** Scenes in which threads wake each other only at the ends of their rounds. No timer helps, so a lost wake-up shows as a deadlock. */
public final class RoundScenes {

    /** A schedule seldom meets the last steps of a round or a turn, so a scene offers them several times. */
    private static final int ENDS = 10;

    /** The time of a round is over after two tasks. */
    private static LongSupplier fastClock() {
        AtomicLong nanos = new AtomicLong();
        return () -> nanos.addAndGet(Rounds.MAX_NANOS / 2);
    }

    private static LoopThread loopThread() {
        return new LoopThread(new NodeThread("loop", false), () -> null, fastClock());
    }

    private static void inRound(Runnable task) {
        new Rounds(() -> 0, failed -> check(false, "a wake-up failed: " + failed)).run(1, task);
    }

    /** Tasks come from inside and outside a round, and each wakes the crew. Each task runs once, and in its caller's order. */
    public static void order() throws Exception {
        LoopThread loop = loopThread();
        Scheduler apply = new NodeCrew("crew", RaftSchedulers.timers()).duty(true);
        List<String> ran = new CopyOnWriteArrayList<>();
        CountDownLatch applied = new CountDownLatch(4);
        List<Thread> callers = List.of("a", "b").stream()
                .map(caller -> {
                    Runnable schedule = () -> List.of(caller + 1, caller + 2).forEach(name -> loop.schedule(() -> {
                        ran.add(name);
                        apply.schedule(applied::countDown);
                    }));
                    return start(caller.equals("a") ? () -> inRound(schedule) : schedule);
                })
                .toList();
        applied.await();
        for (Thread caller : callers) {
            caller.join();
        }
        loop.dispose();
        apply.dispose();
        check(ran.size() == 4 && ran.indexOf("a1") < ran.indexOf("a2") && ran.indexOf("b1") < ran.indexOf("b2"), "ran " + ran);
    }

    /** A task comes while a round ends. No later task makes up for a lost wake-up. */
    public static void endOfRound() throws Exception {
        LoopThread loop = loopThread();
        for (int i = 0; i < ENDS; i++) {
            CountDownLatch ran = new CountDownLatch(1);
            loop.schedule(ran::countDown);
            ran.await();
        }
        loop.dispose();
    }

    /** The same for an event that comes while a turn ends. */
    public static void endOfTurn() throws Exception {
        NodeThread thread = new NodeThread("loop", false);
        RunLoop loop = new RunLoop(thread.createWorker(), () -> 0);
        AtomicReference<CountDownLatch> happened = new AtomicReference<>(new CountDownLatch(0));
        loop.begin(ThreadScenes.core(), new RunLoop.Turn() {
            @Override
            public boolean take(RawNode core) {
                happened.get().countDown();
                return false;
            }
        });
        loop.readies().subscribe();
        for (int i = 0; i < 2 * ENDS; i++) {
            CountDownLatch turnEnds = new CountDownLatch(1);
            loop.post(core -> happened.set(turnEnds));
            turnEnds.await();
        }
        thread.dispose();
    }

    /** A round that hangs before its end holds back no task of another thread. */
    public static void hangingRound() throws Exception {
        LoopThread loop = loopThread();
        CountDownLatch ran = new CountDownLatch(2);
        Thread a = start(() -> inRound(() -> {
            loop.schedule(ran::countDown);
            Thread other = start(() -> loop.schedule(ran::countDown));
            try {
                ran.await();
                other.join();
            } catch (InterruptedException unexpected) {
                throw new AssertionError(unexpected);
            }
        }));
        a.join();
        loop.dispose();
    }

    /** The loop is stopped during a round. What has run before still wakes the crew, and no task begins after the stop. */
    public static void stop() throws Exception {
        LoopThread loop = loopThread();
        Scheduler apply = new NodeCrew("crew", RaftSchedulers.timers()).duty(true);
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch applied = new CountDownLatch(1);
        AtomicBoolean isStopped = new AtomicBoolean();
        AtomicBoolean ranLate = new AtomicBoolean();
        Thread stopper = start(() -> {
            try {
                begun.await();
            } catch (InterruptedException unexpected) {
                throw new AssertionError(unexpected);
            }
            loop.dispose();
        });
        Thread late = start(() -> inRound(() -> {
            try {
                loop.schedule(() -> {});
            } catch (RejectedExecutionException stopped) {
                check(loop.isDisposed(), "a task was rejected before the stop");
            }
        }));
        apply.schedule(() -> {}); // the crew's threads exist, and may sleep
        inRound(() -> {
            try {
                loop.schedule(() -> {
                    apply.schedule(applied::countDown);
                    begun.countDown();
                    isStopped.set(loop.isDisposed());
                });
                loop.schedule(() -> ranLate.set(isStopped.get()));
            } catch (RejectedExecutionException stopped) {
                check(begun.getCount() == 0, "a task was rejected before the stop");
            }
        });
        applied.await();
        stopper.join();
        late.join();
        apply.dispose();
        check(!ranLate.get(), "a task began after the stop");
    }

    /** Two loops share a thread. Events come from the crew's round, from the log's round and from a caller, and each happens once. */
    public static void turns() throws Exception {
        LoopThread thread = loopThread();
        Scheduler apply = new NodeCrew("crew", RaftSchedulers.timers()).duty(true);
        List<RunLoop> loops = List.of(new RunLoop(thread.createWorker(), () -> 0), new RunLoop(thread.createWorker(), () -> 0));
        for (RunLoop loop : loops) {
            loop.begin(ThreadScenes.core());
            loop.readies().subscribe();
        }
        List<String> happened = new CopyOnWriteArrayList<>();
        CountDownLatch all = new CountDownLatch(5);
        Runnable applied = () -> loops.forEach(loop -> loop.postAfterRound(core -> note("applied", happened, all)));
        Thread log = start(() -> inRound(() -> loops.forEach(loop -> loop.post(core -> note("written", happened, all)))));
        apply.schedule(applied);
        loops.get(0).post(core -> note("proposed", happened, all));
        all.await();
        log.join();
        thread.dispose();
        apply.dispose();
        check(happened.size() == 5, "happened " + happened);
    }

    private static void note(String event, List<String> happened, CountDownLatch all) {
        happened.add(event);
        all.countDown();
    }

    private RoundScenes() {}
}
