package io.reactorraft.spring.boot.internal.web;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.web.method.HandlerMethod;

/** The routes of a handler mapping. WebFlux and MVC have the same three methods in two classes, and an application may lack either. */
final class Routes {
    private static final List<Class<?>> MAPPINGS = Stream.of(
                    "org.springframework.web.reactive.result.method.AbstractHandlerMethodMapping",
                    "org.springframework.web.servlet.handler.AbstractHandlerMethodMapping")
            .filter(name -> ClassUtils.isPresent(name, Routes.class.getClassLoader()))
            .<Class<?>>map(name -> ClassUtils.resolveClassName(name, Routes.class.getClassLoader()))
            .toList();

    private Routes() {}

    /** @param moveTo has the route call the same method on another object */
    record Route(HandlerMethod handler, Consumer<Object> moveTo) {}

    /** Empty if the bean is no such mapping. */
    static List<Route> of(Object bean) {
        return MAPPINGS.stream()
                .filter(type -> type.isInstance(bean))
                .flatMap(type -> routes(type, bean).stream())
                .toList();
    }

    private static List<Route> routes(Class<?> type, Object mapping) {
        Method list = ClassUtils.getMethod(type, "getHandlerMethods");
        Method remove = ClassUtils.getMethod(type, "unregisterMapping", Object.class);
        Method add = ClassUtils.getMethod(type, "registerMapping", Object.class, Object.class, Method.class);
        List<Route> routes = new ArrayList<>();
        ((Map<?, ?>) Objects.requireNonNull(ReflectionUtils.invokeMethod(list, mapping)))
                .forEach((condition, value) -> {
                    HandlerMethod handler = (HandlerMethod) value;
                    routes.add(new Route(handler, other -> {
                        ReflectionUtils.invokeMethod(remove, mapping, condition);
                        ReflectionUtils.invokeMethod(add, mapping, condition, other, handler.getMethod());
                    }));
                });
        return routes;
    }
}
