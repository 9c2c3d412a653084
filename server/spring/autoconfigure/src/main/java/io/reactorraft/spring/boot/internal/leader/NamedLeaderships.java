package io.reactorraft.spring.boot.internal.leader;

import java.util.Optional;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Stands for leaderships with a name. The bean is there if the application has {@code reactor-raft-coordination}. Without it, nothing here
 * refers to the classes of that library.
 */
public interface NamedLeaderships {

    /** A leadership for which this instance does not stand yet. */
    Candidate candidate(String name);

    /** This instance as a candidate for one leadership. */
    interface Candidate extends RequiredLeadership {

        /** Wants the leadership from now on, until {@link #withdraw}. */
        void stand();

        /**
         * Wants the leadership only while no other instance does, until {@link #stand} or {@link #withdraw}.
         *
         * @param afterCalls runs its argument once no call runs under the leadership
         */
        default void standIfUnwanted(Function<Mono<Void>, Mono<Void>> afterCalls) {
            stand();
        }

        /** Completes once this instance has had the leadership. */
        default Mono<Void> hasLed() {
            return decided();
        }

        /** Gives the leadership up, or the wish for it. Another instance can have it at once. */
        void withdraw();

        /** The id of the instance that leads: now, then at each change. */
        default Flux<Optional<String>> leader() {
            return Flux.just(Optional.empty());
        }

        /** Completes once this instance leads, or another one does. */
        Mono<Void> decided();
    }
}
