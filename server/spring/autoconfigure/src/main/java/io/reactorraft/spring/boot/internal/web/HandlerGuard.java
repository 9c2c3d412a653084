package io.reactorraft.spring.boot.internal.web;

import io.reactorraft.spring.boot.internal.leader.LeaderGuards;
import io.reactorraft.spring.boot.internal.leader.LeaderOnlyMethods;
import io.reactorraft.spring.boot.internal.leader.ObservedCall;
import java.lang.reflect.Method;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.core.ReactiveAdapter;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Intercepts a dispatcher's calls of one guarded handler method. It fails the call if the guard behind it skips or
 * cancels the work. Thread-safe.
 */
final class HandlerGuard implements MethodInterceptor {
    private final Method method;
    private final String name;
    private final LeaderGuards guards;
    private final Supplier<@Nullable String> leader;

    /** @param name of the leadership; empty: that of the group */
    HandlerGuard(Method method, String name, LeaderGuards guards, Supplier<@Nullable String> leader) {
        this.method = method;
        this.name = name;
        this.guards = guards;
        this.leader = leader;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        // Asked first, since the guard of an @Async method decides on another thread, after the answer.
        if (!guards.holds(name) || !guards.of(name).takesCalls()) {
            guards.called(method, false);
            throw LeadershipRequired.notRun(name, leader.get());
        }
        AtomicReference<@Nullable Object> result = new AtomicReference<>();
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        boolean isSkipped = guards.skips(method, () -> {
            try {
                result.set(call.proceed());
            } catch (Throwable thrown) {
                failure.set(thrown);
            }
        });
        if (isSkipped) {
            throw LeadershipRequired.notRun(name, leader.get());
        }
        Throwable thrown = failure.get();
        if (thrown != null) {
            throw thrown;
        }
        return observed(result.get());
    }

    private @Nullable Object observed(@Nullable Object result) {
        ReactiveAdapter declared = LeaderOnlyMethods.adapter(LeaderOnlyMethods.resultOf(method));
        ReactiveAdapter adapter = declared == null && result instanceof Publisher<?>
                ? LeaderOnlyMethods.adapter(result.getClass())
                : declared;
        if (adapter == null) {
            return result;
        }
        Flux<Object> answer = Flux.defer(() -> {
            ObservedCall call = new ObservedCall(method);
            return Flux.from(adapter.toPublisher(result))
                    .contextWrite(context -> context.put(ObservedCall.class, call))
                    .concatWith(Mono.defer(() -> endOf(call)));
        });
        return adapter.fromPublisher(adapter.isMultiValue() ? answer : answer.singleOrEmpty());
    }

    private Mono<Object> endOf(ObservedCall call) {
        return switch (call.outcome()) {
            case SKIPPED -> Mono.error(LeadershipRequired.notRun(name, leader.get()));
            case BEGUN -> Mono.error(LeadershipRequired.brokenOff(name, leader.get()));
            case DONE -> Mono.empty();
        };
    }
}
