package io.reactorraft.client.internal.calls;

import io.reactorraft.RaftException;
import io.reactorraft.client.internal.connection.Failure;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** One request through all its tries. It knows whether a try may have taken effect. One try at a time. */
public final class Call {
    private final Effect effect;
    private volatile boolean underWay;
    private volatile boolean unknown;
    private volatile boolean concluded;
    private volatile @Nullable Failure lastFailure;

    /** The effect that sending the request a second time would have. */
    public enum Effect {
        /** The request changes nothing. */
        READ,
        /** A second copy changes nothing more. */
        REPEATABLE,
        /** The request is not sent again once it may have taken effect. */
        UNREPEATABLE
    }

    public Call(Effect effect) {
        this.effect = effect;
    }

    /** Marks the request that has the effect, among all that a try asks of a server. */
    public <T> Mono<T> sending(Mono<T> request) {
        return Mono.defer(() -> begin(request)).doOnError(error -> {
            if (!(error instanceof Failure failure) || failure.isUnknown()) {
                unknown = true;
            }
            underWay = false;
        });
    }

    /** A timeout may conclude on another thread before its cancel arrives here. Each side writes its flag before it reads the other's. */
    private <T> Mono<T> begin(Mono<T> request) {
        underWay = true;
        return concluded ? Mono.never() : request;
    }

    public boolean mayHaveTakenEffect() {
        return effect != Effect.READ && (underWay || unknown);
    }

    /** Notes the failure, and answers whether to try again. */
    public boolean survives(Failure failure) {
        lastFailure = failure;
        return failure.isTransient() && !(effect == Effect.UNREPEATABLE && unknown);
    }

    @Nullable
    Failure lastFailure() {
        return lastFailure;
    }

    /** What the caller is told. After a try with an unknown outcome, no later refusal proves that nothing was done. */
    Throwable conclude(Throwable error) {
        concluded = true;
        if (mayHaveTakenEffect()) {
            return new RaftException.OutcomeUnknown(
                    "the change may have been applied, or may be yet: " + error.getMessage());
        }
        return error instanceof Failure failure ? failure.toError() : error;
    }
}
