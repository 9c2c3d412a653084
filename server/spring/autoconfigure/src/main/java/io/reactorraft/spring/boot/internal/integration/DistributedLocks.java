package io.reactorraft.spring.boot.internal.integration;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.util.ClassUtils;

/**
 * Makes a lock a {@code DistributedLock} of Spring Integration 7. This module is compiled with 6, which lacks that interface, hence the
 * proxy.
 *
 * <p>The time to live is ignored. It frees the lock of a dead holder, which the session does here; and a holder that lives keeps its lock.
 */
final class DistributedLocks {
    private static final String NAME = "org.springframework.integration.support.locks.DistributedLock";
    private static final @Nullable Class<?> TYPE = find();

    private DistributedLocks() {}

    private static @Nullable Class<?> find() {
        ClassLoader loader = LockRegistry.class.getClassLoader();
        return ClassUtils.isPresent(NAME, loader) ? ClassUtils.resolveClassName(NAME, loader) : null;
    }

    /** The lock itself with Spring Integration 6. */
    static Lock of(Lock lock) {
        return TYPE == null
                ? lock
                : (Lock) Proxy.newProxyInstance(
                        TYPE.getClassLoader(),
                        new Class<?>[] {TYPE},
                        (proxy, method, arguments) -> call(lock, proxy, method, arguments));
    }

    @SuppressWarnings({"LockNotBeforeTry", "ReferenceEquality"}) // the caller unlocks, and a proxy equals only itself
    private static @Nullable Object call(Lock lock, Object proxy, Method method, Object @Nullable [] arguments)
            throws Throwable {
        if (arguments != null && method.getName().equals("equals")) {
            return proxy == arguments[0];
        }
        if (method.getName().equals("lock")) {
            lock.lock();
            return null;
        }
        if (arguments != null && method.getName().equals("tryLock") && arguments[0] instanceof Duration wait) {
            return lock.tryLock(TimeUnit.NANOSECONDS.convert(wait), TimeUnit.NANOSECONDS);
        }
        try {
            return method.invoke(lock, arguments);
        } catch (InvocationTargetException failed) {
            throw failed.getTargetException();
        }
    }
}
