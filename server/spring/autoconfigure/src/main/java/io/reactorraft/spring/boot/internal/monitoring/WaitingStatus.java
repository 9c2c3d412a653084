package io.reactorraft.spring.boot.internal.monitoring;

import java.lang.reflect.InvocationHandler;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.ProxyFactory;

/**
 * Gives the status {@code WAITING} its meaning. For a health group that names {@code raft}, and for the indicator's own path, it is {@code
 * OUT_OF_SERVICE}. Every other sum leaves it out.
 *
 * <p>Spring Boot 3 and 4 have the same interfaces in different packages, and some releases add further ones. Hence the proxies.
 *
 * @param waiting a {@code Status} of the application's Spring Boot, as is {@code outOfService}
 * @param isMember whether a group has the contributor of a name
 */
public record WaitingStatus<G>(
        Object waiting, Object outOfService, Class<G> groupType, BiPredicate<G, String> isMember) {
    /** Takes the application's {@code HealthEndpointGroups}, and their primary group. */
    public <T> T addTo(T groups, G primary) {
        G samePrimary = group(primary); // Spring Boot knows the primary group by its identity
        return around(groups, call -> {
            if (call.getMethod().getName().equals("getPrimary")) {
                return samePrimary;
            }
            if (call.getMethod().isDefault()) { // it finds the groups by the other methods
                return InvocationHandler.invokeDefault(
                        ((ProxyMethodInvocation) call).getProxy(), call.getMethod(), call.getArguments());
            }
            Object result = call.proceed();
            return result != null && groupType.isInstance(result) ? group(groupType.cast(result)) : result;
        });
    }

    private G group(G group) {
        boolean namesRaft = isMember.test(group, "raft") && !isMember.test(group, "any other name");
        return around(group, call -> switch (call.getMethod().getName()) {
            case "getStatusAggregator" -> translating(Objects.requireNonNull(call.proceed()), namesRaft);
            case "getHttpCodeStatusMapper" -> translating(Objects.requireNonNull(call.proceed()), true);
            default -> call.proceed();
        });
    }

    /** {@code judge} is called with a status, or with a set of them. */
    private Object translating(Object judge, boolean counts) {
        return around(judge, call -> {
            Object[] arguments = call.getArguments();
            Arrays.setAll(arguments, i -> translated(arguments[i], counts));
            return call.proceed();
        });
    }

    private Object translated(Object argument, boolean counts) {
        if (argument instanceof Set<?> statuses) {
            return statuses.stream()
                    .filter(status -> counts || !waiting.equals(status))
                    .map(status -> translated(status, counts))
                    .collect(Collectors.toSet());
        }
        return waiting.equals(argument) ? outOfService : argument;
    }

    @SuppressWarnings("unchecked") // T is one of the interfaces
    private static <T> T around(T target, MethodInterceptor calls) {
        ProxyFactory proxy = new ProxyFactory(target);
        proxy.addAdvice(calls);
        return (T) proxy.getProxy(target.getClass().getClassLoader());
    }
}
