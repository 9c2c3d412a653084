package io.reactorraft.simulation;

import io.reactorraft.testkit.FaultMode;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Another copy of all that is ours, linked to a core that was compiled from other sources: core and quorum from there,
 * and whatever links to them (runtime, test kit, simulation, the core's tests) loaded once more. The formats are shared.
 */
final class BrokenCore extends ClassLoader implements AutoCloseable {

    private static final String OURS = "io.reactorraft.";
    private static final String SHARED = "io.reactorraft.proto.";

    /** A simulated node that crashes leaves its hook in Reactor. A shared Reactor would keep every copy loaded. */
    private static final String REACTOR = "reactor.";

    private final Map<String, byte[]> compiled;
    private final @Nullable Path tests;

    /** {@code tests}: compiled classes that are not on the class path, such as the core's tests; null: none. */
    BrokenCore(Map<String, byte[]> compiled, @Nullable Path tests) {
        super(BrokenCore.class.getClassLoader());
        this.compiled = Map.copyOf(compiled);
        this.tests = tests;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!(name.startsWith(OURS) || name.startsWith(REACTOR)) || name.startsWith(SHARED)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : findClass(name);
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        try {
            byte[] bytes = bytesOf(name);
            if (bytes == null) {
                throw new ClassNotFoundException(name);
            }
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException unreadable) {
            throw new ClassNotFoundException(name, unreadable);
        }
    }

    private byte @Nullable [] bytesOf(String name) throws IOException {
        byte[] bytes = compiled.get(name);
        if (bytes != null) {
            return bytes;
        }
        String resource = name.replace('.', '/') + ".class";
        if (tests != null && Files.exists(tests.resolve(resource))) {
            return Files.readAllBytes(tests.resolve(resource));
        }
        try (InputStream content = getParent().getResourceAsStream(resource)) {
            return content == null ? null : content.readAllBytes();
        }
    }

    /** Runs a script on this core: what differs; empty: nothing. */
    Optional<String> script(ScriptFile script) {
        return call("script", script.name(), script.text());
    }

    /** Runs a seed on this core: what is violated; empty: nothing. */
    Optional<String> seed(Trials trials, long seed) {
        return call("seed", trials.layer().name(), trials.mode().name(), seed);
    }

    /** Runs a seed of the simulation that {@link Suites} has under this name: what is violated; empty: nothing. */
    Optional<String> seed(String simulation, long seed) {
        return call(simulation, seed);
    }

    /** Runs a script to its end, whatever it expects, and tells the core's steps. What went wrong; empty: nothing. */
    Optional<String> traceScript(ScriptFile script, Consumer<String> steps) {
        return call("traceScript", script.name(), script.text(), steps);
    }

    /** Runs a seed of bare cores, and tells their steps. What is violated; empty: nothing. */
    Optional<String> traceSeed(FaultMode mode, long seed, Consumer<String> steps) {
        return call("traceSeed", mode.name(), seed, steps);
    }

    /**
     * Ends the threads of this copy, which would keep its classes loaded. Some sixty loaded copies fill the JVM's code
     * cache, and all later copies would then run in the interpreter.
     */
    @Override
    public void close() {
        call("endThreads").ifPresent(failure -> {
            throw new IllegalStateException(failure);
        });
    }

    /** Names stay the same on both sides, classes do not: nothing but the JDK's types may pass. */
    private Optional<String> call(String method, Object... arguments) {
        try {
            for (Method each : loadClass(Suites.class.getName()).getDeclaredMethods()) {
                if (each.getName().equals(method)) {
                    each.setAccessible(true);
                    return Optional.ofNullable((String) each.invoke(null, arguments));
                }
            }
            throw new AssertionError("no suite " + method);
        } catch (InvocationTargetException broken) {
            return Optional.of("broke: " + broken.getCause());
        } catch (ReflectiveOperationException | LinkageError broken) {
            return Optional.of("broke: " + broken);
        }
    }
}
