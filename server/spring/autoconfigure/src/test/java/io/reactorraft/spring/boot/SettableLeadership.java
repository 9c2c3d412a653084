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

    /** The group's lease has run out. */
    void loseLease() {
        show(new Leadership("default", current.term(), Role.CANDIDATE, null));
    }

    /** The group's lease has run out, and {@link #changes} has yet to show it. */
    public void loseLeaseSilently() {
        current = new Leadership("default", current.term(), Role.CANDIDATE, null);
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
