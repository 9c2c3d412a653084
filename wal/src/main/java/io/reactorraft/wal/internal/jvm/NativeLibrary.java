package io.reactorraft.wal.internal.jvm;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import net.openhft.posix.PosixAPI;
import net.openhft.posix.internal.PosixAPIHolder;
import org.jspecify.annotations.Nullable;

/**
 * The native library with which Chronicle calls functions of the system. It brings more than 300 classes.
 *
 * <p>Chronicle loads it while its class {@code Jvm} is initialised, and calls nothing then. The log makes its files durable without
 * it. So it is loaded by the first call: by Chronicle when it closes a queue, or by a queue of the application. Every call is made.
 */
final class NativeLibrary {
    private NativeLibrary() {}

    /** Initialises a class of Chronicle's without the library. */
    static void postponeDuring(Runnable initialisation) {
        PosixAPI substitute = null;
        try {
            if (PosixAPIHolder.POSIX_API == null) {
                substitute = substitute();
                PosixAPIHolder.POSIX_API = substitute;
            }
        } catch (LinkageError otherVersion) {
            substitute = null; // the library is then loaded at once
        }
        try {
            initialisation.run();
        } finally {
            withdraw(substitute);
        }
    }

    /** Loads the library, where the system can, and once. */
    static synchronized PosixAPI load() {
        return PosixAPI.posix();
    }

    /** It passes on every call, as the application may use Chronicle on another thread meanwhile. */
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

    /** The next call then loads the library. */
    private static void withdraw(@Nullable PosixAPI substitute) {
        if (substitute != null && PosixAPIHolder.POSIX_API == substitute) {
            PosixAPIHolder.POSIX_API = null;
        }
    }
}
