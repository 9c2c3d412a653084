package io.reactorraft.spring.boot.internal.leader;

import java.util.function.UnaryOperator;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Decides how this instance stands for one leadership with a name. An instance that cannot run the jobs of the name takes the leadership
 * only while no other instance wants it, so direct calls still work in a test, or in the runner of a lone instance. Thread-safe.
 */
public final class NamedStanding {
    private final NamedLeaderships.Candidate candidate;
    private final UnaryOperator<Mono<Void>> afterCalls;
    private final Sinks.Many<Boolean> fit = Sinks.many().replay().latestOrDefault(true);
    private Wish wish = Wish.NONE;
    private boolean isStarted;
    private boolean hasLeft;
    private boolean hasSchedule;
    private boolean canRun;
    private boolean isOutranked;
    private int standingJobs;

    private enum Wish {
        NONE,
        IF_UNWANTED,
        ALWAYS
    }

    NamedStanding(NamedLeaderships.Candidate candidate, UnaryOperator<Mono<Void>> afterCalls) {
        this.candidate = candidate;
        this.afterCalls = afterCalls;
    }

    public NamedLeaderships.Candidate candidate() {
        return candidate;
    }

    synchronized void start() {
        isStarted = true;
        update();
    }

    /** A method of this name has a schedule, switched on or not. */
    synchronized void addSchedule() {
        hasSchedule = true;
        update();
    }

    /** A schedule is switched on, and the application is ready. */
    synchronized void enable() {
        canRun = true;
        update();
    }

    /** @param now whether another instance can run all that this one can under the name, and more */
    synchronized void outrank(boolean now) {
        if (now != isOutranked) {
            isOutranked = now;
            fit.tryEmitNext(!now);
            update();
        }
    }

    /** Whether no other instance outranks this one: now, then at each change. */
    public Flux<Boolean> fit() {
        return fit.asFlux();
    }

    /** While subscribed, a remembered job stands in this one's place, so that the group can move the leadership. */
    public Mono<Void> leaveToJob() {
        return Mono.using(() -> countJobs(1), count -> Mono.never(), count -> countJobs(-1));
    }

    private synchronized int countJobs(int change) {
        standingJobs += change;
        update();
        return standingJobs;
    }

    /** Changes nothing from now on. The caller withdraws once the calls have ended. */
    synchronized void leave() {
        hasLeft = true;
    }

    private void update() {
        Wish next = next();
        if (!isStarted || hasLeft || next == wish) {
            return;
        }
        wish = next;
        switch (next) {
            case NONE -> candidate.withdraw();
            case IF_UNWANTED -> candidate.standIfUnwanted(afterCalls);
            case ALWAYS -> candidate.stand();
        }
    }

    private Wish next() {
        if (isOutranked) {
            return Wish.IF_UNWANTED;
        }
        if (standingJobs > 0) {
            return Wish.NONE;
        }
        return hasSchedule && !canRun ? Wish.IF_UNWANTED : Wish.ALWAYS;
    }
}
