package io.reactorraft.wal.internal.jvm;

import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.StartRefusedException.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import net.openhft.chronicle.core.Jvm;
import net.openhft.chronicle.core.UnsafeMemory;

/**
 * Prepares the JVM for Chronicle, which maps memory through internals of the JDK. Without them Chronicle fails in ways that are
 * hard to read, or becomes read-only in silence. {@link JdkAccess} opens them at run time. Where that fails the log refuses to
 * start and names the flags to add.
 */
public final class JvmFlags {

    /** The packages of {@code java.base} that Chronicle calls by reflection. */
    private static final List<String> OPENED = List.of("java.lang.reflect", "sun.nio.ch");

    /** The packages of {@code java.base} whose public classes Chronicle uses. */
    private static final List<String> EXPORTED = List.of("jdk.internal.ref");

    private JvmFlags() {}

    /** Makes Chronicle work, or refuses. To be called before anything else touches a class of Chronicle's. */
    public static void prepare() {
        disableBackgroundServices();
        Module chronicle = chronicle();
        JdkAccess.open(OPENED, chronicle);
        JdkAccess.open(EXPORTED, chronicle);
        JdkAccess.enableNativeAccess();
        Module base = Object.class.getModule();
        refuse(missing(
                opened -> base.isOpen(opened, chronicle), exported -> base.isExported(exported, chronicle), chronicle));
        NativeLibrary.postponeDuring(() -> {
            checkMemoryAccess();
            Jvm.disablePerfHandler(); // it would log at INFO how long each mapping took
        });
    }

    /** Switches off what Chronicle would otherwise start or print by itself. What the user has set stays. */
    private static void disableBackgroundServices() {
        for (String switchedOff : List.of(
                "chronicle.analytics.disable", "chronicle.announcer.disable", "chronicle.disk.monitor.disable")) {
            if (System.getProperty(switchedOff) == null) {
                System.setProperty(switchedOff, "true");
            }
        }
    }

    /** The flags that would give a module what the predicates miss. */
    static List<String> missing(Predicate<String> opened, Predicate<String> exported, Module chronicle) {
        String to = "=" + (chronicle.isNamed() ? chronicle.getName() : "ALL-UNNAMED");
        List<String> flags = new ArrayList<>();
        OPENED.stream().filter(opened.negate()).forEach(name -> flags.add("--add-opens java.base/" + name + to));
        EXPORTED.stream().filter(exported.negate()).forEach(name -> flags.add("--add-exports java.base/" + name + to));
        return flags;
    }

    /** From Java 24 on a flag decides whether {@code sun.misc.Unsafe} works. A write to an array shows it, and does no harm. */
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

    /** The module that Chronicle's classes are in, without initialising one. */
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
