package io.reactorraft.spring.boot.internal.host;

import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.AbstractApplicationEventMulticaster;
import org.springframework.context.event.ApplicationEventMulticaster;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Publishes an event, and returns once all listeners have. A multicaster with an executor would return at once and in any order, so a role
 * could be given back before its endpoints have stopped. The application's own events keep that executor.
 *
 * <p>Spring offers the listeners and the executor to subclasses alone, hence the reflection. Thread-safe.
 */
public final class OrderedEvents implements ApplicationEventPublisher {
    private static final Logger LOG = LoggerFactory.getLogger(OrderedEvents.class);
    private static final String MULTICASTER = AbstractApplicationContext.APPLICATION_EVENT_MULTICASTER_BEAN_NAME;
    private static final Method EXECUTOR = method("getTaskExecutor");
    private static final Method LISTENERS =
            method("getApplicationListeners", ApplicationEvent.class, ResolvableType.class);
    private static final Method INVOKE = method("invokeListener", ApplicationListener.class, ApplicationEvent.class);

    private final ApplicationContext context;
    private final Supplier<List<ApplicationEventMulticaster>> multicasters;

    public OrderedEvents(ApplicationContext context) {
        this.context = context;
        this.multicasters = SingletonSupplier.of(this::findMulticasters);
    }

    private static Method method(String name, Class<?>... parameters) {
        Method method = Objects.requireNonNull(
                ReflectionUtils.findMethod(SimpleApplicationEventMulticaster.class, name, parameters), name);
        ReflectionUtils.makeAccessible(method);
        return method;
    }

    @Override
    public void publishEvent(Object published) {
        if (multicasters.get().stream().noneMatch(OrderedEvents::hasExecutor)) {
            context.publishEvent(published);
            return;
        }
        ApplicationEvent event =
                published instanceof ApplicationEvent own ? own : new PayloadApplicationEvent<>(context, published);
        for (ApplicationEventMulticaster each : multicasters.get()) {
            if (hasExecutor(each)) {
                listeners(each, event).forEach(listener -> call(each, listener, event));
            } else {
                each.multicastEvent(event);
            }
        }
    }

    /** As on the executor, a listener that fails keeps the event from no other listener. The next one may have to stop endpoints. */
    private static void call(ApplicationEventMulticaster multicaster, Object listener, ApplicationEvent event) {
        try {
            ReflectionUtils.invokeMethod(INVOKE, multicaster, listener, event);
        } catch (Throwable failed) {
            LOG.error("A listener failed on {}", event, failed);
        }
    }

    /** The listeners that would hear the event, as far as the multicasters tell. */
    public List<?> listenersOf(ApplicationEvent event) {
        return multicasters.get().stream()
                .filter(AbstractApplicationEventMulticaster.class::isInstance)
                .flatMap(each -> listeners(each, event).stream())
                .toList();
    }

    /** The listeners of a parent context hear an event, too. Asked once, since a context that closes gives no more beans. */
    private List<ApplicationEventMulticaster> findMulticasters() {
        return Stream.iterate(context, Objects::nonNull, ApplicationContext::getParent)
                .filter(each -> !(each instanceof ConfigurableApplicationContext known) || known.isActive())
                .filter(each -> each.containsLocalBean(MULTICASTER))
                .map(each -> each.getBean(MULTICASTER, ApplicationEventMulticaster.class))
                .toList();
    }

    private static boolean hasExecutor(ApplicationEventMulticaster multicaster) {
        return multicaster instanceof SimpleApplicationEventMulticaster
                && ReflectionUtils.invokeMethod(EXECUTOR, multicaster) != null;
    }

    private static Collection<?> listeners(ApplicationEventMulticaster multicaster, ApplicationEvent event) {
        return (Collection<?>) Objects.requireNonNull(
                ReflectionUtils.invokeMethod(LISTENERS, multicaster, event, ResolvableType.forInstance(event)));
    }
}
