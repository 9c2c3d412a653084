package io.reactorraft.spring.boot.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.Election;
import io.reactorraft.coordination.Grant;
import io.reactorraft.coordination.Leader;
import java.util.Optional;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/** A named leadership that a test gives and takes. */
public class Seat implements Election {
    private final String name;
    private final Sinks.Many<Optional<Grant>> grants = Sinks.many().replay().latest();
    private volatile Optional<Grant> grant = Optional.empty();
    private long fence;

    public Seat(String name) {
        assertThat(name).isNotEmpty();
        this.name = name;
    }

    public void give() {
        grant = Optional.of(new Grant(name, ++fence));
        grants.tryEmitNext(grant).orThrow();
    }

    public void take() {
        grant = Optional.empty();
        grants.tryEmitNext(grant).orThrow();
    }

    @Override
    public <T> Flux<T> whileLeader(Function<? super Grant, ? extends Publisher<? extends T>> work) {
        return grants.asFlux().switchMap(now -> now.isEmpty() ? Flux.<T>empty() : work.apply(now.get()));
    }

    @Override
    public Optional<Grant> grant() {
        return grant;
    }

    @Override
    public Flux<Optional<String>> leader() {
        return Flux.just(Optional.of("n3"));
    }

    @Override
    public Flux<Optional<Leader>> leaders() {
        throw new UnsupportedOperationException("not used by these tests");
    }
}
