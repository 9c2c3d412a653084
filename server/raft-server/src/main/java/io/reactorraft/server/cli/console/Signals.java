package io.reactorraft.server.cli.console;

import io.reactorraft.server.process.Signal;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * SIGTERM and SIGINT: the first asks to stop, the second ends the process at once. SIGHUP, which {@code logrotate} and closed
 * terminals send, does as its caller says; the JVM would end the process.
 *
 * <p>The JVM's own handling can do neither: it exits with 143 where a stop in order should say 0, and is deaf to a second
 * signal while its shutdown hooks run. {@code sun.misc.Signal} is the one way in; it is called by reflection because the
 * compiler warns of it without end. Where a JVM lacks it, or runs with {@code -Xrs}, the JVM's own handling stays.
 */
public final class Signals {

    private Signals() {}

    /** From now on. Both run on a thread of the JVM's and must be quick; {@code hangUp} at each SIGHUP. */
    public static void handle(Runnable stop, Runnable hangUp) {
        AtomicBoolean asked = new AtomicBoolean();
        Runnable received = () -> {
            if (asked.getAndSet(true)) {
                Runtime.getRuntime().halt(ExitCode.REFUSED);
            }
            stop.run();
        };
        Map.of("TERM", received, "INT", received, "HUP", hangUp).forEach(Signals::handle);
    }

    /** Has the signals by which others would end this process go to {@code to}, each time. */
    public static void pass(Consumer<Signal> to) {
        for (String name : List.of("TERM", "INT", "HUP", "USR1", "USR2", "ALRM", "ABRT")) {
            try {
                Class<?> type = Class.forName("sun.misc.Signal");
                Object named = type.getConstructor(String.class).newInstance(name);
                Signal signal =
                        new Signal(name, (Integer) type.getMethod("getNumber").invoke(named));
                handle(name, () -> to.accept(signal));
            } catch (ReflectiveOperationException unknown) {
                log().debug("This system has no SIG{}", name, unknown);
            }
        }
    }

    /** Each by itself: Windows has no SIGHUP, and must not lose the others for that. */
    private static void handle(String name, Runnable reaction) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            MethodHandle run = MethodHandles.lookup()
                    .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
                    .bindTo(reaction);
            Object reacting =
                    MethodHandleProxies.asInterfaceInstance(handler, MethodHandles.dropArguments(run, 0, signal));
            Object named = signal.getConstructor(String.class).newInstance(name);
            signal.getMethod("handle", signal, handler).invoke(null, named, reacting);
        } catch (ReflectiveOperationException | IllegalArgumentException unavailable) {
            log().warn(
                            "SIG{} is left to the JVM, which ends without a stop in order: {}",
                            name,
                            unavailable.toString());
        }
    }

    /** On demand, so that a command which logs nothing does not start the logging. */
    private static Logger log() {
        return LoggerFactory.getLogger(Signals.class);
    }
}
