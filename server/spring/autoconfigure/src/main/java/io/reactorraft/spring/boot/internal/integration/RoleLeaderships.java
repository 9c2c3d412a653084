package io.reactorraft.spring.boot.internal.integration;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.springframework.context.SmartLifecycle;

/** Campaigns for the leaderships of all roles while the application runs. */
public final class RoleLeaderships implements SmartLifecycle {
    private final List<String> names;
    private final Function<String, RoleLeadership> toRole;
    private List<RoleLeadership> roles = List.of();
    private volatile boolean running;

    /** @param toRole is called when the application starts, since each role has a thread */
    public RoleLeaderships(List<String> names, Function<String, RoleLeadership> toRole) {
        this.names = names;
        this.toRole = toRole;
    }

    @Override
    public void start() {
        running = true;
        roles = names.stream().map(toRole).toList();
        roles.forEach(RoleLeadership::stand);
    }

    @Override
    public void stop() {
        stop(() -> {});
    }

    @Override
    public void stop(Runnable callback) {
        running = false;
        AtomicInteger left = new AtomicInteger(roles.size() + 1);
        Runnable next = () -> {
            if (left.decrementAndGet() == 0) {
                callback.run();
            }
        };
        roles.forEach(role -> role.leave(next));
        next.run(); // there may be no roles
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** After all endpoints are there, and before any of them stops by itself. */
    @Override
    public int getPhase() {
        return Integer.MAX_VALUE;
    }
}
