package io.reactorraft;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** What a subscriber was told so far, for tests over virtual time. */
public final class Told<T> {
    private @Nullable T value;
    private @Nullable Throwable error;
    private boolean done;

    private Told() {}

    public static <T> Told<T> of(Mono<T> mono) {
        Told<T> told = new Told<>();
        mono.subscribe(
                value -> told.value = value,
                error -> {
                    told.error = error;
                    told.done = true;
                },
                () -> told.done = true);
        return told;
    }

    /** Lets a little time pass. */
    public Told<T> after(VirtualCluster cluster) {
        cluster.pass(Duration.ofMillis(100));
        return this;
    }

    public boolean done() {
        return done;
    }

    public boolean failed() {
        return error != null;
    }

    public T value() {
        if (error != null) {
            throw new AssertionError("failed instead", error);
        }
        return Objects.requireNonNull(value, "nothing was told yet");
    }

    public Throwable error() {
        return Objects.requireNonNull(error, () -> "no error was told, but " + value);
    }
}
