package io.reactorraft.wal.internal.files;

import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * A thread of a store, which tells when its last task is done. Its queue has no lock, for which a node's loop would have to wait.
 *
 * <p>Reactor's own schedulers can do that, too. But they wait on a thread that is no daemon and stays for ten seconds, so a program
 * that has stopped its node would not end before.
 */
public final class StoreThread extends ThreadPoolExecutor {

    /** An idle thread ends after so long, and the next task starts another. */
    private static final int IDLE_SECONDS = 60;

    private final AutoCloseable files;

    /** It closes {@code files} after its last task. */
    public StoreThread(String name, AutoCloseable files) {
        super(1, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedTransferQueue<>(), task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        });
        this.files = files;
        allowCoreThreadTimeOut(true);
    }

    /** The first subscriber ends the thread. Completes when the tasks that wait are done, and the files are closed. */
    public Mono<Void> end() {
        return Mono.<Void>create(ended -> execute(() -> finish(ended))).cache();
    }

    private void finish(MonoSink<Void> ended) {
        shutdown();
        try (files) {
            Runnable task;
            while ((task = getQueue().poll()) != null) {
                task.run();
            }
        } catch (Exception | Error failed) {
            ended.error(failed);
        }
        ended.success(); // without effect after an error
    }
}
