package io.reactorraft.spring.boot.internal.leader;

import io.reactorraft.coordination.Firing;
import io.reactorraft.spring.boot.internal.runs.ThreadFiring;
import java.lang.reflect.Method;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import reactor.util.context.ContextView;

/**
 * The run of a firing that this instance has claimed. The run passes its method's guard: if the guard skipped the method, no instance would
 * run the firing. A run is known to its thread while the method is called, and to the subscription of a returned publisher.
 *
 * @param method null: the run is of no guarded method
 */
public record ClaimedRun(Firing firing, @Nullable Method method, LeaderCalls calls) {
    private static final ThreadLocal<ClaimedRun> CURRENT = new ThreadLocal<>();

    /** Whether this thread runs a claimed firing of the method. */
    static boolean isCurrent(Method called) {
        ClaimedRun run = CURRENT.get();
        return run != null && run.isOf(called);
    }

    /** Null: the subscription is no claimed run of the method. */
    static @Nullable ClaimedRun in(ContextView context, Method called) {
        ClaimedRun run = context.getOrDefault(ClaimedRun.class, null);
        return run != null && run.isOf(called) ? run : null;
    }

    /** A proxy around another proxy sees the method of an interface. */
    private boolean isOf(Method called) {
        return method != null
                && called.getName().equals(method.getName())
                && called.getParameterCount() == method.getParameterCount()
                && called.getDeclaringClass().isAssignableFrom(method.getDeclaringClass());
    }

    public @Nullable Object call(Callable<@Nullable Object> body) throws Exception {
        ClaimedRun before = CURRENT.get();
        CURRENT.set(this);
        Runnable leave = ThreadFiring.enter(firing);
        try {
            return calls.run(body);
        } finally {
            leave.run();
            if (before == null) {
                CURRENT.remove();
            } else {
                CURRENT.set(before);
            }
        }
    }
}
