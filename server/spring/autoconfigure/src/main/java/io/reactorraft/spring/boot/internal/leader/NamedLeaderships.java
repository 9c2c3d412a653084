package io.reactorraft.spring.boot.internal.leader;

import java.util.Optional;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Creates the candidates for named leaderships, as in {@code @LeaderOnly("invoices")}. The bean exists only if the
 * application has {@code reactor-raft-coordination}. This interface names no class of that library, so that
 * {@link LeaderGuards} also works without the library. {@link NamedCandidate} implements the candidates.
 */
public interface NamedLeaderships {

    /** Returns a candidate for this leadership, which does not campaign yet. */
    Candidate candidate(String name);

    /** This instance as a candidate for one leadership. */
    interface Candidate extends RequiredLeadership {

        /** Campaigns for the leadership until {@link #withdraw}. */
        void stand();

        /**
         * Campaigns only while no other instance wants the leadership, until {@link #stand} or {@link #withdraw}.
         *
         * @param afterCalls delays the withdrawal, which is its argument, until no call runs under the leadership
         */
        default void standIfUnwanted(Function<Mono<Void>, Mono<Void>> afterCalls) {
            stand();
        }

        /** Completes once this instance has had the leadership. */
        default Mono<Void> hasLed() {
            return decided();
        }

        /** Ends the campaign, and gives the leadership up if it is held. Another instance can have it at once. */
        void withdraw();

        /** Emits the id of the instance that leads, at once and at each change. */
        default Flux<Optional<String>> leader() {
            return Flux.just(Optional.empty());
        }

        /** Completes once any instance holds the leadership. */
        Mono<Void> decided();
    }
}
