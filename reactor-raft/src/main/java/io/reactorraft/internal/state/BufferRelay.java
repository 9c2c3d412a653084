package io.reactorraft.internal.state;

import java.nio.ByteBuffer;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/** Passes the signals of a snapshot on to its subscriber. A subclass decides how requests and the cancel reach the source. */
abstract class BufferRelay implements CoreSubscriber<ByteBuffer>, Subscription {
    private final CoreSubscriber<? super ByteBuffer> actual;
    volatile Subscription toSource = Operators.emptySubscription();

    BufferRelay(CoreSubscriber<? super ByteBuffer> actual) {
        this.actual = actual;
    }

    @Override
    public Context currentContext() {
        return actual.currentContext();
    }

    @Override
    public void onSubscribe(Subscription subscription) {
        toSource = subscription;
        actual.onSubscribe(this);
    }

    @Override
    public void onNext(ByteBuffer buffer) {
        actual.onNext(buffer);
    }

    @Override
    public void onError(Throwable failure) {
        actual.onError(failure);
    }

    @Override
    public void onComplete() {
        actual.onComplete();
    }
}
