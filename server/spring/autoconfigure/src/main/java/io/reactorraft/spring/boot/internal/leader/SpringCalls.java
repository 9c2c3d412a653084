package io.reactorraft.spring.boot.internal.leader;

import java.lang.reflect.Method;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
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
import org.springframework.util.ClassUtils;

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

    /** The classes that make these calls. Spring's executors and decorators may call a method reference of the application. */
    private static final Pattern FIRES =
            Pattern.compile("org\\.springframework\\.(scheduling\\.(support|annotation)|context|integration"
                    + "|beans\\.factory|boot\\.SpringApplication|core\\.CoroutinesUtils)");

    /** The classes that call a method for somebody else. */
    private static final Pattern REFLECTS = Pattern.compile("kotlin\\.|org\\.springframework\\.util\\.ReflectionUtils");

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
     * Returns whether Spring has made the call that this thread is executing. The caller of an {@code @Async} method is on another thread,
     * and can rely on the call only if the method has a result.
     */
    static boolean hasFired(Method method) {
        return StackWalker.getInstance(StackWalker.Option.DROP_METHOD_INFO)
                .walk(frames -> callerOfProxy(
                        frames.map(StackWalker.StackFrame::getClassName).iterator()))
                .map(caller -> FIRES.matcher(caller).lookingAt())
                .orElse(method.getReturnType() == void.class);
    }

    /** A proxy may be called by the advice of another one, such as that of {@code @Lazy} or of a scope. The outermost one counts. */
    private static Optional<String> callerOfProxy(Iterator<String> classes) {
        boolean isInAdvice = true;
        while (classes.hasNext()) {
            String each = classes.next();
            if (each.contains(ClassUtils.CGLIB_CLASS_SEPARATOR + "SpringCGLIB") || each.contains(".$Proxy")) {
                isInAdvice = false;
            } else if (each.startsWith("org.springframework.aop.")) {
                isInAdvice = true;
            } else if (!isInAdvice && !REFLECTS.matcher(each).lookingAt()) {
                return Optional.of(each);
            }
        }
        return Optional.empty();
    }
}
