package io.reactorraft.wal;

import io.reactorraft.spi.internal.Rounds;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/** Each write that the log's thread takes ends once, with success or an error, also while the log closes or fails. */
public final class WalScenes {

    private static void scene(int failsAt, int works, boolean closes) throws Exception {
        CountDownLatch ended = new CountDownLatch(1);
        WalWriter writer = new WalWriter();
        writer.failsAt = failsAt;
        WalThread wal = new WalThread("wal", 100, () -> writer);
        wal.start();
        AtomicInteger waiting = new AtomicInteger();
        CountDownLatch told = new CountDownLatch(2 * works);
        List<String> outcomes = new ArrayList<>();
        Runnable submit = () -> {
            for (int i = 0; i < works; i++) {
                wal.submit(new Work(waiting, nothing -> {})).subscribe(none -> {}, error -> tell(outcomes, told, "failed"), () -> tell(outcomes, told, "done"));
            }
        };
        Thread a = new Thread(submit);
        Thread b = new Thread(() -> new Rounds(() -> 0, failed -> {}).run(1, submit)); // as the loops do
        a.start();
        b.start();
        if (closes) { // while the threads submit
            Work taken = new Work(waiting, nothing -> {});
            AtomicInteger done = new AtomicInteger();
            CountDownLatch over = new CountDownLatch(1);
            wal.submit(taken).doOnSuccess(none -> done.incrementAndGet()).doFinally(end -> over.countDown()).subscribe(none -> {}, error -> {});
            wal.close();
            over.await();
            if (done.get() != 1) {
                throw new AssertionError("a write that was taken before the close was not done");
            }
        }
        told.await();
        a.join();
        b.join();
        wal.close().subscribe(none -> {}, error -> {}, ended::countDown);
        ended.await();
        synchronized (outcomes) {
            if (outcomes.size() != 2 * works) {
                throw new AssertionError("told " + outcomes);
            }
            if (failsAt < 0 && !closes && (outcomes.contains("failed") || waiting.get() != 0)) {
                throw new AssertionError("told " + outcomes + ", still counted " + waiting);
            }
        }
    }

    private static void tell(List<String> outcomes, CountDownLatch told, String outcome) {
        synchronized (outcomes) {
            outcomes.add(outcome);
        }
        told.countDown();
    }

    public static void writes() throws Exception {
        scene(-1, 2, false);
    }

    public static void closes() throws Exception {
        scene(-1, 1, true);
    }

    public static void fails() throws Exception {
        scene(1, 2, false);
    }

    private WalScenes() {}
}
