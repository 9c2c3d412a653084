package io.reactorraft.internal.node;

import io.reactorraft.internal.log.LogQueue;
import io.reactorraft.internal.loop.Ticker;
import io.reactorraft.internal.proposal.CheckWriter;
import io.reactorraft.internal.sleep.GroupSleep;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Decides when a sleeping node takes its next tick: at the earliest deadline of its components, or soon after anything but a lone write or
 * read has happened to it. Such a tick lets no time pass for the core, so the other members notice nothing. On the loop's thread.
 */
final class SleepingTicks {
    private final Ticker ticker;
    private final PeerSurvey survey;
    private final GroupSleep sleep;

    /** For each component, the nanoseconds until it needs a tick. Those that are missing keep the node awake, see {@link SleepConditions}. */
    private final List<LongSupplier> deadlines;

    /** Right after a write that is usual, and the host's poll finds it if it lasts. So only a tick looks. */
    private final BooleanSupplier hasSignals;

    private final long tickNanos;
    private final int restTicks;
    private boolean isNextFar;
    private boolean owesTick;

    SleepingTicks(
            NodeComponents<?, ?> parts,
            Ticker ticker,
            LogQueue log,
            CheckWriter checks,
            PeerSurvey survey,
            GroupSleep sleep) {
        this.sleep = sleep;
        this.ticker = ticker;
        this.survey = survey;
        this.deadlines = List.of(
                nowUnless(parts.proposals()::isIdle),
                nowUnless(parts.reads()::isIdle),
                log::nanosUntilDue,
                nowUnless(() -> parts.applier()
                        .application()
                        .checks()
                        .alarms(parts.applier().view())
                        .isEmpty()),
                checks::nanosUntilDue,
                parts.snapshots()::nanosUntilDue,
                survey::nanosUntilDue);
        this.hasSignals = () -> parts.streams().needsTick() || parts.health().needsTick(parts.applier());
        this.tickNanos = parts.node().config().heartbeatInterval().toNanos();
        this.restTicks = Ticker.restTicks(parts.node().config());
    }

    private static LongSupplier nowUnless(BooleanSupplier isIdle) {
        return () -> isIdle.getAsBoolean() ? Long.MAX_VALUE : 0;
    }

    /**
     * At the end of a turn after which the node sleeps. A turn without a tick may have brought work of which no deadline knows yet. A
     * write brings none, and its tick would cost more than the write, because it touches every component.
     */
    void afterTurn(boolean hasTicked, boolean isTickAwaited) {
        boolean hasJustSettled = sleep.hasJustSettled();
        boolean isOfWrite = (hasJustSettled || sleep.isDisturbed()) && !sleep.wasAlerted();
        if (!hasTicked) {
            survey.stirred(isOfWrite);
        }
        owesTick = !hasTicked && (owesTick || !isOfWrite);
        if (hasTicked ? isTickAwaited || sleep.isDisturbed() : isTickAwaited && ticker.awaitsSeveral()) {
            awaitNext();
        } else if (hasTicked) {
            await(hasSignals.getAsBoolean() ? 1 : ticksUntilDue());
        } else if (hasJustSettled && !owesTick && !isTickAwaited) {
            postponeIfIdle();
        } else if (isNextFar) {
            await(restTicks);
        }
    }

    /** A tick that is near is never moved to another near time, or steady writes would keep it away. */
    private void postponeIfIdle() {
        long ticks = ticksUntilDue();
        if (ticks > restTicks || isNextFar) {
            await(ticks);
        }
    }

    private long ticksUntilDue() {
        long nanos = Long.MAX_VALUE;
        for (LongSupplier deadline : deadlines) {
            nanos = Math.min(nanos, deadline.getAsLong());
        }
        return nanos / tickNanos + 1;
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
