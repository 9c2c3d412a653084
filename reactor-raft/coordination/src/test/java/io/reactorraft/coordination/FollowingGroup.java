package io.reactorraft.coordination;

import io.reactorraft.coordination.internal.replica.Group;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/** A node that is ready at once, never leads and never ends. A test says how it answers. */
public abstract class FollowingGroup implements Group {

    @Override
    public String id() {
        return "one";
    }

    @Override
    public Mono<Void> ready() {
        return Mono.empty();
    }

    @Override
    public Mono<Void> ended() {
        return Mono.never();
    }

    @Override
    public boolean leads() {
        return false;
    }

    @Override
    public void beforeStop(Supplier<Mono<Void>> work) {}
}
