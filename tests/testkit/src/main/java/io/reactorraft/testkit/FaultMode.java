package io.reactorraft.testkit;

/** How a simulation injects faults. Run both modes, because each quickly finds bugs that the other rarely finds. */
public enum FaultMode {
    /** Random faults at random times. */
    UNIFORM,
    /** A sequence of deliberately difficult scenarios, with clients on every side of each fault. */
    PHASED
}
