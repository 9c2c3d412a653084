package io.reactorraft.internal.apply;

/**
 * The current activity of the {@link Applier}.
 *
 * <pre>
 *   READING ⇄ APPLYING ⇄ HALTED ⇄ SEARCHING        any ─▶ RESTORING ─▶ APPLYING
 *                ▲         ⇅                       any ─▶ ENDED
 *                └──── REBUILDING
 * </pre>
 */
enum ApplierStage {
    /** It applies entries, or waits for more. */
    APPLYING,
    /** It waits for committed entries that are no longer in memory. */
    READING,
    /** It could not apply an entry, which may have had half its effect. */
    HALTED,
    /** It has halted, and reads the log in search of a skip. */
    SEARCHING,
    /** It has halted, and loads a state from before the entry. See {@link Rebuild}. */
    REBUILDING,
    /** A leader's snapshot replaces the log and the state. */
    RESTORING,
    ENDED;

    boolean mayBecome(ApplierStage next) {
        boolean interrupts = next == RESTORING || next == ENDED;
        return switch (this) {
            case APPLYING -> interrupts || next == READING || next == HALTED;
            case READING, RESTORING -> interrupts || next == APPLYING;
            case HALTED -> interrupts || next == SEARCHING || next == REBUILDING || next == APPLYING;
            case SEARCHING -> interrupts || next == HALTED;
            case REBUILDING -> interrupts || next == APPLYING || next == HALTED;
            case ENDED -> next == ENDED;
        };
    }

    /** Whether the applier has halted, and leaves the state as it is. */
    boolean isHalted() {
        return this == HALTED || this == SEARCHING;
    }

    /** Whether the state is what the log gives up to some index. */
    boolean hasWholeState() {
        return this == APPLYING || this == READING;
    }
}
