package io.reactorraft.spring.boot;

import io.reactorraft.coordination.Coordination;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;

/** Has {@link CoordinationCalls} watch each bean that the library has made, whether the starter or the application defines it. */
final class CoordinationProcessor implements BeanPostProcessor {
    private final ObjectProvider<CoordinationCalls> calls;

    CoordinationProcessor(ObjectProvider<CoordinationCalls> calls) {
        this.calls = calls;
    }

    /** A mock, or a class of the application, may be injected by its own type, and stays as it is. */
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        boolean isOfTheLibrary = bean instanceof Coordination
                && bean.getClass().getPackageName().equals(Coordination.class.getPackageName())
                && !bean.getClass().getName().contains("$");
        return isOfTheLibrary ? calls.getObject().watch(bean) : bean;
    }
}
