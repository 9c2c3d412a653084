package io.reactorraft.internal.apply;

import io.reactorraft.Alarm;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.internal.threads.SerialQueue;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds the state of a halted member of a self-managing group, as it was before the entry that failed.
 *
 * <p>Such a member's log is deleted when the member ends, so its acknowledged writes survive only in the state. The
 * failed entry may have had half its effect on that state. So it needs a {@link Rebuild} up to the entry
 * before. That happens at the halt, because a stop has little time. The applier stays halted, and
 * only a skip frees it.
 *
 * <p><b>Threads.</b> Apply thread, but for {@link #alarms}, {@link #isRebuilt} and {@link #delaysEnd}.
 */
public final class HaltedState {

    private static final Logger LOG = LoggerFactory.getLogger(HaltedState.class);

    /** How long a stop waits for a state that is being rebuilt, in addition to its grace period. */
    public static final Duration STOP_PATIENCE = Duration.ofSeconds(10);

    /** How often an applier that is to end checks whether its state is whole. */
    private static final long POLL_MILLIS = 10;

    private final NodeContext node;
    private final ReplicatedState state;
    private final ApplierStages stages;
    private final SerialQueue applyThread;
    private final Rebuild rebuild;
    private final Supplier<AppliedView> shown;
    private final BooleanSupplier isCutOff;

    /** Only a standalone node can have both a discovery and a {@code DiskStateMachine}, and nobody inherits its state. */
    private final boolean isNeeded;

    /** The index of the entry at which the applier halted last, or 0 if it never has. */
    private volatile long haltedIndex;

    private volatile boolean isWhole;

    /** Why the state could not be rebuilt after the present halt, or empty. */
    private volatile String failure = "";

    private volatile @Nullable Runnable waitingEnd;

    HaltedState(
            NodeContext node,
            ReplicatedState state,
            ApplierStages stages,
            SerialQueue applyThread,
            Rebuild rebuild,
            Supplier<AppliedView> shown,
            BooleanSupplier isCutOff) {
        this.node = node;
        this.state = state;
        this.stages = stages;
        this.applyThread = applyThread;
        this.rebuild = rebuild;
        this.shown = shown;
        this.isCutOff = isCutOff;
        this.isNeeded =
                !node.settings().policy().keepsItsLog() && state.machines().store() == null;
    }

    /** Forgets the outcome of the last halt. It comes first at a halt, because the later steps may run out of memory. */
    void forget() {
        isWhole = false;
        failure = "";
    }

    /** Begins to rebuild the state, after the applier has halted. */
    void rebuild(ApplierHalt at) {
        haltedIndex = at.index();
        // A state that differs from the group's must be neither saved nor passed on. Skipping may still undo an entry.
        if (!isNeeded || at.hasOtherState()) {
            return;
        }
        if (isRewound()) {
            failed("it had applied that entry and later ones before");
        } else {
            rebuild.upTo(at.index(), this::failed);
        }
    }

    void rebuilt() {
        LOG.info("{} has rebuilt its state up to index {}, and stays halted", prefix(), haltedIndex - 1);
        isWhole = true;
    }

    /** Gives up. The reason completes a sentence that ends with "because". */
    void failed(String why) {
        failure = "has halted at index " + haltedIndex + ", and cannot rebuild its state from before that"
                + " entry, because " + why + ". So it can neither save its state nor pass it on to the next group."
                + " Unless another instance has the state, acknowledged writes are lost when this member ends";
        LOG.error("{} {}", prefix(), failure);
    }

    /** Whether the state is older than one that the applier has shown before. */
    private boolean isRewound() {
        return state.index() < shown.get().index();
    }

    private String prefix() {
        return node.settings().logPrefix();
    }

    /** Says why the state could not be rebuilt, for as long as the applier is halted. */
    public List<Alarm> alarms() {
        String why = failure;
        return why.isEmpty() || !stages.now().isHalted()
                ? List.of()
                : List.of(new Alarm(Alarm.Kind.STATE_NOT_SAVED, why));
    }

    /** Whether the applier is halted, and the state is exactly that before the entry that failed. */
    public boolean isRebuilt() {
        return stages.now().isHalted() && isWhole;
    }

    /** Runs the end of the applier, but not while the state is being rebuilt, after a halt or for a skip. */
    void endWhenWhole(Runnable end) {
        if (isUnderWay()) {
            waitingEnd = end;
            endIfDue();
        } else {
            end.run();
        }
    }

    /**
     * Whether a stop has to wait for the end of the applier. The stop cannot ask the apply thread how far the state is,
     * because a restore may occupy that thread. So it waits for every applier that has ever halted.
     */
    public boolean delaysEnd() {
        return isNeeded && haltedIndex > 0 && stages.now() != ApplierStage.ENDED;
    }

    /** Runs an end that waits, if the state is whole by now, or if the stop has run out of time. */
    void endIfDue() {
        Runnable end = waitingEnd;
        if (end == null) {
            return;
        }
        if (isUnderWay() && !isCutOff.getAsBoolean()) {
            node.threads()
                    .timers()
                    .schedule(() -> applyThread.post(this::endIfDue), POLL_MILLIS, TimeUnit.MILLISECONDS);
            return;
        }
        if (isUnderWay()) {
            LOG.error(
                    "{} stops before it has rebuilt its state, so it can neither save that state nor pass it on. Unless"
                            + " another instance has the state, acknowledged writes are lost",
                    prefix());
        }
        waitingEnd = null;
        end.run();
    }

    private boolean isUnderWay() {
        ApplierStage stage = stages.now();
        return isNeeded && (stage == ApplierStage.REBUILDING || (stage.hasWholeState() && isRewound()));
    }
}
