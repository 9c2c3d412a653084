package io.reactorraft.internal.context;

import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoOperator;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/**
 * Wraps a {@code Mono} that a service has returned. The subscription counts as code of the service, and the signals
 * count as code of the node. {@link ErrorWatch} has the rules.
 */
final class WatchedMono<T> extends MonoOperator<T, T> {
    private final ErrorWatch errors;

    WatchedMono(Mono<T> source, ErrorWatch errors) {
        super(source);
        this.errors = errors;
    }

    @Override
    public void subscribe(CoreSubscriber<? super T> actual) {
        errors.asService(() -> source.subscribe(new Signals(actual)));
    }

    private final class Signals implements CoreSubscriber<T>, Subscription {
        private final CoreSubscriber<? super T> actual;
        private Subscription toService = Operators.emptySubscription();

        Signals(CoreSubscriber<? super T> actual) {
            this.actual = actual;
        }

        @Override
        public Context currentContext() {
            return actual.currentContext();
        }

        @Override
        public void onSubscribe(Subscription subscription) {
            toService = subscription;
            errors.asNode(() -> actual.onSubscribe(this));
        }

        @Override
        public void onNext(T value) {
            errors.asNode(() -> actual.onNext(value));
        }

        @Override
        public void onError(Throwable failure) {
            errors.signalled(failure);
            errors.asNode(() -> actual.onError(failure));
        }

        @Override
        public void onComplete() {
            errors.asNode(actual::onComplete);
        }

        @Override
        public void request(long n) {
            errors.asService(() -> toService.request(n));
        }

        @Override
        public void cancel() {
            errors.asService(toService::cancel);
        }
    }
}
