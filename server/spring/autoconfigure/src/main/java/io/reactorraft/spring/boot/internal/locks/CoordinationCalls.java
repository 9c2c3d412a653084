package io.reactorraft.spring.boot.internal.locks;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.CoordinationAdmin;
import io.reactorraft.coordination.Election;
import io.reactorraft.coordination.FencedLock;
import io.reactorraft.coordination.Grant;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.coordination.backend.OnBackend;
import io.reactorraft.spring.boot.internal.node.EarlyStart;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Watches the application's calls of a {@link Coordination}, and of the locks, leaderships and maps that it hands out. So {@link
 * EarlyStart} learns that a bean waits, {@link LockHolders} learns who holds a lock, and {@link LockWaits} measures the wait for it.
 */
public record CoordinationCalls(EarlyStart early, LockHolders holders, LockWaits waits) {
    private static final Set<Class<?>> WATCHED =
            Set.of(FencedLock.class, Election.class, SharedMap.class, CoordinationAdmin.class, Lock.class);

    /** An object with the same public interfaces. */
    Object watch(Object target) {
        Class<?>[] types = ClassUtils.getAllInterfacesAsSet(target).stream()
                .filter(type -> Modifier.isPublic(type.getModifiers()) && type != OnBackend.class)
                .toArray(Class<?>[]::new);
        return Proxy.newProxyInstance(
                Coordination.class.getClassLoader(),
                types,
                (proxy, method, arguments) -> method.getName().equals("equals")
                        ? (Object) (proxy == arguments[0])
                        : call(target, method, arguments));
    }

    private @Nullable Object call(Object target, Method method, Object @Nullable [] arguments) throws Throwable {
        if (target instanceof Lock) {
            return switch (method.getName()) {
                case "lock", "lockInterruptibly", "tryLock" -> lock(target, method, arguments);
                case "unlock" -> unlock(target, method);
                default -> invoke(target, method, arguments);
            };
        }
        if (target instanceof FencedLock lock && method.getName().equals("hold") && arguments != null) {
            Mono<Object> held = hold(lock, arguments[0]); // waits for a group by itself, or has a limit of its own
            return early.isNeeded() ? early.ifWaitedFor(held) : held;
        }
        Object result = invoke(target, method, arguments);
        if (result instanceof Mono<?> request) {
            return early.afterFirstGroup(request);
        }
        if (result instanceof Flux<?> stream && early.isNeeded()) {
            return early.ifBlockedOn(stream);
        }
        return result != null && WATCHED.contains(method.getReturnType()) ? watch(result) : result;
    }

    @SuppressWarnings("unchecked") // the two forms of hold take a Mono or this function
    private Mono<Object> hold(FencedLock lock, Object work) {
        return waits.hold(lock, work instanceof Mono<?> mono ? grant -> mono : (Function<Grant, Mono<?>>) work);
    }

    private @Nullable Object lock(Object lock, Method method, Object @Nullable [] arguments) throws Throwable {
        LockWaits.Wait wait = waits.begin();
        try {
            Object result = early.isNeeded() ? lockEarly(lock, method, arguments) : invoke(lock, method, arguments);
            if (!Boolean.FALSE.equals(result)) {
                holders.locked();
                wait.end(true);
            }
            return result;
        } finally {
            wait.end(false);
        }
    }

    private @Nullable Object lockEarly(Object lock, Method method, Object @Nullable [] arguments) throws Throwable {
        Disposable watch = early.callerWaits();
        try {
            awaitGroup(method.getName());
            return invoke(lock, method, arguments);
        } finally {
            watch.dispose();
        }
    }

    /** {@code tryLock} has a limit of its own. */
    private void awaitGroup(String method) throws Throwable {
        try {
            if (method.equals("lock")) {
                early.group().join();
            } else if (method.equals("lockInterruptibly")) {
                early.group().get();
            }
        } catch (CompletionException | ExecutionException failed) {
            throw failed.getCause() == null ? failed : failed.getCause();
        }
    }

    private @Nullable Object unlock(Object lock, Method method) throws Throwable {
        boolean wasHeld = true;
        try {
            return invoke(lock, method, null);
        } catch (IllegalMonitorStateException notHeld) {
            wasHeld = false;
            throw notHeld;
        } finally {
            if (wasHeld) {
                holders.unlocked();
            }
        }
    }

    private static @Nullable Object invoke(Object target, Method method, Object @Nullable [] arguments)
            throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException failed) {
            throw failed.getTargetException();
        }
    }
}
