package io.reactorraft.spring.boot;

import io.reactorraft.Leadership;
import io.reactorraft.Role;
import io.reactorraft.spring.RaftLeadership;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/** A leadership that a test gives and takes. */
public final class SettableLeadership implements RaftLeadership {
    private final Sinks.Many<Leadership> changes = Sinks.many().replay().latest();
    private volatile Leadership current = new Leadership("default", 0, Role.FOLLOWER, null);

    public SettableLeadership() {
        changes.tryEmitNext(current).orThrow();
    }

    public void lead(long term) {
        show(new Leadership("default", term, Role.LEADER, "n1"));
    }

    public void follow(long term) {
        show(new Leadership("default", term, Role.FOLLOWER, "n2"));
    }

    /** Another member leads, and {@link #current} has yet to show it. */
    void followSoon(long term) {
        changes.tryEmitNext(new Leadership("default", term, Role.FOLLOWER, "n2"))
                .orThrow();
    }

    public void end() {
        changes.tryEmitComplete().orThrow();
    }

    private void show(Leadership leadership) {
        current = leadership;
        changes.tryEmitNext(leadership).orThrow();
    }

    @Override
    public Leadership current() {
        return current;
    }

    @Override
    public Flux<Leadership> changes() {
        return changes.asFlux();
    }
}
