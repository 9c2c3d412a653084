package io.reactorraft.spring.boot.internal.leader;

import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.internal.leadership.HeldLeadership;
import io.reactorraft.spring.boot.internal.runs.ThreadFiring;
import java.lang.reflect.Method;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The run of a firing that this instance has claimed, as {@link LeaderOnlyInterceptor} sees it.
 *
 * <ul>
 *   <li>The call of the job's own method passes without a check of the leadership. The claim has used the firing up. If
 *       the method were skipped, for instance because a handover has just begun, no instance would run that firing.
 *   <li>Any other call within the run is guarded as usual. If that call is skipped or cancelled, a part of the work is
 *       missing, so the run is aborted even if the job catches the error.
 * </ul>
 *
 * <p>{@code ThreadTurn} creates the run. It is in a scoped value while the job works, and in Reactor's context
 * for a returned publisher. Thread-safe.
 */
public final class ClaimedRun {
    private static final Logger LOG = LoggerFactory.getLogger(ClaimedRun.class);
    private static final ScopedValue<ClaimedRun> CURRENT = ScopedValue.newInstance();

    private final Firing firing;
    private final @Nullable Method method;
    private final HeldLeadership calls;
    private final AtomicBoolean isAborted = new AtomicBoolean();

    /** @param method the only method that is let through, or null if the job was made at run time */
    public ClaimedRun(Firing firing, @Nullable Method method, HeldLeadership calls) {
        this.firing = firing;
        this.method = method;
        this.calls = calls;
    }

    /** Returns the run for which this thread works, or null. */
    static @Nullable ClaimedRun current() {
        return CURRENT.isBound() ? CURRENT.get() : null;
    }

    public Firing firing() {
        return firing;
    }

    /** Compares the methods loosely, because a proxy around another proxy sees the method of an interface. */
    boolean isOf(Method called) {
        return method != null
                && called.getName().equals(method.getName())
                && called.getParameterCount() == method.getParameterCount()
                && called.getDeclaringClass().isAssignableFrom(method.getDeclaringClass());
    }

    /** Notes that a call of the method within this run was skipped or cancelled. The run itself continues. */
    void abort(Method nested) {
        if (!isAborted.getAndSet(true)) {
            LOG.warn(
                    "The run of the job '{}' cannot succeed, since its call of the @LeaderOnly method {} was skipped or cancelled",
                    firing.job(),
                    nested);
        }
    }

    public boolean isAborted() {
        return isAborted.get();
    }

    /** Makes the calls count for this run, in the work that the result runs. */
    public ScopedValue.Carrier scope() {
        return ScopedValue.where(CURRENT, this);
    }

    /** Calls the body with this run and its firing set on the current thread. */
    public @Nullable Object call(Callable<@Nullable Object> body) throws Exception {
        return ThreadFiring.of(firing).where(CURRENT, this).call(() -> calls.run(body));
    }
}
