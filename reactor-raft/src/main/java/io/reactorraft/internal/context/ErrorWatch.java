package io.reactorraft.internal.context;

import io.reactorraft.internal.threads.NodeThreads;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.spi.Transport;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Ends the node for every {@link Error} that escapes from the code around it, so that nobody waits for ever.
 *
 * <p>Reactor's operators do not signal a {@link LinkageError} or a {@link VirtualMachineError}. They throw it, out of the
 * chain that somebody waits for, and on a scheduler's thread it is lost. So this class stands at every border of a node:
 *
 * <pre>
 *   the node's own schedulers ─ {@link #around(NodeThreads)} ──▶ each task that throws ends the node
 *   transport, log, snapshots ─ {@link #around(NodeServices)} ─▶ each call and each signal is watched; so are the tasks that
 *                                                       a call has Reactor's schedulers run
 * </pre>
 *
 * <p>An exception that a service signals is not watched: the part of the node that asked for the work deals with it.
 *
 * <p><b>Threads.</b> Any.
 */
public final class ErrorWatch {

    /** Reactor's hooks are global, and another class loader may have loaded this class, too. So the name is unique. */
    private static final String HOOK = "io.reactorraft.internal.context.ErrorWatch@"
            + Integer.toHexString(System.identityHashCode(ErrorWatch.class));

    /** The watch of the node for which this thread runs code of a service; null if it runs other code. */
    private static final ThreadLocal<@Nullable ErrorWatch> CALLER = new ThreadLocal<>();

    private static int started; // guarded by the class

    private final Scheduler subscribed = new WatchedScheduler(Schedulers.immediate(), task -> () -> run(this, task));
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private volatile Consumer<Throwable> node = error -> {};

    /** Sets what ends the node. Called before anything of the node runs. */
    public void tell(Consumer<Throwable> whatEndsTheNode) {
        node = whatEndsTheNode;
    }

    /** The node starts, and its services run tasks of their own. False if it was started before. */
    public boolean begin() {
        if (!isStarted.compareAndSet(false, true)) {
            return false;
        }
        synchronized (ErrorWatch.class) {
            if (started++ == 0) {
                Schedulers.onScheduleHook(HOOK, ErrorWatch::onBehalfOfTheCaller);
            }
        }
        return true;
    }

    /** The node that was started has ended. */
    public void end() {
        synchronized (ErrorWatch.class) {
            if (--started == 0) {
                Schedulers.resetOnScheduleHook(HOOK);
            }
        }
    }

    /** Reactor schedules a task. If a service does so, the task is watched on behalf of its node. */
    private static Runnable onBehalfOfTheCaller(Runnable task) {
        ErrorWatch caller = CALLER.get();
        return caller == null ? task : () -> caller.run(caller, task);
    }

    /** Runs a task and tells the node what it throws. Of a service's own tasks only errors count. */
    private void run(@Nullable ErrorWatch caller, Runnable task) {
        ErrorWatch before = enter(caller);
        try {
            task.run();
        } catch (Throwable thrown) {
            if (caller == null || thrown instanceof Error) {
                node.accept(thrown);
            }
            throw thrown;
        } finally {
            leave(caller, before);
        }
    }

    private static @Nullable ErrorWatch enter(@Nullable ErrorWatch caller) {
        ErrorWatch before = CALLER.get();
        if (before != caller) {
            CALLER.set(caller);
        }
        return before;
    }

    private static void leave(@Nullable ErrorWatch caller, @Nullable ErrorWatch before) {
        if (before != caller) {
            CALLER.set(before);
        }
    }

    /** The same threads; a task that throws ends the node. */
    public NodeThreads around(NodeThreads threads) {
        return threads.with(each -> new WatchedScheduler(each, task -> () -> run(null, task)));
    }

    /** The same services; an error that one of them throws or signals ends the node. */
    public NodeServices around(NodeServices services) {
        return new NodeServices(
                WatchedService.of(Transport.class, services.transport(), this),
                services.ownsTransport(),
                WatchedService.of(LogStore.class, services.log(), this),
                services.ownsLog(),
                WatchedService.of(SnapshotStore.class, services.snapshots(), this),
                services.ownsSnapshots(),
                services.metrics(),
                services.tracing());
    }

    /** Makes a call. If it throws something of that kind, the node ends. */
    <T extends @Nullable Object> T call(Class<? extends Throwable> fatal, Supplier<T> call) {
        ErrorWatch before = enter(this);
        try {
            return call.get();
        } catch (Throwable thrown) {
            if (fatal.isInstance(thrown)) {
                node.accept(thrown);
            }
            throw thrown;
        } finally {
            leave(this, before);
        }
    }

    /** Calls a service that signals. What it throws is signalled, too; an error ends the node. */
    <T> Mono<T> mono(Supplier<Mono<T>> call) {
        ErrorWatch before = enter(this);
        Mono<T> answer;
        try {
            answer = call.get();
        } catch (Throwable thrown) {
            answer = Mono.error(thrown);
        } finally {
            leave(this, before);
        }
        return new WatchedMono<>(answer, this);
    }

    /** The same for many signals; what the call itself throws ends the node. */
    <T> Flux<T> flux(Supplier<Flux<T>> call) {
        return call(Throwable.class, call).subscribeOn(subscribed, false).doOnError(Error.class, node);
    }

    /** Runs code of a service that was called before. An error ends the node. */
    void asService(Runnable task) {
        run(this, task);
    }

    /** Runs the node's own code, which a service calls back. Whatever it throws ends the node. */
    void asNode(Runnable task) {
        run(null, task);
    }

    /** A service signals a failure. An error ends the node. */
    void signalled(Throwable failure) {
        if (failure instanceof Error) {
            node.accept(failure);
        }
    }
}
