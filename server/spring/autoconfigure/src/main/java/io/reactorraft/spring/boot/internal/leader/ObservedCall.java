package io.reactorraft.spring.boot.internal.leader;

import java.lang.reflect.Method;
import reactor.core.publisher.Flux;
import reactor.util.context.ContextView;

/**
 * One subscription to the publisher of a guarded method, for a caller that must know what came of it. The publisher completes alike if the
 * work was skipped, cancelled or done. The caller puts this object into the subscription's context. Thread-safe.
 */
public final class ObservedCall {
    private final Method method;
    private volatile Outcome outcome = Outcome.SKIPPED;

    /** How far the work has come. */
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

    /** The work, which reports to the observer of this method if the context has one. Calls that the work makes are not observed. */
    static Flux<Object> reporting(Flux<Object> work, Method called, boolean isMultiValue, ContextView context) {
        ObservedCall call = context.getOrDefault(ObservedCall.class, null);
        if (call == null || !call.method.getName().equals(called.getName())) {
            return work;
        }
        call.outcome = Outcome.BEGUN;
        Runnable done = () -> call.outcome = Outcome.DONE;
        return (isMultiValue ? work : work.doOnNext(value -> done.run()))
                .doOnComplete(done)
                .contextWrite(inner -> inner.delete(ObservedCall.class));
    }
}
