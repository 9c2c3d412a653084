package io.reactorraft.spring.boot.internal.leader;

import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.internal.leadership.HeldLeadership;
import io.reactorraft.spring.boot.internal.runs.ThreadFiring;
import io.reactorraft.spring.boot.internal.runs.ThreadLocals;
import java.lang.reflect.Method;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import reactor.util.context.ContextView;

/**
 * Marks a call as the run of a firing that this instance has claimed, so that {@link LeaderOnlyInterceptor} lets the
 * call through without checking the leadership. The claim has used the firing up. If the interceptor skipped the
 * method, for instance because a handover has just begun, no instance would run that firing.
 *
 * <p>{@code ThreadTurn} creates the mark. It is in a thread-local variable while the method is called, and in Reactor's
 * context for a returned publisher.
 *
 * @param method the only method that is let through, or null if the job was made at run time
 */
public record ClaimedRun(Firing firing, @Nullable Method method, HeldLeadership calls) {
    private static final ThreadLocal<ClaimedRun> CURRENT = new ThreadLocal<>();

    /** Returns whether this thread runs a claimed firing of the method. */
    static boolean isCurrent(Method called) {
        ClaimedRun run = CURRENT.get();
        return run != null && run.isOf(called);
    }

    /** Returns the claimed run of this method that the context carries, or null. */
    static @Nullable ClaimedRun in(ContextView context, Method called) {
        ClaimedRun run = context.getOrDefault(ClaimedRun.class, null);
        return run != null && run.isOf(called) ? run : null;
    }

    /** Compares the methods loosely, because a proxy around another proxy sees the method of an interface. */
    private boolean isOf(Method called) {
        return method != null
                && called.getName().equals(method.getName())
                && called.getParameterCount() == method.getParameterCount()
                && called.getDeclaringClass().isAssignableFrom(method.getDeclaringClass());
    }

    /** Calls the body with this run and its firing set on the current thread. */
    public @Nullable Object call(Callable<@Nullable Object> body) throws Exception {
        Runnable leaveRun = ThreadLocals.enter(CURRENT, this);
        Runnable leaveFiring = ThreadFiring.enter(firing);
        try {
            return calls.run(body);
        } finally {
            leaveFiring.run();
            leaveRun.run();
        }
    }
}
