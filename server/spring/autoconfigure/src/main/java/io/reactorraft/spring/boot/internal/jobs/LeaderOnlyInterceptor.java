package io.reactorraft.spring.boot.internal.jobs;

import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.internal.jobs.LeaderGuards.Guard;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.core.ReactiveAdapter;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/** Calls a {@link LeaderOnly} method where this instance leads, and does nothing elsewhere. */
final class LeaderOnlyInterceptor implements MethodInterceptor {
    private final LeaderOnlyMethods methods;
    private final LeaderGuards guards;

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
            return whileLeading(name, adapter, work, runs -> guards.listener().called(method, runs));
        }
        Guard guard = guards.of(name);
        LeaderCalls calls = guard.calls();
        boolean runs = guard.leadership().isHeld() && calls.begin(Context.empty());
        guards.listener().called(method, runs);
        if (!runs) {
            return nothing(result);
        }
        Object value = null;
        try {
            value = calls.run(() -> proceed(call));
        } finally {
            if (value instanceof CompletionStage<?> later) {
                later.whenComplete((done, failure) -> calls.end());
            } else {
                calls.end();
            }
        }
        // The method may say Object, for instance, and return a publisher.
        ReactiveAdapter hidden = value instanceof Publisher<?> ? LeaderOnlyMethods.adapter(value.getClass()) : null;
        Object publisher = value;
        return hidden == null ? value : whileLeading(name, hidden, () -> hidden.toPublisher(publisher), again -> {});
    }

    /** As the callers of the method expect it: an Error or a checked exception of its own stays what it is. */
    private static @Nullable Object proceed(MethodInvocation call) throws Exception {
        try {
            return call.proceed();
        } catch (Exception | Error failure) {
            throw failure;
        } catch (Throwable other) {
            throw new IllegalStateException(other);
        }
    }

    private static @Nullable Object nothing(Class<?> result) {
        if (result == Optional.class) {
            return Optional.empty();
        }
        return result != Object.class && result.isAssignableFrom(CompletableFuture.class)
                ? CompletableFuture.completedFuture(null)
                : null;
    }

    /** The guard is asked for at each subscription: Spring calls scheduled methods with publishers when it makes their beans. */
    private Object whileLeading(
            String name, ReactiveAdapter adapter, Callable<Publisher<?>> work, Consumer<Boolean> counted) {
        Flux<Object> guarded = Flux.deferContextual(
                context -> whileLeading(guards.of(name), work, context, adapter.isMultiValue(), counted));
        return adapter.fromPublisher(adapter.isMultiValue() ? guarded : guarded.singleOrEmpty());
    }

    private static Flux<Object> whileLeading(
            Guard guard,
            Callable<Publisher<?>> work,
            ContextView context,
            boolean mayBeEndless,
            Consumer<Boolean> counted) {
        LeaderCalls calls = guard.calls();
        UnaryOperator<Flux<Object>> untilLoss = guard.leadership().untilLoss();
        boolean isPart = calls.isInside(context);
        if (untilLoss == null || !calls.begin(context)) {
            counted.accept(false);
            return Flux.empty();
        }
        counted.accept(true);
        Flux<Object> guarded = untilLoss.apply(Flux.from(publisher(calls, work)));
        Mono<Void> shutdown = mayBeEndless && !isPart ? calls.refusing() : calls.overdue();
        return guarded.takeUntilOther(OwnThreads.after(shutdown))
                .doFinally(signal -> calls.end())
                .contextWrite(inner -> inner.put(LeaderCalls.class, true));
    }

    @SuppressWarnings("unchecked") // whatever it emits is an object
    private static Publisher<Object> publisher(LeaderCalls calls, Callable<Publisher<?>> work) {
        try {
            Object made = calls.run(work::call);
            return made instanceof Publisher<?> publisher ? (Publisher<Object>) publisher : Mono.empty();
        } catch (Throwable failure) {
            return Mono.error(failure);
        }
    }
}
