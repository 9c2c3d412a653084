package io.reactorraft.spring.boot.internal.leader;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;

/**
 * Keeps {@code @LeaderOnly} effective on beans in a circular reference. Other beans get the proxy of such a bean early,
 * before the bean is initialized.
 *
 * <p>Spring accepts an early proxy only if the chain of post-processors ends with the bare bean. But the processors of
 * {@code @Scheduled} and of message listeners keep the object that they are given, and would call a bare bean on every
 * instance. So {@link LeaderOnlyProcessor} hands them the proxy, and this processor runs last and returns the bare bean
 * to Spring. Thread-safe.
 */
final class EarlyProxies implements BeanPostProcessor {
    private final ConfigurableBeanFactory beans;
    private final Map<String, Object> proxies = new ConcurrentHashMap<>();

    EarlyProxies(ConfigurableBeanFactory beans) {
        this.beans = beans;
    }

    void add(String name, Object proxy) {
        proxies.put(name, proxy);
        // Adding this processor again moves it to the end. No order value would put it behind Spring's own processors.
        beans.addBeanPostProcessor(this);
    }

    /** Returns the early proxy that other beans have of this bare bean, or null if there is none. */
    @Nullable
    @SuppressWarnings("ReferenceEquality") // the same object is meant
    Object of(Object bean, String name) {
        Object proxy = proxies.get(name);
        return proxy != null && bare(proxy) == bean ? proxy : null;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the same object is meant
    public Object postProcessAfterInitialization(Object bean, String name) {
        return proxies.remove(name) == bean ? bare(bean) : bean;
    }

    private static Object bare(Object bean) {
        Object target = AopProxyUtils.getSingletonTarget(bean);
        return target == null ? bean : bare(target);
    }
}
