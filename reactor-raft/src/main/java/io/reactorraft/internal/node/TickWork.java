package io.reactorraft.internal.node;

import io.reactorraft.core.RawNode;
import io.reactorraft.internal.leadership.FastFailover;
import io.reactorraft.internal.leadership.TieBreaker;
import io.reactorraft.internal.log.LogQueue;
import io.reactorraft.internal.loop.RunLoop;
import io.reactorraft.internal.loop.Ticker;
import io.reactorraft.internal.proposal.CheckWriter;
import io.reactorraft.internal.read.LeaseKeeping;
import io.reactorraft.internal.rollout.SettingsAgreement;
import io.reactorraft.internal.sleep.GroupSleep;

/**
 * Does a running node's periodic work at each tick, and decides when the next tick is due: one tick after the other
 * while there is work, several at once while the node rests, and only at the deadlines of its components while it sleeps.
 *
 * <p>Ticks that have passed are over before the loop reads the messages that came meanwhile, so none of them counts
 * against a message that only waited to be read. The tick that was awaited comes after the messages. On the loop's
 * thread.
 */
final class TickWork implements RunLoop.Turn {
    private final NodeComponents<?, ?> parts;
    private final Ticker ticker;
    private final LeaseKeeping leases;
    private final LogQueue log;
    private final FastFailover lostLeader;
    private final TieBreaker tieBreaker;
    private final PeerSurvey survey;
    private final SettingsAgreement agreement;
    private final CheckWriter checks;
    private final GroupSleep sleep;
    private final SleepingTicks sleepingTicks;
    private boolean hasTicked; // in this turn

    TickWork(
            NodeComponents<?, ?> parts,
            Ticker ticker,
            LeaseKeeping leases,
            LogQueue log,
            FastFailover lostLeader,
            TieBreaker tieBreaker,
            PeerSurvey survey,
            GroupSleep sleep) {
        this.parts = parts;
        this.ticker = ticker;
        this.leases = leases;
        this.log = log;
        this.lostLeader = lostLeader;
        this.tieBreaker = tieBreaker;
        this.survey = survey;
        this.agreement = new SettingsAgreement(
                parts.node(),
                parts.directory(),
                parts.applier(),
                parts.clock(),
                parts.proposals().support().survey(),
                parts.proposals()::proposeOwn);
        this.checks = new CheckWriter(
                parts.node(), parts.applier(), parts.proposals().support().entryLimit(), parts.leadership()::latest);
        this.sleep = sleep;
        this.sleepingTicks = new SleepingTicks(parts, ticker, log, checks, survey, sleep);
        parts.handover().beforeEachTransfer(checks::write); // the next leader cannot know what this one has answered
    }

    /** Ticks that passed while the node rested: only what counts time happens at these. */
    @Override
    public void beforeEvents(RawNode core) {
        hasTicked = false;
        if (sleep.isAsleep()) {
            sleep.beforeEvents(core);
            if (!sleep.isAsleep()) {
                sleepingTicks.awaitNext();
            }
            return;
        }
        for (int ticks = ticker.takePassed(); ticks > 0; ticks--) {
            parts.health().passTime(core);
            parts.members().tick(core);
            parts.peers().passTime(core);
            tieBreaker.passTime(core);
        }
    }

    /** The awaited tick has passed. */
    void tick(RawNode core) {
        leases.update(core);
        log.tick(core, sleep.isAsleep());
        parts.health().tick(core, log, parts.applier(), parts.snapshots());
        if (!sleep.isAsleep()) {
            tieBreaker.passTime(core);
            parts.health().passTime(core);
        }
        parts.handover().tick(core);
        parts.transfer().tick(core);
        lostLeader.tick(core);
        tieBreaker.askIfDue(core);
        if (parts.leadership().latest().leading()) {
            if (agreement.needsFreshClocks()) {
                survey.listen(core);
            }
            agreement.tick(core.term(), parts.proposals().awaitingVersions(), sleep.absent());
            checks.tick(core);
            parts.members().lead(core);
        } else if (parts.node().lease().isElected()) {
            parts.members().lead(core); // members still stop, and take over from a leader that cannot reach the store
        }
        parts.snapshots().tick(core);
        parts.status().showCatchUps(parts.snapshots().catchUps().status());
        parts.proposals().tick();
        parts.reads().tick(core);
        if (!sleep.isAsleep() || parts.streams().needsTick()) {
            parts.streams().tick(); // Its task on the signal thread would call for the next tick.
        }
        survey.tick(core, sleep.isAsleep());
        parts.members().tick(core);
        parts.peers().tick(core);
        hasTicked = true;
        if (!sleep.isAsleep()) { // or else the end of the turn awaits the next tick
            ticker.await(isTickAwaited() ? 1 : core.restTicks());
        }
    }

    /** Whether somebody waits for the next tick, so that the node may not rest. */
    private boolean isTickAwaited() {
        return parts.proposals().awaitsTick() || parts.members().awaitsTick();
    }

    /** At the end of the turn, which may have brought work. */
    @Override
    public boolean take(RawNode core) {
        leases.wakeAfterPromises(core);
        tieBreaker.follow(core);
        checks.joinWrite(core);
        boolean wasAsleep = sleep.isAsleep();
        sleep.afterEvents(core, hasTicked);
        if (sleep.isAsleep()) {
            if (sleep.hasJustSettled() && parts.leadership().latest().leading()) {
                checks.tick(core); // so that the check has its deadline
            }
            sleepingTicks.afterTurn(hasTicked && wasAsleep, isTickAwaited());
        } else if (wasAsleep) {
            sleepingTicks.awaitNext();
        } else if (ticker.awaitsSeveral() && (core.restTicks() == 1 || isTickAwaited())) {
            ticker.awaitNext();
        }
        return false;
    }
}
