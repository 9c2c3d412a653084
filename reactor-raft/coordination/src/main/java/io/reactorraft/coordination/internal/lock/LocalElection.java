package io.reactorraft.coordination.internal.lock;

import io.reactorraft.coordination.Election;
import io.reactorraft.coordination.Grant;
import io.reactorraft.coordination.Leader;
import io.reactorraft.coordination.internal.backend.Backend;
import io.reactorraft.coordination.internal.state.Queries;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.ListQuery;
import io.reactorraft.coordination.proto.Query;
import java.util.Optional;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;

/** A leadership as this process sees it. */
public final class LocalElection implements Election {
    private final String name;
    private final Leaderships leaderships;
    private final Backend backend;
    private final Workers workers;

    public LocalElection(String name, Leaderships leaderships, Backend backend, Workers workers) {
        this.name = name;
        this.leaderships = leaderships;
        this.backend = backend;
        this.workers = workers;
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
        return leaders().map(leader -> leader.map(Leader::instance)).distinctUntilChanged();
    }

    @Override
    public Flux<Optional<Leader>> leaders() {
        return backend.follow(Queries.holder(Kind.LEADERSHIP, name))
                .publishOn(workers.signals(), 1)
                .map(answer -> answer.hasHolder()
                        ? Optional.of(new Leader(answer.getHolder(), answer.getFence()))
                        : Optional.<Leader>empty())
                .concatMap(leader -> leaderships.lostWorkEnded(name).thenReturn(leader));
    }

    /** The list leaves its prefix out, so this leadership comes first, with an empty name. */
    @Override
    public Flux<Boolean> contested() {
        ListQuery.Builder list =
                ListQuery.newBuilder().setSubject(ListQuery.Subject.LEADERSHIPS).setPrefix(name);
        return backend.follow(Query.newBuilder().setList(list).build())
                .publishOn(workers.signals(), 1)
                .map(answer -> answer.getNamesCount() > 0
                        && answer.getNames(0).getName().isEmpty()
                        && answer.getNames(0).getWaiting() > 0)
                .distinctUntilChanged();
    }
}
