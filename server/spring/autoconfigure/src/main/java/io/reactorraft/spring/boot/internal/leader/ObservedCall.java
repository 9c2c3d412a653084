package io.reactorraft.spring.boot.internal.leader;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.util.context.ContextView;

/**
 * Shows a caller whether the publisher of a guarded method was skipped, cancelled or done. The publisher then completes
 * normally in all three cases, so that the web's {@code HandlerGuard} can tell them from the errors of the work itself.
 *
 * <p>The caller puts this object into the context of one subscription, and {@link LeaderOnlyInterceptor} records the
 * progress in it. Thread-safe.
 */
public final class ObservedCall {
    private final Method method;
    private volatile Outcome outcome = Outcome.SKIPPED;

    /** How far the work has come. If the publisher completes at {@code BEGUN}, the work was cancelled. */
    public enum Outcome {
        SKIPPED,
        BEGUN,
        DONE
    }

    public ObservedCall(Method method) {
        this.method = method;
    }

    public Outcome outcome() {
        return outcome;
    }

    /** Returns the context's observer of this method, or null. */
    static @Nullable ObservedCall of(Method called, ContextView context) {
        ObservedCall call = context.getOrDefault(ObservedCall.class, null);
        return call != null && call.method.getName().equals(called.getName()) ? call : null;
    }

    /**
     * Makes the work record its progress, if the context has an observer of this method. Nested calls are not observed.
     */
    static Flux<Object> reporting(Flux<Object> work, Method called, boolean isMultiValue, ContextView context) {
        ObservedCall call = of(called, context);
        if (call == null) {
            return work;
        }
        call.outcome = Outcome.BEGUN;
        Runnable done = () -> call.outcome = Outcome.DONE;
        return (isMultiValue ? work : work.doOnNext(value -> done.run()))
                .doOnComplete(done)
                .contextWrite(inner -> inner.delete(ObservedCall.class));
    }
}
