package io.reactorraft.spring.boot.internal.monitoring;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.reactorraft.spring.boot.internal.leader.CallListener;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Counts the calls of {@code @LeaderOnly} methods that ran and that were skipped. Spring's own meter takes both for a success. */
public final class CallMeters implements CallListener {
    private final MeterRegistry registry;
    private final Map<Method, Counters> byMethod = new ConcurrentHashMap<>();

    private record Counters(Counter ran, Counter skipped) {}

    public CallMeters(MeterRegistry registry) {
        this.registry = registry;
    }

    @Override
    public void called(Method method, boolean runs) {
        Counters counters = byMethod.computeIfAbsent(
                method, first -> new Counters(counter(first, "ran"), counter(first, "skipped")));
        (runs ? counters.ran : counters.skipped).increment();
    }

    private Counter counter(Method method, String result) {
        return Counter.builder("raft.leader.only.calls")
                .description("Calls of @LeaderOnly methods that the group does not record, which ran or were skipped")
                .tags("method", method.getDeclaringClass().getName() + "." + method.getName(), "result", result)
                .register(registry);
    }
}
