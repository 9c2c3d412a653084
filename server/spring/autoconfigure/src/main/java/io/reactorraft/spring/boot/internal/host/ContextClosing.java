package io.reactorraft.spring.boot.internal.host;

import java.util.function.BooleanSupplier;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.PriorityOrdered;

/** Whether a context has begun to close. Spring 6.1 does not tell, so this hears of it before the application's listeners do. */
public final class ContextClosing implements BooleanSupplier, ApplicationListener<ContextClosedEvent>, PriorityOrdered {
    private final ConfigurableApplicationContext context;
    private volatile boolean hasBegun;

    private ContextClosing(ConfigurableApplicationContext context) {
        this.context = context;
    }

    public static BooleanSupplier of(ConfigurableApplicationContext context) {
        ContextClosing closing = new ContextClosing(context);
        context.addApplicationListener(closing);
        return closing;
    }

    @Override
    public boolean getAsBoolean() {
        return hasBegun || !context.isActive();
    }

    /** The event also comes from child contexts. */
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext().equals(context)) {
            hasBegun = true;
        }
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
