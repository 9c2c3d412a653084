package io.reactorraft.coordination.internal.threads;

import reactor.core.scheduler.NonBlocking;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** The threads that run the functions of transactions. Nothing else runs there, so a function that never returns harms nothing else. */
public final class FunctionThreads {

    private FunctionThreads() {}

    /** Each task gets a thread at once, since the caller bounds the tasks. Idle threads end by themselves. */
    public static Scheduler start(String instance) {
        return Schedulers.fromExecutor(
                CancelThreads.pool(work -> new FunctionThread(work, instance), CancelThreads.MAX_THREADS));
    }

    /** Reactor refuses {@code block()} here. A function that waited for another transaction would wait for its own thread. */
    private static final class FunctionThread extends Thread implements NonBlocking {

        FunctionThread(Runnable work, String instance) {
            super(work, "raft-tables-" + instance);
            setDaemon(true);
        }
    }
}
