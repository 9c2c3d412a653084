package io.reactorraft.spring.boot.internal.leader;

import java.util.function.UnaryOperator;
import reactor.core.publisher.Mono;

/**
 * Decides whether this instance campaigns for one named leadership: always, never, or only while no other instance
 * wants the leadership. {@link LeaderGuards} and {@code RememberedJobs} supply the facts, and the candidate carries the
 * decision out.
 *
 * <p>An instance that cannot run the jobs of the name must not keep the leadership from an instance that can. But it
 * still takes a leadership that no other instance wants, so that direct calls work in a test, or in the
 * {@code ApplicationRunner} of a single instance. Thread-safe.
 */
public final class CampaignPolicy {
    private final NamedLeaderships.Candidate candidate;

    /**
     * Delays a withdrawal, which is its argument, until a gap between the guarded calls of this name: see
     * {@link LeaderCalls#between}. The candidate uses this operator when it gives way to a waiting instance.
     */
    private final UnaryOperator<Mono<Void>> afterCalls;

    private Wish wish = Wish.NONE;
    private boolean isStarted;
    private boolean hasLeft;
    private boolean hasSchedule;
    private boolean canRun;
    private boolean isOutranked;
    private int campaigningJobs;

    private enum Wish {
        NONE,
        IF_UNWANTED,
        ALWAYS
    }

    CampaignPolicy(NamedLeaderships.Candidate candidate, UnaryOperator<Mono<Void>> afterCalls) {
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

    /** Notes that a method of this name has a schedule, whether or not the schedule is switched on. */
    synchronized void addSchedule() {
        hasSchedule = true;
        update();
    }

    /** Notes that this instance can run a job of this name: a schedule is switched on, and the application is ready. */
    synchronized void enable() {
        canRun = true;
        update();
    }

    /** Sets whether another instance can run all of this instance's jobs of this name, and at least one more. */
    synchronized void outrank(boolean now) {
        isOutranked = now;
        update();
    }

    /**
     * Notes that a remembered job campaigns for this leadership, for as long as the result is subscribed to. Meanwhile
     * this policy withdraws its own candidate, unless this instance is outranked, and the instance competes through the
     * job. The coordination can move a leadership to spread the jobs only if jobs alone campaign for it.
     */
    public Mono<Void> leaveToJob() {
        return Mono.using(() -> countJobs(1), count -> Mono.never(), count -> countJobs(-1));
    }

    private synchronized int countJobs(int change) {
        campaigningJobs += change;
        update();
        return campaigningJobs;
    }

    /** Freezes the decision at a shutdown. The caller withdraws the candidate once the running calls have ended. */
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
        if (campaigningJobs > 0) {
            return Wish.NONE;
        }
        return hasSchedule && !canRun ? Wish.IF_UNWANTED : Wish.ALWAYS;
    }
}
