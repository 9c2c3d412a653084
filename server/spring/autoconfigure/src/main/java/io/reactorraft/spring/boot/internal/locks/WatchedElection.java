package io.reactorraft.spring.boot.internal.locks;

import io.reactorraft.coordination.Election;
import io.reactorraft.coordination.Grant;
import io.reactorraft.coordination.Leader;
import java.util.Optional;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;

/** A leadership of a {@link WatchedCoordination}. */
class WatchedElection implements Election {
    private final Election election;
    private final CoordinationCalls calls;

    WatchedElection(Election election, CoordinationCalls calls) {
        this.election = election;
        this.calls = calls;
    }

    @Override
    public <T> Flux<T> whileLeader(Function<? super Grant, ? extends Publisher<? extends T>> work) {
        return calls.stream(election.whileLeader(work));
    }

    @Override
    public Optional<Grant> grant() {
        return election.grant();
    }

    @Override
    public Flux<Optional<String>> leader() {
        return calls.stream(election.leader());
    }

    @Override
    public Flux<Optional<Leader>> leaders() {
        return calls.stream(election.leaders());
    }

    @Override
    public Flux<Boolean> contested() {
        return calls.stream(election.contested());
    }
}
