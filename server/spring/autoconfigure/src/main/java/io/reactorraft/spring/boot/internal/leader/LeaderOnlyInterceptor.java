package io.reactorraft.spring.boot.internal.leader;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.leadership.HeldLeadership;
import io.reactorraft.spring.LeaderOnly;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.core.ReactiveAdapter;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Intercepts each call of a {@link LeaderOnly} method in the bean's proxy. If this instance holds the leadership and is
 * not giving it up, the method runs, and {@link HeldLeadership} counts the call so that a handover can wait for it.
 * Otherwise the call fails with {@code NotLeader}, or returns an empty result if {@linkplain SpringCalls Spring has fired it}. The method
 * of a {@link ClaimedRun} always passes, and any other call that is skipped or cancelled aborts the run that has made it.
 *
 * <p>An ordinary method is checked once, on the caller's thread, and runs to its end. A method that returns a publisher
 * is checked at each subscription, and its publisher is cancelled when the leadership is lost.
 */
final class LeaderOnlyInterceptor implements MethodInterceptor {
    private final LeaderOnlyMethods methods;
    private final LeaderGuards guards;
    private final Map<Method, Boolean> mayBeFired = new ConcurrentHashMap<>();

    /**
     * One call of a method.
     *
     * @param name the unresolved name of the leadership
     * @param isFired whether Spring itself has made the call
     */
    private record Call(String name, Method method, boolean isFired) {}

    LeaderOnlyInterceptor(LeaderOnlyMethods methods, LeaderGuards guards) {
        this.methods = methods;
        this.guards = guards;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        String name = methods.nameFor(call);
        Method method = LeaderOnlyMethods.methodOf(call);
        Class<?> result = LeaderOnlyMethods.resultOf(method);
        ReactiveAdapter adapter = LeaderOnlyMethods.adapter(result);
        if (adapter != null) {
            // The method is called at each subscription, since its publisher may be subscribed to again and again.
            Callable<Publisher<?>> work =
                    () -> adapter.toPublisher(proceed(((ProxyMethodInvocation) call).invocableClone()));
            return whileLeading(new Call(name, method, isFired(method)), false, adapter, work);
        }
        ClaimedRun run = ClaimedRun.current();
        if (run != null && run.isOf(method)) {
            return call.proceed();
        }
        HeldLeadership leadership = guards.of(name);
        Runnable end = leadership.beginCall();
        guards.called(method, end != null);
        if (end == null) {
            if (run != null) {
                run.abort(method);
            }
            return skipped(new Call(name, method, isFired(method)), result);
        }
        Object value = null;
        try {
            value = leadership.run(() -> proceed(call));
        } finally {
            if (value instanceof CompletionStage<?> later) {
                later.whenComplete((done, failure) -> end.run());
            } else {
                end.run();
            }
        }
        // A method may declare a wider type, such as Object, and still return a publisher that needs the guard.
        ReactiveAdapter hidden = value instanceof Publisher<?> ? LeaderOnlyMethods.adapter(value.getClass()) : null;
        Object publisher = value;
        return hidden == null
                ? value
                : whileLeading(
                        new Call(name, method, isFired(method)), true, hidden, () -> hidden.toPublisher(publisher));
    }

    private boolean isFired(Method method) {
        return mayBeFired.computeIfAbsent(method, SpringCalls::mayFire) && SpringCalls.hasFired(method);
    }

    /** Calls the method. Errors and checked exceptions are not wrapped, since the callers expect them as they are. */
    private static @Nullable Object proceed(MethodInvocation call) throws Exception {
        try {
            return call.proceed();
        } catch (Exception | Error failure) {
            throw failure;
        } catch (Throwable other) {
            throw new IllegalStateException(other);
        }
    }

    /** Returns the result of a skipped call, or throws. */
    private @Nullable Object skipped(Call call, Class<?> result) {
        if (result != Object.class && result.isAssignableFrom(CompletableFuture.class)) {
            return call.isFired
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(notRun(call));
        }
        if (!call.isFired) {
            throw notRun(call);
        }
        return result == Optional.class ? Optional.empty() : null;
    }

    private RaftException notRun(Call call) {
        return new RaftException.NotLeader(
                describe(call.method) + " was not run, because this instance lacks " + leadershipOf(call)
                        + ", or is giving it up",
                null);
    }

    private RaftException cutShort(Call call) {
        return new RaftException.OutcomeUnknown(
                describe(call.method) + " was cancelled and may have run in part, because this instance"
                        + " has lost or given up " + leadershipOf(call));
    }

    private static String describe(Method method) {
        return "the @LeaderOnly method " + method.getDeclaringClass().getSimpleName() + "." + method.getName();
    }

    private String leadershipOf(Call call) {
        String name = guards.nameOf(call.name);
        return name.isEmpty() ? "the leadership of its group" : "the leadership '" + name + "'";
    }

    /**
     * Returns a publisher that runs the work only while this instance leads. The guard is looked up at each
     * subscription, because Spring calls a scheduled method that returns a publisher while it is still creating the
     * bean.
     *
     * @param wasCalled whether the method has already been called, and that call was reported
     */
    private Object whileLeading(Call made, boolean wasCalled, ReactiveAdapter adapter, Callable<Publisher<?>> work) {
        Method method = made.method;
        ClaimedRun ofCaller = ClaimedRun.current();
        Flux<Object> guarded = Flux.deferContextual(context -> {
            ClaimedRun inContext = context.getOrDefault(ClaimedRun.class, null);
            if (!wasCalled && inContext != null && inContext.isOf(method)) {
                return publisher(() -> inContext.call(work::call));
            }
            // A blocking job subscribes without a context, and possibly on another thread.
            ClaimedRun onThread = ClaimedRun.current();
            ClaimedRun run = inContext != null ? inContext : onThread != null ? onThread : ofCaller;
            AtomicBoolean isDone = new AtomicBoolean();
            HeldLeadership leadership = guards.of(made.name);
            CallListener listener = wasCalled ? (same, runs) -> {} : guards::called;
            Flux<Object> call = leadership.beginPublisher(context, adapter.isMultiValue(), () -> {
                listener.called(method, true);
                Flux<Object> called = Flux.from(publisher(() -> leadership.run(work::call)))
                        .doOnNext(value -> isDone.set(!adapter.isMultiValue()))
                        .doOnComplete(() -> isDone.set(true));
                return ObservedCall.reporting(called, method, adapter.isMultiValue(), context);
            });
            if (call == null) {
                listener.called(method, false);
            }
            Mono<Object> end = Mono.defer(() -> {
                if (isDone.get()) {
                    return Mono.empty();
                }
                if (run != null) {
                    run.abort(method);
                }
                // The guard of a web handler makes its own response of what it has observed.
                return made.isFired || ObservedCall.of(method, context) != null
                        ? Mono.empty()
                        : Mono.error(call == null && !wasCalled ? notRun(made) : cutShort(made));
            });
            return call == null ? end : call.concatWith(end);
        });
        return adapter.fromPublisher(adapter.isMultiValue() ? guarded : guarded.singleOrEmpty());
    }

    @SuppressWarnings("unchecked") // whatever it emits is an object
    private static Publisher<Object> publisher(Callable<@Nullable Object> method) {
        try {
            return method.call() instanceof Publisher<?> publisher ? (Publisher<Object>) publisher : Mono.empty();
        } catch (Throwable failure) {
            return Mono.error(failure);
        }
    }
}
