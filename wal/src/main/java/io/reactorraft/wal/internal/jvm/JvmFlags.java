package io.reactorraft.wal.internal.jvm;

import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.StartRefusedException.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.function.Predicate;
import net.openhft.chronicle.core.Jvm;
import net.openhft.chronicle.core.UnsafeMemory;

/**
 * Prepares the JVM for Chronicle, which maps memory through JDK internals. Without access to them, Chronicle fails with obscure errors or
 * silently becomes read-only. {@link JdkAccess} opens them at run time. If that fails, the log refuses to start, and names the JVM flags to
 * add.
 */
public final class JvmFlags {

    /** The packages of {@code java.base} that Chronicle calls by reflection. */
    private static final List<String> OPENED = List.of("java.lang.reflect", "sun.nio.ch");

    /** The packages of {@code java.base} whose public classes Chronicle uses. */
    private static final List<String> EXPORTED = List.of("jdk.internal.ref");

    private static final String NO_PROPERTIES = "META-INF/reactor-raft/no-system.properties";

    private JvmFlags() {}

    /**
     * Prepares the JVM, and throws {@link StartRefusedException} if Chronicle cannot work. Must be called before any Chronicle class is
     * initialised.
     */
    public static synchronized void prepare() {
        disableBackgroundServices();
        Module chronicle = chronicle();
        JdkAccess.open(OPENED, chronicle);
        JdkAccess.export(EXPORTED, chronicle);
        Module base = Object.class.getModule();
        refuse(missing(
                opened -> base.isOpen(opened, chronicle), exported -> base.isExported(exported, chronicle), chronicle));
        withoutPropertiesFile(() -> NativeLibrary.postponeDuring(() -> {
            checkMemoryAccess();
            Jvm.disablePerfHandler(); // otherwise Chronicle logs the duration of each mapping at INFO
        }));
    }

    /**
     * Chronicle would turn each line of a file {@code system.properties} into a system property, and an application may have such a file
     * for purposes of its own. So Chronicle is given an empty file, unless the user has named one.
     */
    private static void withoutPropertiesFile(Runnable initialisation) {
        Properties system = System.getProperties();
        system.putIfAbsent(Jvm.SYSTEM_PROPERTIES, NO_PROPERTIES);
        try {
            initialisation.run();
        } finally {
            system.remove(Jvm.SYSTEM_PROPERTIES, NO_PROPERTIES);
        }
    }

    /** Disables Chronicle's analytics, startup banner and disk monitor, unless the user has set these properties. */
    private static void disableBackgroundServices() {
        for (String switchedOff : List.of(
                "chronicle.analytics.disable", "chronicle.announcer.disable", "chronicle.disk.monitor.disable")) {
            if (System.getProperty(switchedOff) == null) {
                System.setProperty(switchedOff, "true");
            }
        }
    }

    /** Returns the JVM flags for the packages that are not yet opened or exported to Chronicle. */
    static List<String> missing(Predicate<String> opened, Predicate<String> exported, Module chronicle) {
        String to = "=" + (chronicle.isNamed() ? chronicle.getName() : "ALL-UNNAMED");
        List<String> flags = new ArrayList<>();
        OPENED.stream().filter(opened.negate()).forEach(name -> flags.add("--add-opens java.base/" + name + to));
        EXPORTED.stream().filter(exported.negate()).forEach(name -> flags.add("--add-exports java.base/" + name + to));
        return flags;
    }

    /** Throws if the JDK denies memory access through {@code sun.misc.Unsafe}, as newer JDKs can. A harmless array write tests that. */
    private static void checkMemoryAccess() {
        try {
            UnsafeMemory.unsafePutInt(new byte[Integer.BYTES], 0, 0);
        } catch (UnsupportedOperationException denied) {
            refuse(List.of("--sun-misc-unsafe-memory-access=allow"));
        }
    }

    private static void refuse(List<String> flags) {
        if (!flags.isEmpty()) {
            throw new StartRefusedException(
                    Kind.FLAGS, "the log cannot map its files: start the JVM with " + String.join(" ", flags));
        }
    }

    /** Returns Chronicle's module, without initialising any of its classes. */
    private static Module chronicle() {
        find("sun.misc.Unsafe", "this Java lacks the module jdk.unsupported");
        return find("net.openhft.chronicle.core.Jvm", "add chronicle-queue and what it needs to the class path")
                .getModule();
    }

    private static Class<?> find(String name, String otherwise) {
        try {
            return Class.forName(name, false, JvmFlags.class.getClassLoader());
        } catch (ClassNotFoundException missing) {
            throw new StartRefusedException(Kind.FLAGS, "the log cannot map its files: " + otherwise, missing);
        }
    }
}
