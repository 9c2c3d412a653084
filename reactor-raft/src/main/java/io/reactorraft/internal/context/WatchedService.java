package io.reactorraft.internal.context;

import io.reactorraft.spi.Transport;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Passes each call between a node and its transport, log or snapshot store through {@link ErrorWatch}. It is a proxy, so that no method
 * can be forgotten. The calls are made for whole batches, not for each command.
 */
final class WatchedService implements InvocationHandler {
    private final Object target;
    private final ErrorWatch errors;

    /** A peer may provoke an exception in the node's receiver, so only an error ends the node there. */
    private final boolean isReceiver;

    private WatchedService(Object target, ErrorWatch errors, boolean isReceiver) {
        this.target = target;
        this.errors = errors;
        this.isReceiver = isReceiver;
    }

    static <T> T of(Class<T> type, T target, ErrorWatch errors) {
        WatchedService handler = new WatchedService(target, errors, type == Transport.Receiver.class);
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the same object is meant
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) {
        Class<?> answer = method.getReturnType();
        if (answer == Mono.class) {
            return errors.mono(() -> (Mono<?>) Objects.requireNonNull(call(method, arguments)));
        }
        if (answer == Flux.class) {
            return errors.flux(() -> (Flux<?>) Objects.requireNonNull(call(method, arguments)));
        }
        if (arguments != null && method.getDeclaringClass() == Object.class) { // equals
            return proxy == arguments[0];
        }
        if (arguments != null && arguments[arguments.length - 1] instanceof Transport.Receiver receiver) {
            arguments[arguments.length - 1] = of(Transport.Receiver.class, receiver, errors);
        }
        return errors.call(isReceiver ? Error.class : Throwable.class, () -> call(method, arguments));
    }

    private @Nullable Object call(Method method, Object @Nullable [] arguments) {
        try {
            return opened(method).invoke(target, arguments);
        } catch (InvocationTargetException thrown) {
            if (thrown.getTargetException() instanceof Error error) {
                throw error;
            }
            throw Exceptions.propagate(thrown.getTargetException());
        } catch (IllegalAccessException impossible) {
            throw new AssertionError("the interfaces of services are public", impossible);
        }
    }

    /**
     * Each call of a method that is not opened walks the stack to find its caller, until the optimizing compiler has removed that. A host
     * with many groups makes most of its calls before then. The replacement of {@code isAccessible} walks the stack, too.
     */
    @SuppressWarnings("deprecation")
    static Method opened(Method method) {
        if (!method.isAccessible()) {
            method.setAccessible(true);
        }
        return method;
    }
}
