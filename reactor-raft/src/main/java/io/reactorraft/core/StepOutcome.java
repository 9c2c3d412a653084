package io.reactorraft.core;

/**
 * The result of handing a message to the core. A sender has to be told of a dropped message only if it was a proposal
 * or a read.
 */
public enum StepOutcome {
    /** The message was taken, even if only to be ignored as stale. */
    TAKEN,
    /**
     * A proposal was not appended: no leader, a transfer under way, or too much uncommitted. Or a read was not taken: no
     * leader, or too many wait. Nothing happened.
     */
    PROPOSAL_DROPPED,
    /**
     * A message that no correct peer sends: a response from outside the configuration, a local message from outside, one
     * for somebody else, or one that contradicts itself or what is committed. Ignored; it changed nothing but perhaps the
     * term.
     */
    REFUSED
}
