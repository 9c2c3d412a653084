package io.reactorraft.rsocket.internal.network;

import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/**
 * Turns a {@link LinkageError} into an error signal. Incompatible jars, such as those of Netty 4.1 and 4.2, cause that
 * error when a class is first used. Reactor throws it on the subscribing thread, and on an event loop no caller would
 * see it.
 */
public final class Linkage {

    private Linkage() {}

    /** Like {@link Mono#defer}, but signals a LinkageError like any other error. */
    public static <T> Mono<T> defer(Supplier<Mono<T>> source) {
        return Mono.defer(() -> {
            try {
                return source.get();
            } catch (LinkageError mixedJars) {
                return Mono.error(mixedJars);
            }
        });
    }
}
