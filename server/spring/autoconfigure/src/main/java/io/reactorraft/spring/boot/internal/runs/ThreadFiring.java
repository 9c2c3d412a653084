package io.reactorraft.spring.boot.internal.runs;

import io.reactorraft.coordination.Firing;
import java.util.Optional;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;

/**
 * Holds the {@link Firing} of the current run in a scoped value. A {@code @Scheduled} method has no
 * parameters, so it reads its firing from here, through {@code CurrentFiring}.
 */
public final class ThreadFiring {
    private static final ScopedValue<Firing> CURRENT = ScopedValue.newInstance();

    private ThreadFiring() {}

    public static Optional<Firing> get() {
        return CURRENT.isBound() ? Optional.of(CURRENT.get()) : Optional.empty();
    }

    /** Gives this firing to the work that the result runs. */
    public static ScopedValue.Carrier of(Firing firing) {
        return ScopedValue.where(CURRENT, firing);
    }

    /**
     * Sets the thread's firing while {@code work} is being subscribed to. The firing is also put into Reactor's
     * {@code Context}, for operators that run later or on other threads.
     */
    public static <T> Flux<T> within(Firing firing, Publisher<T> work) {
        Flux<T> inContext = Flux.from(work).contextWrite(context -> context.put(Firing.class, firing));
        return Flux.from(subscriber -> of(firing).run(() -> inContext.subscribe(subscriber)));
    }
}
