package io.reactorraft.spring.boot.processes;

import io.reactorraft.spi.Transport;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** A transport that loses everything, in both directions, while a file exists. So a test can cut a process off that it has started. */
final class CutTransport {
    private static final Duration SILENCE = Duration.ofSeconds(1);

    private final Path cut;

    private CutTransport(Path cut) {
        this.cut = cut;
    }

    static Transport around(Transport real, Path cut) {
        return new CutTransport(cut).proxy(Transport.class, real);
    }

    private <T> T proxy(Class<T> type, T real) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> call(real, method, arguments)));
    }

    private @Nullable Object call(Object real, Method method, Object @Nullable [] arguments) throws Throwable {
        switch (method.getName()) {
            case "send", "receive" -> {
                if (Files.exists(cut)) {
                    return null;
                }
            }
            case "request", "requestInTurn", "snapshot", "sendSnapshot", "streamSnapshot" -> {
                if (Files.exists(cut)) {
                    return Mono.delay(SILENCE).then(Mono.error(new IOException("nobody answers")));
                }
            }
            case "join" -> {
                if (arguments != null) {
                    arguments[1] = proxy(Transport.Receiver.class, (Transport.Receiver) arguments[1]);
                }
            }
            default -> {} // the connections themselves stay
        }
        try {
            return method.invoke(real, arguments);
        } catch (InvocationTargetException failed) {
            throw failed.getTargetException();
        }
    }
}
