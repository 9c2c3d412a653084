package io.reactorraft.simulation.replicas;

import io.reactorraft.Applied;
import io.reactorraft.Committed;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftPart;
import io.reactorraft.Session;
import io.reactorraft.stream.Position;
import io.reactorraft.stream.Positioned;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The ways to a state machine, which {@link RaftNode} and {@link RaftPart} have in common. */
record Door(
        Function<Long, Mono<Applied<Long>>> propose,
        Function<Flux<Long>, Flux<Applied<Long>>> proposeAll,
        Supplier<Mono<Session<Long, Long>>> session,
        Function<Long, Mono<Positioned<Long>>> proposeAt,
        Function<Supplier<Line>, Mono<Positioned<Line>>> readAt,
        BiFunction<Position, Supplier<Line>, Mono<Positioned<Line>>> readAtLeast,
        Function<Position, Flux<Committed<Long>>> committed) {

    @SuppressWarnings("unchecked") // a member with the application's ledger was built with it
    static Door of(RaftNode<?, ?> node, Machine machine) {
        RaftNode<Long, Long> own = (RaftNode<Long, Long>) node;
        return switch (machine) {
            case APPLICATION ->
                new Door(
                        own::propose,
                        own::proposeAll,
                        own::session,
                        own::proposeAt,
                        own::readAt,
                        own::readAt,
                        own::committed);
            case FIRST_PART -> of(node.part(Ledger.FirstPart.class));
            case SECOND_PART -> of(node.part(Ledger.SecondPart.class));
        };
    }

    private static Door of(RaftPart<?, Long, Long> part) {
        return new Door(
                part::propose,
                part::proposeAll,
                part::session,
                part::proposeAt,
                query -> part.readAt(state -> query.get()),
                (atLeast, query) -> part.readAt(atLeast, state -> query.get()),
                part::committed);
    }
}
