package io.reactorraft.spring.boot.internal.integration;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Election;
import io.reactorraft.coordination.Grant;
import io.reactorraft.coordination.internal.backend.Candidate;
import io.reactorraft.coordination.internal.leadership.LeaderThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/**
 * The leadership for a role of Spring Integration, whose listeners start and stop the endpoints of the role. They may block, and are told one
 * thing at a time, on a thread of the role's own. If this instance gives the leadership up itself, they have returned before another one can have it.
 */
public final class RoleLeadership implements Context {
    private static final Logger LOG = LoggerFactory.getLogger(RoleLeadership.class);

    private final String role;
    private final Election election;
    private final Candidate candidate;
    private final ApplicationEventPublisher events;
    private final ExecutorService listeners;
    private volatile @Nullable Grant latest; // may have ended
    private volatile boolean
            isWithdrawing; // then the endpoints have stopped, and their thread must not wait for itself
    private @Nullable Boolean told; // whether it leads, as the listeners know it; null: they know nothing

    public RoleLeadership(String role, Coordination coordination, ApplicationEventPublisher events) {
        this.role = role;
        this.events = events;
        this.listeners = Executors.newSingleThreadExecutor(LeaderThreads.daemons("raft-role-" + role));
        this.election = coordination.leadership(role);
        this.candidate = new Candidate(role, Flux.defer(() -> election.whileLeader(this::lead)), Schedulers.parallel());
    }

    private Flux<Void> lead(Grant grant) {
        latest = grant;
        changed(true);
        return Flux.<Void>never().doFinally(signal -> changed(false));
    }

    /** The leadership is given back when this returns, so a loss waits until the endpoints have stopped. */
    private void changed(boolean leads) {
        CompletableFuture<Void> heard = new CompletableFuture<>();
        boolean isQueued = next(() -> {
            try {
                tell(leads && !listeners.isShutdown() && isLeader());
            } finally {
                heard.complete(null);
            }
        });
        if (isQueued && !leads && !isWithdrawing && !Schedulers.isInNonBlockingThread()) {
            heard.join();
        }
    }

    /** Endpoints that have started by themselves are stopped first. */
    void stand() {
        next(() -> {
            tell(false);
            candidate.stand();
        });
    }

    /** Stops the endpoints, then lets others lead, then calls back. */
    void leave(Runnable callback) {
        next(() -> {
            listeners.shutdown();
            withdraw();
            callback.run();
        });
    }

    private void withdraw() {
        tell(false);
        isWithdrawing = true;
        candidate.withdraw();
        isWithdrawing = false;
    }

    /** Whether the task will run. */
    private boolean next(Runnable task) {
        try {
            listeners.execute(task);
            return true;
        } catch (RejectedExecutionException left) {
            LOG.debug("The listeners of role '{}' have heard of its end already", role);
            return false;
        }
    }

    private void tell(boolean leads) {
        if (told == null || told != leads) {
            told = leads;
            try {
                events.publishEvent(
                        leads ? new OnGrantedEvent(this, this, role) : new OnRevokedEvent(this, this, role));
            } catch (Throwable failed) { // the end of the leadership is published all the same
                LOG.error("A listener failed when the role '{}' was {}", role, leads ? "granted" : "revoked", failed);
            }
        }
    }

    @Override
    public boolean isLeader() {
        return election.grant().filter(grant -> grant.equals(latest)).isPresent();
    }

    @Override
    public void yield() {
        next(() -> {
            withdraw();
            if (!listeners.isShutdown()) {
                candidate.stand();
            }
        });
    }

    @Override
    public String getRole() {
        return role;
    }
}
