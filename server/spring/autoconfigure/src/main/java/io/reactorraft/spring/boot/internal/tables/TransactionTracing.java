package io.reactorraft.spring.boot.internal.tables;

import io.reactorraft.micrometer.ObservationTracing;
import io.reactorraft.spi.Tracing;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Mono;

/** Observes transactions if the application observes its proposals. The library for that is optional. Thread-safe. */
final class TransactionTracing {
    private static final String OBSERVATIONS = "io.reactorraft.micrometer.ObservationTracing";

    private final @Nullable ObservationTracing tracing;

    private TransactionTracing(@Nullable ObservationTracing tracing) {
        this.tracing = tracing;
    }

    static TransactionTracing of(BeanFactory beans) {
        return ClassUtils.isPresent(OBSERVATIONS, TransactionTracing.class.getClassLoader())
                        && beans.getBeanProvider(Tracing.class).getIfUnique() instanceof ObservationTracing found
                ? new TransactionTracing(found)
                : new TransactionTracing(null);
    }

    <T> Mono<T> observe(Mono<T> transaction) {
        return tracing == null ? transaction : tracing.transaction(transaction);
    }
}
