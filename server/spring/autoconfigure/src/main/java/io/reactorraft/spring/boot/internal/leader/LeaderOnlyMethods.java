package io.reactorraft.spring.boot.internal.leader;

import io.reactorraft.spring.LeaderOnly;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodClassKey;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.MethodParameter;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds the methods that {@link LeaderOnly} marks. One that a proxy cannot guard would run on every instance, or never, and nobody would
 * notice: it is refused.
 */
public final class LeaderOnlyMethods extends StaticMethodMatcherPointcut {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderOnlyMethods.class);
    private static final String COROUTINES_BRIDGE = "kotlinx.coroutines.reactor.MonoKt";
    private static final String FLOW = "kotlinx.coroutines.flow.Flow";

    /** Such a method answers for a failure, on whichever instance. */
    private static final String EXCEPTION_HANDLER = "org.springframework.web.bind.annotation.ExceptionHandler";

    /** The listeners of Kafka, RabbitMQ and JMS have the first of these, too. */
    private static final List<String> HANDLER_ANNOTATIONS = List.of(
            "org.springframework.messaging.handler.annotation.MessageMapping",
            "org.springframework.graphql.data.method.annotation.SchemaMapping",
            "org.springframework.boot.actuate.endpoint.annotation.WriteOperation",
            "org.springframework.boot.actuate.endpoint.annotation.DeleteOperation");

    private static final Pattern ROUTE_REQUEST = Pattern.compile("org\\.springframework\\.web\\..*\\.ServerRequest");

    private final Map<Class<?>, Boolean> known = new ConcurrentHashMap<>();
    private final Map<MethodClassKey, String> names = new ConcurrentHashMap<>();

    @Override
    public boolean matches(Method method, Class<?> type) {
        return isMarked(AopUtils.getMostSpecificMethod(method, type), type);
    }

    /** Whether the class has such methods. Most have none, and are not looked at more closely. */
    boolean areIn(Class<?> type) {
        return !type.getName().startsWith("org.springframework.")
                && known.computeIfAbsent(type, LeaderOnlyMethods::search);
    }

    public static Set<Method> markedIn(Class<?> type) {
        return AnnotationUtils.isCandidateClass(type, LeaderOnly.class)
                ? new HashSet<>(MethodIntrospector.selectMethods(
                        type, (ReflectionUtils.MethodFilter) method -> isMarked(method, type)))
                : Set.of();
    }

    /** The marked methods of the class. */
    List<MarkedMethod> in(Class<?> type) {
        return !areIn(type)
                ? List.of()
                : markedIn(type).stream()
                        .map(method ->
                                new MarkedMethod(method, type, Objects.requireNonNull(annotationOf(method, type))))
                        .toList();
    }

    /** The name that the method gives, or else its class. Empty: the leadership of the group. */
    private static String nameFor(Method method, Class<?> type) {
        LeaderOnly marked = annotationOf(method, type);
        return marked == null ? "" : marked.value();
    }

    /** The annotation of the method, or else that of its class. */
    public static @Nullable LeaderOnly annotationOf(Method method, Class<?> type) {
        LeaderOnly own = AnnotatedElementUtils.findMergedAnnotation(method, LeaderOnly.class);
        return own != null || !isMarked(method, type)
                ? own
                : AnnotatedElementUtils.findMergedAnnotation(type, LeaderOnly.class);
    }

    /** The name of the leadership that the called method needs. */
    String nameFor(MethodInvocation call) {
        Object target = call.getThis();
        Class<?> type = target == null ? call.getMethod().getDeclaringClass() : target.getClass();
        return names.computeIfAbsent(
                new MethodClassKey(call.getMethod(), type),
                key -> nameFor(AopUtils.getMostSpecificMethod(call.getMethod(), type), type));
    }

    private static boolean search(Class<?> type) {
        Set<Method> methods = markedIn(type);
        if (methods.isEmpty()) {
            return false;
        }
        methods.forEach(method -> check(method, type));
        // A class that is marked as a whole may call itself: whoever calls it from outside was judged.
        methods.removeIf(method -> !AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class));
        for (String caller : SelfCalls.in(ClassUtils.getUserClass(type), methods)) { // it may do so on purpose
            LOG.warn(
                    "{}.{} calls a @LeaderOnly method of the same object, past its proxy: that call also runs where this"
                            + " instance does not lead",
                    type.getName(),
                    caller);
        }
        return true;
    }

    /** On a class, the annotation holds for all that others can call. */
    private static boolean isMarked(Method method, Class<?> type) {
        int modifiers = method.getModifiers();
        return AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class)
                || (!Modifier.isPrivate(modifiers)
                        && !Modifier.isStatic(modifiers)
                        && !method.isSynthetic()
                        && !ReflectionUtils.isObjectMethod(method)
                        && !isCalledByTheContainer(method, type)
                        && !isHelper(method)
                        && !MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY)
                                .isPresent(EXCEPTION_HANDLER)
                        && AnnotatedElementUtils.hasAnnotation(type, LeaderOnly.class));
    }

    /** Whether a marked class has the method for itself, like {@code boolean isDue()}. No proxy could guard it. */
    private static boolean isHelper(Method method) {
        int modifiers = method.getModifiers();
        boolean isOpen = !Modifier.isFinal(modifiers) && !isPrimitive(method.getReturnType());
        return !Modifier.isPublic(modifiers)
                && !isOpen
                && !AnnotatedElementUtils.hasAnnotation(method, Scheduled.class)
                && !AnnotatedElementUtils.hasAnnotation(method, EventListener.class);
    }

    private static boolean isPrimitive(Class<?> result) {
        return result.isPrimitive() && result != void.class;
    }

    private static void check(Method method, Class<?> type) {
        int modifiers = method.getModifiers();
        if (Modifier.isPrivate(modifiers) || Modifier.isStatic(modifiers) || Modifier.isFinal(modifiers)) {
            throw new IllegalStateException("@LeaderOnly has no effect on the private, static or final method " + method
                    + ": make it an ordinary one");
        }
        if (AnnotatedElementUtils.hasAnnotation(method, Bean.class)) {
            throw new IllegalStateException("@LeaderOnly on the @Bean method " + method
                    + " would leave other instances without the bean: put it on the methods of the bean's class");
        }
        if (isCalledByTheContainer(method, type)) {
            throw new IllegalStateException(
                    "@LeaderOnly has no effect on " + method
                            + ", which the container calls when it makes or ends the bean: listen to LeadershipGranted instead");
        }
        checkResult(method);
        if (isAnsweredFor(method)) {
            LOG.warn(
                    "On an instance that does not lead, the @LeaderOnly method {} does nothing, and its caller takes that for success: a"
                            + " request gets an empty answer, and a message is acknowledged. Use RaftNode.leaderOnly, which fails there, or"
                            + " start the listener on LeadershipGranted",
                    method);
        }
    }

    /** Whether a framework other than the dispatcher of a controller turns the method's return into an answer or an acknowledgement. */
    private static boolean isAnsweredFor(Method method) {
        MergedAnnotations annotations = MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY);
        return HANDLER_ANNOTATIONS.stream().anyMatch(annotations::isPresent)
                || Stream.of(method.getParameterTypes())
                        .anyMatch(type -> ROUTE_REQUEST.matcher(type.getName()).matches());
    }

    private static void checkResult(Method method) {
        Class<?> result = method.getReturnType();
        if (isPrimitive(result)) {
            throw new IllegalStateException("@LeaderOnly method " + method
                    + " returns a primitive value, of which there is none on other instances: return an Optional or "
                    + "an object");
        }
        ReactiveAdapter adapter = adapter(result);
        boolean isFitting =
                adapter == null || (adapter.supportsEmpty() && result.isInstance(adapter.fromPublisher(Flux.empty())));
        if (isSuspending(method)
                && !ClassUtils.isPresent(COROUTINES_BRIDGE, LeaderOnlyMethods.class.getClassLoader())) {
            throw new IllegalStateException("@LeaderOnly on the suspending function " + method
                    + " needs the library kotlinx-coroutines-reactor: add it to the dependencies of the application");
        }
        if (!isFitting) {
            throw new IllegalStateException("@LeaderOnly cannot end the work of " + method
                    + " with leadership, or make an empty result of its type: return a Mono or a Flux");
        }
    }

    /** On the object itself, not on its proxy. */
    private static boolean isCalledByTheContainer(Method method, Class<?> type) {
        String name = method.getName();
        MergedAnnotations annotations = MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY);
        return annotations.isPresent("jakarta.annotation.PostConstruct")
                || annotations.isPresent("jakarta.annotation.PreDestroy")
                || (name.equals("afterPropertiesSet") && InitializingBean.class.isAssignableFrom(type))
                || (name.equals("destroy") && DisposableBean.class.isAssignableFrom(type));
    }

    /** The method of the class itself. A call by way of an interface with type parameters shows wider types. */
    static Method methodOf(MethodInvocation call) {
        Object target = call.getThis();
        return target == null ? call.getMethod() : AopUtils.getMostSpecificMethod(call.getMethod(), target.getClass());
    }

    /** The type that an interceptor gets and gives. Spring's proxies turn a suspending function into a publisher, and back. */
    public static Class<?> resultOf(Method method) {
        if (!isSuspending(method)) {
            return method.getReturnType();
        }
        return new MethodParameter(method, -1).getParameterType().getName().equals(FLOW) ? Flux.class : Mono.class;
    }

    public static boolean isSuspending(Method method) {
        return KotlinDetector.isSuspendingFunction(method);
    }

    /** For publishers of all libraries that Spring knows. Null: results of this type are there when the method returns. */
    public static @Nullable ReactiveAdapter adapter(Class<?> result) {
        ReactiveAdapter adapter = result == Object.class || result == void.class
                ? null
                : ReactiveAdapterRegistry.getSharedInstance().getAdapter(result);
        return adapter == null || !adapter.getDescriptor().isDeferred() ? null : adapter;
    }
}
