package io.reactorraft.coordination;

import java.util.Optional;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;

/** A leadership as this process sees it. */
final class LocalElection implements Election {
    private final String name;
    private final Leaderships leaderships;
    private final Views views;

    LocalElection(String name, Leaderships leaderships, Views views) {
        this.name = name;
        this.leaderships = leaderships;
        this.views = views;
    }

    @Override
    public <T> Flux<T> whileLeader(Function<? super Grant, ? extends Publisher<? extends T>> work) {
        return leaderships.run(name, work);
    }

    @Override
    public Optional<Grant> grant() {
        return leaderships.current(name);
    }

    @Override
    public Flux<Optional<String>> leader() {
        return views.of(state -> state.leader(name))
                .distinctUntilChanged()
                .concatMap(leader -> leaderships.lostWorkEnded(name).thenReturn(leader));
    }
}
