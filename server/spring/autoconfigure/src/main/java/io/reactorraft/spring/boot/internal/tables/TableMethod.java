package io.reactorraft.spring.boot.internal.tables;

import io.reactorraft.coordination.table.RowCodec;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.coordination.table.Tx;
import io.reactorraft.spring.OnEvent;
import io.reactorraft.spring.OnTimer;
import io.reactorraft.spring.boot.internal.leader.LeaderOnlyMethods;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.Mono;

/**
 * One {@link OnTimer} or {@link OnEvent} method of a bean. A method that returned before its work was done would lose timers or events, so
 * such a method fails the start. Thread-safe.
 */
final class TableMethod {
    private final String beanName;
    private final Class<?> type;
    private final Method method;
    private final boolean isTimer;
    private volatile @Nullable Target target;

    private record Target(Object bean, Method method) {}

    TableMethod(String beanName, Class<?> type, Method method) {
        this.beanName = beanName;
        this.type = type;
        this.method = method;
        this.isTimer = AnnotatedElementUtils.hasAnnotation(method, OnTimer.class);
    }

    static boolean isMarked(Method method) {
        return AnnotatedElementUtils.hasAnnotation(method, OnTimer.class)
                || AnnotatedElementUtils.hasAnnotation(method, OnEvent.class);
    }

    List<Class<?>> parameters() {
        return IntStream.range(0, method.getParameterCount())
                .<Class<?>>mapToObj(
                        i -> ResolvableType.forMethodParameter(method, i, type).toClass())
                .toList();
    }

    /** Needs no bean, so that other beans can set timers and emit events while they are made. */
    void addTo(Tables tables) {
        Class<?> argument = parameters().getFirst();
        try {
            if (isTimer) {
                tables.onTimer(argument, this::call);
            } else {
                tables.onEvent(argument, (event, id) -> switch (call(event, id)) {
                    case Publisher<?> delivery -> delivery;
                    case null, default ->
                        method.getReturnType() == void.class ? Mono.empty() : Mono.error(refusal("returned null"));
                });
            }
        } catch (IllegalArgumentException unfit) {
            throw new IllegalStateException(this + " cannot be used: " + unfit.getMessage(), unfit);
        }
    }

    void check(BeanFactory beans) {
        if (isTimer && AnnotatedElementUtils.hasAnnotation(method, OnEvent.class)) {
            throw refusal("also has @OnEvent: write one method for the timer, and one for the event");
        }
        if (KotlinDetector.isSuspendingFunction(method)) {
            throw refusal("is a suspending function: remove 'suspend'" + (isTimer ? "" : ", and return mono { ... }"));
        }
        if (AnnotatedElementUtils.hasAnnotation(method, Async.class)
                || AnnotatedElementUtils.hasAnnotation(type, Async.class)) {
            throw refusal("is @Async, so it would count as done before it has run: remove @Async");
        }
        if (LeaderOnlyMethods.annotationOf(method, type) != null) {
            throw refusal("is @LeaderOnly, so a skipped call would count as done:"
                    + " remove @LeaderOnly, since only one instance calls the method anyway");
        }
        if (!beans.isSingleton(beanName)) {
            throw refusal("belongs to the bean '" + beanName + "', which is no singleton: move it to a singleton");
        }
        List<Class<?>> further = parameters().stream().skip(1).toList();
        Class<?> result = method.getReturnType();
        if (isTimer && (result != void.class || !further.equals(List.of(Tx.class)))) {
            throw refusal("must have the form 'void " + method.getName() + "(Payload payload, Tx tx)'."
                    + " For work outside the transaction, call tx.emit, and write an @OnEvent method");
        }
        if (!isTimer
                && (method.getParameterCount() == 0 || !(further.isEmpty() || further.equals(List.of(String.class))))) {
            throw refusal("must have the parameters '(Event event)' or '(Event event, String id)'");
        }
        if (!isTimer && result != void.class && !Publisher.class.isAssignableFrom(result)) {
            throw refusal("returns " + result.getSimpleName() + ", so it could count as done before it is:"
                    + " return void, or a Publisher such as Mono.fromFuture(...)");
        }
        checkArgument(beans);
    }

    /** The tables know only the class that the compiler has left of the parameter. */
    private void checkArgument(BeanFactory beans) {
        Class<?> valueClass = ErasedTypes.valueClassOf(method);
        if (valueClass != null) {
            throw refusal("takes the value class " + valueClass.getSimpleName()
                    + ", which the compiler replaces with its content: make it a data class, or wrap it in one");
        }
        ResolvableType declared = ResolvableType.forMethodParameter(method, 0, type);
        if (ErasedTypes.losesElements(declared) && !hasOwnCodec(declared.toClass(), beans)) {
            throw refusal(
                    "takes " + declared + ", whose type arguments are erased, so its elements could not be read again:"
                            + " wrap it in a record without type parameters");
        }
    }

    private static boolean hasOwnCodec(Class<?> argument, BeanFactory beans) {
        TableSettings own = beans.getBeanProvider(TableSettings.class).getIfAvailable();
        return own != null && !(own.codecs().apply(argument) instanceof RowCodec);
    }

    /** Makes the bean now, even if it is lazy. The threads that call the method must not make beans. */
    void bind(BeanFactory beans) {
        Object bean = beans.getBean(beanName);
        if (AopUtils.isCglibProxy(bean) && Modifier.isFinal(method.getModifiers())) {
            throw refusal("is final, so the proxy of its bean cannot pass the call on: make it an ordinary method");
        }
        Method invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
        ReflectionUtils.makeAccessible(invocable);
        target = new Target(bean, invocable);
    }

    private @Nullable Object call(Object first, Object second) {
        Target bound = Objects.requireNonNull(target, "the application has not started");
        try {
            return method.getParameterCount() == 1
                    ? bound.method.invoke(bound.bean, first)
                    : bound.method.invoke(bound.bean, first, second);
        } catch (InvocationTargetException thrown) {
            throw TableMethod.<RuntimeException>unchecked(thrown.getTargetException());
        } catch (IllegalAccessException hidden) {
            throw new IllegalStateException(this + " cannot be called", hidden);
        }
    }

    /** Operators should see the method's own exception, even if it is a checked one. */
    @SuppressWarnings("unchecked")
    private static <E extends Throwable> RuntimeException unchecked(Throwable thrown) throws E {
        throw (E) thrown;
    }

    private IllegalStateException refusal(String why) {
        return new IllegalStateException(this + " " + why);
    }

    @Override
    public String toString() {
        return "The " + (isTimer ? "@OnTimer" : "@OnEvent") + " method " + type.getName() + "." + method.getName();
    }
}
