package io.reactorraft.spring.boot.internal.leader;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;

/**
 * The proxies of beans in a circular reference, which other beans get before the bean is ready.
 *
 * <p>Spring accepts such a proxy only if the post-processors end with the bare bean. But the processors of {@code @Scheduled} and of
 * message listeners keep the object that they are given, and would call a bare bean on every instance. So {@link LeaderOnlyProcessor} hands
 * them the proxy, and this processor runs last and returns the bare bean.
 */
final class EarlyProxies implements BeanPostProcessor {
    private final ConfigurableBeanFactory beans;
    private final Map<String, Object> proxies = new ConcurrentHashMap<>();

    EarlyProxies(ConfigurableBeanFactory beans) {
        this.beans = beans;
    }

    void add(String name, Object proxy) {
        proxies.put(name, proxy);
        beans.addBeanPostProcessor(this); // moves it to the end; no order of a bean comes after Spring's own processors
    }

    /** The proxy that other beans have of this bare bean; null: there is none. */
    @Nullable
    Object of(Object bean, String name) {
        Object proxy = proxies.get(name);
        return proxy != null && bare(proxy) == bean ? proxy : null;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        return proxies.remove(name) == bean ? bare(bean) : bean;
    }

    private static Object bare(Object bean) {
        Object target = AopProxyUtils.getSingletonTarget(bean);
        return target == null ? bean : bare(target);
    }
}
