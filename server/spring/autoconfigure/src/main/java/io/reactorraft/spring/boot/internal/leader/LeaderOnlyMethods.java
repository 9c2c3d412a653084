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
 * Finds and validates the methods to which {@link LeaderOnly} applies, and is the pointcut of
 * {@link LeaderOnlyProcessor}. A method that a proxy cannot guard would silently run on every instance, or never. So
 * such a method fails the start, with a message that says what to change. Thread-safe.
 */
public final class LeaderOnlyMethods extends StaticMethodMatcherPointcut {

    private static final String COROUTINES_BRIDGE = "kotlinx.coroutines.reactor.MonoKt";
    private static final String FLOW = "kotlinx.coroutines.flow.Flow";

    /** The annotation on a class leaves exception handlers out, since they must handle failures on every instance. */
    private static final String EXCEPTION_HANDLER = "org.springframework.web.bind.annotation.ExceptionHandler";

    /**
     * The annotations of handlers whose framework may drop a message after its call has failed a few times. The listeners of Kafka, RabbitMQ
     * and JMS have {@code MessageMapping} as a meta-annotation.
     */
    private static final List<String> HANDLER_ANNOTATIONS = List.of(
            "org.springframework.messaging.handler.annotation.MessageMapping",
            "org.springframework.graphql.data.method.annotation.SchemaMapping",
            "org.springframework.boot.actuate.endpoint.annotation.WriteOperation",
            "org.springframework.boot.actuate.endpoint.annotation.DeleteOperation");

    /** The interfaces by which a class listens to Kafka, RabbitMQ or JMS without an annotation. */
    private static final List<String> LISTENER_INTERFACES = List.of(
            "org.springframework.kafka.listener.GenericMessageListener",
            "org.springframework.amqp.core.MessageListener",
            "org.springframework.jms.listener.SessionAwareMessageListener",
            "jakarta.jms.MessageListener");

    private static final Pattern ROUTE_REQUEST = Pattern.compile("org\\.springframework\\.web\\..*\\.ServerRequest");

    private final Map<Class<?>, Boolean> known = new ConcurrentHashMap<>();
    private final Map<MethodClassKey, String> names = new ConcurrentHashMap<>();

    @Override
    public boolean matches(Method method, Class<?> type) {
        return isMarked(AopUtils.getMostSpecificMethod(method, type), type);
    }

    /** Returns whether the class has marked methods. The first call for a class also validates these methods. */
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

    /** Returns the marked methods of the class. */
    List<MarkedMethod> in(Class<?> type) {
        return !areIn(type)
                ? List.of()
                : markedIn(type).stream()
                        .map(method ->
                                new MarkedMethod(method, type, Objects.requireNonNull(annotationOf(method, type))))
                        .toList();
    }

    /** Returns the unresolved name of the method's leadership, which is empty for the group's leadership. */
    private static String nameFor(Method method, Class<?> type) {
        LeaderOnly marked = annotationOf(method, type);
        return marked == null ? "" : marked.value();
    }

    /** Returns the method's own annotation, or else that of its class. Returns null if the method is not marked. */
    public static @Nullable LeaderOnly annotationOf(Method method, Class<?> type) {
        LeaderOnly own = AnnotatedElementUtils.findMergedAnnotation(method, LeaderOnly.class);
        return own != null || !isMarked(method, type)
                ? own
                : AnnotatedElementUtils.findMergedAnnotation(type, LeaderOnly.class);
    }

    /** Returns the unresolved name of the leadership that the called method needs. */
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
        refuseSelfCalls(type, methods);
        return true;
    }

    /** On a class, the annotation also covers getters and the like. Only the jobs among its methods must not be called past the proxy. */
    private static void refuseSelfCalls(Class<?> type, Set<Method> marked) {
        SelfCalls calls = SelfCalls.of(ClassUtils.getUserClass(type));
        for (Method method : marked) {
            if (!AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class)
                    && AnnotatedElementUtils.findMergedRepeatableAnnotations(method, Scheduled.class)
                            .isEmpty()) {
                continue;
            }
            List<Method> equallyGuarded = marked.stream()
                    .filter(other -> nameFor(other, type).equals(nameFor(method, type)))
                    .toList();
            Set<String> callers = calls.callersOf(method, equallyGuarded);
            if (!callers.isEmpty()) {
                throw new IllegalStateException(
                        "The @LeaderOnly method " + method + " is called from " + String.join(" and ", callers)
                                + " of the same object. Such a call bypasses Spring's proxy, and would run on every instance: give the caller"
                                + " the same @LeaderOnly, or move the called method to another bean");
            }
        }
    }

    /** Returns whether the annotation applies. On a class, it applies to the methods that other classes can call. */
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

    /**
     * Returns whether this is a non-public helper that no proxy could guard, such as {@code boolean isDue()}. The
     * annotation on a class leaves such a method out, instead of failing the start.
     */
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
        if (isAnsweredFor(method, type)) {
            throw new IllegalStateException(
                    "@LeaderOnly on " + method + " would fail each message or request that"
                            + " reaches an instance that does not lead: remove the annotation. Then start the listener on LeadershipGranted"
                            + " and stop it on LeadershipRevoked, or put the annotation on a method that it calls, and handle NotLeader");
        }
    }

    /**
     * Returns whether a framework turns the method's return into a response or an acknowledgement. The handlers of
     * controllers do not count, because their skipped calls get the status 503.
     */
    private static boolean isAnsweredFor(Method method, Class<?> type) {
        MergedAnnotations annotations = MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY);
        return HANDLER_ANNOTATIONS.stream().anyMatch(annotations::isPresent)
                || Stream.of(method.getParameterTypes())
                        .anyMatch(each -> ROUTE_REQUEST.matcher(each.getName()).matches())
                || (method.getName().startsWith("onMessage")
                        && LISTENER_INTERFACES.stream().anyMatch(name -> isA(type, name)));
    }

    private static boolean isA(Class<?> type, String supertype) {
        ClassLoader loader = type.getClassLoader();
        return ClassUtils.isPresent(supertype, loader)
                && ClassUtils.resolveClassName(supertype, loader).isAssignableFrom(type);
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
        if (KotlinDetector.isSuspendingFunction(method)
                && !ClassUtils.isPresent(COROUTINES_BRIDGE, LeaderOnlyMethods.class.getClassLoader())) {
            throw new IllegalStateException("@LeaderOnly on the suspending function " + method
                    + " needs the library kotlinx-coroutines-reactor: add it to the dependencies of the application");
        }
        if (!isFitting) {
            throw new IllegalStateException("@LeaderOnly cannot end the work of " + method
                    + " with leadership, or make an empty result of its type: return a Mono or a Flux");
        }
    }

    /** Returns whether this is a life-cycle callback, which Spring calls on the bean itself and not on the proxy. */
    private static boolean isCalledByTheContainer(Method method, Class<?> type) {
        String name = method.getName();
        MergedAnnotations annotations = MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY);
        return annotations.isPresent("jakarta.annotation.PostConstruct")
                || annotations.isPresent("jakarta.annotation.PreDestroy")
                || (name.equals("afterPropertiesSet") && InitializingBean.class.isAssignableFrom(type))
                || (name.equals("destroy") && DisposableBean.class.isAssignableFrom(type));
    }

    /** Returns the method as the bean's class declares it. A call through a generic interface shows wider types. */
    static Method methodOf(MethodInvocation call) {
        Object target = call.getThis();
        return target == null ? call.getMethod() : AopUtils.getMostSpecificMethod(call.getMethod(), target.getClass());
    }

    /**
     * Returns the result type that an interceptor sees. Spring's proxies turn a suspending function into a publisher,
     * and back.
     */
    public static Class<?> resultOf(Method method) {
        if (!KotlinDetector.isSuspendingFunction(method)) {
            return method.getReturnType();
        }
        return new MethodParameter(method, -1).getParameterType().getName().equals(FLOW) ? Flux.class : Mono.class;
    }

    /**
     * Returns the adapter for a publisher type of any library that Spring knows. Returns null for all types whose work
     * does not wait for a subscription, including futures.
     */
    public static @Nullable ReactiveAdapter adapter(Class<?> result) {
        ReactiveAdapter adapter = result == Object.class || result == void.class
                ? null
                : ReactiveAdapterRegistry.getSharedInstance().getAdapter(result);
        return adapter == null || !adapter.getDescriptor().isDeferred() ? null : adapter;
    }
}
