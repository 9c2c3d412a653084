package io.reactorraft.spring.boot.internal.jobs;

import io.reactorraft.coordination.Firing;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import reactor.util.context.ContextView;

/**
 * The run of a firing that this instance has claimed. The run passes its method's guard: if the guard skipped the method, no instance would
 * run the firing. A run is known to its thread while the method is called, and to the subscription of a returned publisher.
 */
public final class ClaimedRun {
    private static final ThreadLocal<ClaimedRun> CURRENT = new ThreadLocal<>();

    private final Firing firing;
    private final Method method;
    private final LeaderCalls calls;

    ClaimedRun(Firing firing, Method method, LeaderCalls calls) {
        this.firing = firing;
        this.method = method;
        this.calls = calls;
    }

    /** The firing whose method this thread is in. */
    public static Optional<Firing> currentFiring() {
        return Optional.ofNullable(CURRENT.get()).map(run -> run.firing);
    }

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
        return called.getName().equals(method.getName())
                && called.getParameterCount() == method.getParameterCount()
                && called.getDeclaringClass().isAssignableFrom(method.getDeclaringClass());
    }

    @Nullable
    Object call(Callable<@Nullable Object> body) throws Exception {
        ClaimedRun before = CURRENT.get();
        CURRENT.set(this);
        try {
            return calls.run(body);
        } finally {
            if (before == null) {
                CURRENT.remove();
            } else {
                CURRENT.set(before);
            }
        }
    }
}
