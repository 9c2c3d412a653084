package io.reactorraft.spring.boot.internal.locks;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.internal.backend.OnBackend;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;

/** Has {@link CoordinationCalls} watch each bean that the library has made, whether the starter or the application defines it. */
public final class CoordinationProcessor implements BeanPostProcessor {
    private final ObjectProvider<CoordinationCalls> calls;

    public CoordinationProcessor(ObjectProvider<CoordinationCalls> calls) {
        this.calls = calls;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        return bean instanceof OnBackend && bean instanceof Coordination ours
                ? new WatchedCoordination(ours, calls.getObject())
                : bean;
    }
}
