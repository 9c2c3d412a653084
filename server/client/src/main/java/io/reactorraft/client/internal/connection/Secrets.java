package io.reactorraft.client.internal.connection;

import io.netty.handler.ssl.SslContext;
import io.reactorraft.rsocket.internal.tls.Reloaded;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The client's TLS and token, read when they are first needed, and again when they change. Thread-safe. */
public final class Secrets {
    private final @Nullable Secret<SslContext> tls;
    private final @Nullable Secret<String> token;
    private final Disposable.Composite watches = Disposables.composite();

    /** Keeps trying until its source can be read for the first time. */
    private final class Secret<T> {
        private final Reloaded.Source<T> source;
        private final AtomicReference<@Nullable Reloaded<T>> read = new AtomicReference<>();

        Secret(Reloaded.Source<T> source) {
            this.source = source;
        }

        Mono<Void> read() {
            if (read.get() != null) {
                return Mono.empty();
            }
            Reloaded<T> next = new Reloaded<>(source);
            return next.first()
                    .doOnNext(first -> {
                        Disposable watch = read.compareAndSet(null, next) ? next.watch() : null;
                        if (watch != null && !watches.add(watch)) {
                            watch.dispose();
                        }
                    })
                    .then();
        }

        T now() {
            return Objects.requireNonNull(read.get()).now();
        }
    }

    /** Null: the client speaks plain text, or shows no token. */
    public Secrets(Reloaded.@Nullable Source<SslContext> tls, Reloaded.@Nullable Source<String> token) {
        this.tls = tls == null ? null : new Secret<>(tls);
        this.token = token == null ? null : new Secret<>(token);
    }

    boolean usesTls() {
        return tls != null;
    }

    /** Completes once both can be used. */
    Mono<Void> read() {
        return Flux.fromStream(() -> Stream.of(tls, token).filter(Objects::nonNull))
                .concatMap(secret -> secret.read())
                .onErrorMap(error -> Failure.misconfigured(Objects.toString(error.getMessage(), error.toString())))
                .then();
    }

    /** Only after {@link #read}. */
    @Nullable
    SslContext tls() {
        return tls == null ? null : tls.now();
    }

    /** Only after {@link #read}. */
    @Nullable
    String token() {
        return token == null ? null : token.now();
    }

    void close() {
        watches.dispose();
    }
}
