package io.reactorraft.testkit.internal.cluster;

import io.reactorraft.Member;
import io.reactorraft.Membership;
import io.reactorraft.RaftException;
import io.reactorraft.testkit.Happening;
import io.reactorraft.testkit.internal.world.Dice;
import io.reactorraft.testkit.internal.world.LoggedMembers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import reactor.core.publisher.Mono;

/** Asks any node to change the members, and holds it to its answer: there is one in time, and "done" is true by the log. */
final class MembershipQuestions<C, R> {
    private static final long ANSWER_LATE_NANOS = TimeUnit.SECONDS.toNanos(13);

    /** The process that was asked is gone by then. */
    static final long GIVE_UP_NANOS = TimeUnit.SECONDS.toNanos(25);

    private final SimulatedGroup<C, R> group;
    private final LoggedConfigurations logged;
    private final Dice dice;
    private final Predicate<String> knowsNobody;
    private final long answerNanos;
    private long questions;
    private int open;
    private boolean uncertain;

    /**
     * Nothing was asked yet.
     *
     * @param knowsNobody whether it makes no sense to ask this member
     */
    MembershipQuestions(
            SimulatedGroup<C, R> group,
            Plan<C, R> plan,
            LoggedConfigurations logged,
            Dice dice,
            Predicate<String> knowsNobody) {
        this.group = group;
        this.logged = logged;
        this.dice = dice;
        this.knowsNobody = knowsNobody;
        long limit = plan.config().requestTimeout().toNanos();
        this.answerNanos = limit + limit / 10 + ANSWER_LATE_NANOS;
    }

    /** Whether a change may be under way of which the log says nothing yet. */
    boolean mayChangeSomething() {
        return open > 0 || uncertain;
    }

    /** Time has passed in which nothing went wrong: whatever had no clear answer is done by now, or never will be. */
    void settled() {
        uncertain = false;
    }

    boolean isAnyOpen() {
        return open > 0;
    }

    /**
     * Asks somebody.
     *
     * @param made what the log must have held if the answer is "done"
     */
    void ask(
            String what,
            Function<Membership, Mono<List<Member>>> call,
            Predicate<LoggedMembers> made,
            Consumer<List<Member>> done,
            Consumer<Throwable> failed) {
        List<String> running = new ArrayList<>(group.running());
        running.removeIf(knowsNobody);
        if (running.isEmpty()) {
            failed.accept(new RaftException.Stopped("nobody runs", null));
            return;
        }
        SimulatedMember<C, R> asked = group.member(dice.oneOf(running));
        long since = logged.lastIndex();
        long number = ++questions;
        boolean[] answered = {false};
        open++;
        group.story().count(Happening.CHANGE_ASKED);
        group.story().tell(asked.id(), -60, number, () -> "is asked to " + what + " (change " + number + ")");
        call.apply(asked.node().membership())
                .subscribe(
                        members -> {
                            answered(asked, number, answered, "done: " + members.size() + " members");
                            uncertain = false;
                            group.story().count(Happening.CHANGE_DONE);
                            if (!logged.heldSince(since, made)) {
                                violation(asked.id() + " says that it is done to " + what + ", and the log has "
                                        + logged.latest());
                            }
                            done.accept(members);
                        },
                        error -> {
                            answered(asked, number, answered, String.valueOf(error));
                            uncertain |= error instanceof RaftException.OutcomeUnknown;
                            group.story().count(Happening.CHANGE_NOT_DONE);
                            if (!(error instanceof RaftException)) {
                                violation("who asked " + asked.id() + " to " + what + " is told what is no answer: "
                                        + error);
                            }
                            failed.accept(error);
                        });
        asked.patience(answerNanos).await(() -> answered[0], () -> {
            violation(asked.id() + " has not answered for " + TimeUnit.NANOSECONDS.toSeconds(answerNanos)
                    + " s who asked it to " + what);
        });
        group.time().after(GIVE_UP_NANOS, () -> {
            if (!answered[0]) { // its process is gone
                answered[0] = true;
                open--;
                uncertain = true;
            }
        });
    }

    private void answered(SimulatedMember<C, R> asked, long number, boolean[] answered, String how) {
        group.story().tell(asked.id(), -61, number, () -> "answers change " + number + ": " + how);
        if (!answered[0]) {
            answered[0] = true;
            open--;
        }
    }

    private void violation(String what) {
        group.story().violation(what);
    }
}
