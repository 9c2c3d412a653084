package io.reactorraft.spring.boot.internal.web;

import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.spring.boot.internal.leader.LeaderGuards;
import io.reactorraft.spring.boot.internal.leader.LeaderOnlyMethods;
import io.reactorraft.spring.boot.internal.leader.LeaderOnlyProcessor;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.target.SimpleBeanTargetSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.ErrorResponseException;
import org.springframework.web.method.HandlerMethod;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;

/**
 * Gives the dispatchers of WebFlux and MVC a proxy of their own for each controller with {@link LeaderOnly} handlers. Through that proxy, a
 * call that the guard skips gets a response that says so. All other callers have the bean itself, and get a {@code RaftException}.
 */
public final class GuardedHandlers implements BeanPostProcessor, DisposableBean {
    private final ConfigurableListableBeanFactory beans;
    private final Disposable.Composite following = Disposables.composite();
    private final Map<String, Supplier<@Nullable String>> leaders = new ConcurrentHashMap<>();

    public GuardedHandlers(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        Routes.of(bean).forEach(this::guard);
        return bean;
    }

    private void guard(Routes.Route route) {
        HandlerMethod handler = route.handler();
        if (!(handler.getBean() instanceof String beanName)) {
            return;
        }
        Class<?> type = AutoProxyUtils.determineTargetClass(beans, beanName);
        if (type != null && annotationOf(handler.getMethod(), type) != null) {
            route.moveTo().accept(proxy(beanName, handler.getBeanType(), type));
        }
    }

    private static @Nullable LeaderOnly annotationOf(Method called, Class<?> type) {
        return LeaderOnlyMethods.annotationOf(AopUtils.getMostSpecificMethod(called, type), type);
    }

    private Object proxy(String beanName, Class<?> shown, Class<?> type) {
        SimpleBeanTargetSource target = new SimpleBeanTargetSource(); // a controller may have the scope of a request
        target.setTargetBeanName(beanName);
        target.setTargetClass(shown);
        target.setBeanFactory(beans);
        ProxyFactory factory = new ProxyFactory();
        factory.setTargetSource(target);
        factory.setProxyTargetClass(true);
        if (Proxy.isProxyClass(shown)) {
            factory.setInterfaces(ClassUtils.getAllInterfacesForClass(type));
        }
        Map<Method, MethodInterceptor> byMethod = new ConcurrentHashMap<>();
        factory.addAdvice((MethodInterceptor)
                call -> byMethod.computeIfAbsent(call.getMethod(), method -> interceptor(beanName, method, type))
                        .invoke(call));
        Stream.of(ReflectionUtils.getUniqueDeclaredMethods(type))
                .flatMap(method -> Stream.ofNullable(annotationOf(method, type)))
                .forEach(marked -> leaderOf(guards().nameOf(marked.value())));
        return factory.getProxy(beans.getBeanClassLoader());
    }

    private MethodInterceptor interceptor(String beanName, Method method, Class<?> type) {
        if (ReflectionUtils.isToStringMethod(method)) {
            return call -> beanName; // tools that describe an API find a handler's controller by this text
        }
        LeaderOnly marked = annotationOf(method, type);
        if (marked == null) {
            return GuardedHandlers::unlessItSwallowsARefusal;
        }
        String name = guards().nameOf(marked.value());
        return new HandlerGuard(AopUtils.getMostSpecificMethod(method, type), name, guards(), leaderOf(name));
    }

    /** A controller's own handler for all exceptions goes before any advice, and may answer 200. So a refusal passes it by. */
    private static @Nullable Object unlessItSwallowsARefusal(MethodInvocation call) throws Throwable {
        Object[] arguments = call.getArguments();
        for (int i = 0; i < arguments.length; i++) {
            if (arguments[i] instanceof LeadershipRequired refusal
                    && !ErrorResponseException.class.isAssignableFrom(
                            call.getMethod().getParameterTypes()[i])) {
                throw refusal;
            }
        }
        return call.proceed();
    }

    private LeaderGuards guards() {
        return beans.getBean(LeaderOnlyProcessor.class).guards();
    }

    /** A refusal cannot wait for an answer, so the holder of a named leadership is followed from the start. */
    private Supplier<@Nullable String> leaderOf(String leadership) {
        return leaders.computeIfAbsent(leadership, name -> {
            if (name.isEmpty()) {
                Supplier<RaftLeadership> group = SingletonSupplier.of(() -> beans.getBean(RaftLeadership.class));
                return () -> group.get().current().leaderId();
            }
            AtomicReference<@Nullable String> latest = new AtomicReference<>();
            LeaderGuards guards = guards();
            following.add(guards.ready()
                    .thenMany(Flux.defer(() ->
                            Objects.requireNonNull(guards.campaignOf(name)).leader()))
                    .onErrorReturn(Optional.empty())
                    .subscribe(leader -> latest.set(leader.orElse(null))));
            return latest::get;
        });
    }

    @Override
    public void destroy() {
        following.dispose();
    }
}
