package io.reactorraft.wal.internal.jvm;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import net.openhft.posix.PosixAPI;
import net.openhft.posix.internal.PosixAPIHolder;
import org.jspecify.annotations.Nullable;

/**
 * Keeps Chronicle from loading its native library. That needs native access, which only whoever starts the JVM should grant, and it loads
 * more than 300 classes.
 *
 * <p>Chronicle would load it while initialising its {@code Jvm} class, without using it, and the log does not need it for fsync. So it is
 * loaded at the first real call, which only an application with a queue of its own makes. No call is skipped.
 */
final class NativeLibrary {
    private NativeLibrary() {}

    /** Runs the initialisation of a Chronicle class without loading Chronicle's native library. */
    static void postponeDuring(Runnable initialisation) {
        PosixAPI substitute = null;
        try {
            if (PosixAPIHolder.POSIX_API == null) {
                substitute = substitute();
                PosixAPIHolder.POSIX_API = substitute;
            }
        } catch (LinkageError otherVersion) {
            substitute = null; // the library is then loaded eagerly
        }
        try {
            initialisation.run();
        } finally {
            withdraw(substitute);
        }
    }

    /** Loads Chronicle's native library at the first call, if the platform supports it. */
    static synchronized PosixAPI load() {
        return PosixAPI.posix();
    }

    /** Returns a proxy that loads the native library when called, because the application may use Chronicle on another thread meanwhile. */
    private static PosixAPI substitute() {
        return (PosixAPI) Proxy.newProxyInstance(
                PosixAPI.class.getClassLoader(), new Class<?>[] {PosixAPI.class}, NativeLibrary::passOn);
    }

    private static @Nullable Object passOn(Object substitute, Method function, Object @Nullable [] arguments)
            throws Throwable {
        withdraw((PosixAPI) substitute);
        try {
            return function.invoke(load(), arguments);
        } catch (InvocationTargetException thrown) {
            throw thrown.getTargetException();
        }
    }

    /** Removes the proxy, so that the next call loads the library. */
    @SuppressWarnings("ReferenceEquality") // the same object is meant
    private static void withdraw(@Nullable PosixAPI substitute) {
        if (substitute != null && PosixAPIHolder.POSIX_API == substitute) {
            PosixAPIHolder.POSIX_API = null;
        }
    }
}
