package io.reactorraft.spring.boot.internal.runs;

import io.reactorraft.coordination.Firing;
import java.util.Optional;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;

/**
 * Holds the {@link Firing} of the current run in a thread-local variable. A {@code @Scheduled} method has no
 * parameters, so it reads its firing from here, through {@code CurrentFiring}.
 */
public final class ThreadFiring {
    private static final ThreadLocal<Firing> CURRENT = new ThreadLocal<>();

    private ThreadFiring() {}

    public static Optional<Firing> get() {
        return Optional.ofNullable(CURRENT.get());
    }

    /**
     * Sets the firing of this thread. Returns an action that restores the previous value, which the same thread must
     * run when the work is over.
     */
    public static Runnable enter(Firing firing) {
        return ThreadLocals.enter(CURRENT, firing);
    }

    /**
     * Sets the thread's firing while {@code work} is being subscribed to. The firing is also put into Reactor's
     * {@code Context}, for operators that run later or on other threads.
     */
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
