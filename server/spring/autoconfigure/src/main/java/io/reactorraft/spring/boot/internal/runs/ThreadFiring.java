package io.reactorraft.spring.boot.internal.runs;

import io.reactorraft.coordination.Firing;
import java.util.Optional;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;

/** The firing for which a thread works. */
public final class ThreadFiring {
    private static final ThreadLocal<Firing> CURRENT = new ThreadLocal<>();

    private ThreadFiring() {}

    public static Optional<Firing> get() {
        return Optional.ofNullable(CURRENT.get());
    }

    /** Answers what the same thread runs when its work for the firing is over. */
    public static Runnable enter(Firing firing) {
        Firing before = CURRENT.get();
        CURRENT.set(firing);
        return before == null ? CURRENT::remove : () -> CURRENT.set(before);
    }

    /** Subscribes for the firing, which is in Reactor's {@code Context}, too. */
    public static <T> Flux<T> within(Firing firing, Publisher<T> work) {
        Flux<T> inContext = Flux.from(work).contextWrite(context -> context.put(Firing.class, firing));
        return Flux.from(subscriber -> {
            Runnable leave = enter(firing);
            try {
                inContext.subscribe(subscriber);
            } finally {
                leave.run();
            }
        });
    }
}
