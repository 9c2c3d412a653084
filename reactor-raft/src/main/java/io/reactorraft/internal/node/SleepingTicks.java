package io.reactorraft.internal.node;

import io.reactorraft.internal.log.LogQueue;
import io.reactorraft.internal.loop.Ticker;
import io.reactorraft.internal.proposal.CheckWriter;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Decides when a sleeping node takes its next tick: at the earliest deadline of its components, or soon after anything else has happened
 * to it. Such a tick lets no time pass for the core, so the other members notice nothing. On the loop's thread.
 */
final class SleepingTicks {
    private final Ticker ticker;
    private final PeerSurvey survey;

    /** For each component, the nanoseconds until it needs a tick. Those that are missing keep the node awake, see {@link SleepConditions}. */
    private final List<LongSupplier> deadlines;

    private final long tickNanos;
    private final int restTicks;
    private boolean isNextFar;

    SleepingTicks(
            NodeComponents<?, ?> parts,
            Ticker ticker,
            LogQueue log,
            CheckWriter checks,
            PeerSurvey survey) {
        this.ticker = ticker;
        this.survey = survey;
        this.deadlines = List.of(
                nowUnless(parts.proposals()::isIdle),
                nowUnless(parts.reads()::isIdle),
                log::nanosUntilDue,
                checks::nanosUntilDue,
                nowUnless(() -> !parts.streams().needsTick()),
                nowUnless(() -> !parts.health().needsTick(parts.applier())),
                parts.snapshots()::nanosUntilDue,
                survey::nanosUntilDue);
        this.tickNanos = parts.node().config().heartbeatInterval().toNanos();
        this.restTicks = Ticker.restTicks(parts.node().config());
    }

    private static LongSupplier nowUnless(BooleanSupplier isIdle) {
        return () -> isIdle.getAsBoolean() ? Long.MAX_VALUE : 0;
    }

    /** At the end of a turn after which the node sleeps. A turn without a tick may have brought work of which no deadline knows yet. */
    void afterTurn(boolean hasTicked, boolean isTickAwaited) {
        if (!hasTicked) {
            survey.stirred();
        }
        if (isTickAwaited && (hasTicked || ticker.awaitsSeveral())) {
            awaitNext();
        } else if (hasTicked) {
            await(deadlines.stream().mapToLong(LongSupplier::getAsLong).min().orElseThrow() / tickNanos + 1);
        } else if (isNextFar) {
            await(restTicks);
        }
    }

    /** A component that has work gets as many ticks as in a node at rest. */
    private void await(long ticks) {
        isNextFar = ticks > restTicks;
        ticker.await(isNextFar ? (int) Math.min(ticks, Integer.MAX_VALUE) : restTicks);
    }

    /** The node has woken, or somebody waits for the next tick. The ticks that it has slept through do not count. */
    void awaitNext() {
        isNextFar = false;
        ticker.await(1);
    }
}
