package io.reactorraft.spring.boot.internal.leader;

import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.context.ApplicationListener;
import org.springframework.context.Lifecycle;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Recognizes the calls that Spring fires by itself, such as those of its timers and of its events. Nobody relies on the result of such a
 * call, so it may be skipped in silence. Any other caller would take a skipped call for a success.
 */
final class SpringCalls {
    private static final List<String> ANNOTATIONS = List.of(
            Scheduled.class.getName(),
            EventListener.class.getName(),
            "org.springframework.integration.annotation.InboundChannelAdapter");

    private static final List<Class<?>> CALLBACKS = List.of(
            ApplicationRunner.class,
            CommandLineRunner.class,
            ApplicationListener.class,
            SmartInitializingSingleton.class,
            Lifecycle.class);

    private SpringCalls() {}

    /** Returns whether Spring fires this method. The application may call it as well. */
    static boolean mayFire(Method method) {
        MergedAnnotations annotations = MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY);
        return ANNOTATIONS.stream().anyMatch(annotations::isPresent)
                || CALLBACKS.stream()
                        .filter(type -> type.isAssignableFrom(method.getDeclaringClass()))
                        .flatMap(type -> Stream.of(type.getMethods()))
                        .anyMatch(callback -> callback.getName().equals(method.getName())
                                && callback.getParameterCount() == method.getParameterCount());
    }

    /**
     * Returns whether Spring has called the proxy on this thread. The proxy of an {@code @Async} method was called on another thread, and
     * that caller does not wait for the result.
     */
    static boolean isCallerOf(Object proxy) {
        String type = proxy.getClass().getName();
        return StackWalker.getInstance(StackWalker.Option.DROP_METHOD_INFO)
                .walk(frames -> frames.map(StackWalker.StackFrame::getClassName)
                        .dropWhile(caller -> !caller.equals(type))
                        // Spring calls a suspending function through Kotlin's reflection.
                        .filter(caller -> !caller.equals(type) && !caller.startsWith("kotlin."))
                        .findFirst()
                        .map(caller -> caller.startsWith("org.springframework."))
                        .orElse(true));
    }
}
