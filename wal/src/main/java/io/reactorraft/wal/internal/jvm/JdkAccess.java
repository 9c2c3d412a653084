package io.reactorraft.wal.internal.jvm;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens packages of {@code java.base} at run time, as {@code --add-opens} does at startup.
 *
 * <p>Only the JDK's own code may call the method that does this. {@code sun.reflect.ReflectionFactory}, which the JDK exports to
 * serialization libraries, provides the constructor of a {@link MethodHandles.Lookup} that may call it too. Unlike {@code sun.misc.Unsafe},
 * which could read such an object from memory, it is not deprecated, and the JDK prints no warning about it.
 *
 * <p>A failure is harmless here. {@link JvmFlags} checks the result, and names the flags that are missing.
 */
final class JdkAccess {
    private static final Logger log = LoggerFactory.getLogger(JdkAccess.class);

    /** The mode of a lookup that may call everything; see the source of {@link MethodHandles.Lookup}. */
    private static final int TRUSTED = -1;

    private JdkAccess() {}

    static void open(Iterable<String> packages, Module to) {
        grant("implAddOpens", packages, to);
    }

    /** Makes only the public classes of the packages accessible, as {@code --add-exports} does. */
    static void export(Iterable<String> packages, Module to) {
        grant("implAddExports", packages, to);
    }

    private static void grant(String method, Iterable<String> packages, Module to) {
        try {
            MethodHandle grant = trusted()
                    .findVirtual(Module.class, method, MethodType.methodType(void.class, String.class, Module.class));
            for (String name : packages) {
                grant.invoke(Object.class.getModule(), name, to);
            }
        } catch (Throwable refused) {
            log.debug("this JDK opens no package at run time", refused);
        }
    }

    private static MethodHandles.Lookup trusted() throws ReflectiveOperationException {
        Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
        Constructor<?> hidden = MethodHandles.Lookup.class.getDeclaredConstructor(Class.class, Class.class, int.class);
        Constructor<?> opened = (Constructor<?>) factory.getMethod(
                        "newConstructorForSerialization", Class.class, Constructor.class)
                .invoke(factory.getMethod("getReflectionFactory").invoke(null), MethodHandles.Lookup.class, hidden);
        return (MethodHandles.Lookup) opened.newInstance(Object.class, null, TRUSTED);
    }
}
