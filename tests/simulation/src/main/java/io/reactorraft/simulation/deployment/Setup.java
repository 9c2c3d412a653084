package io.reactorraft.simulation.deployment;

import io.reactorraft.RaftConfig;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.time.Duration;
import java.util.List;

/**
 * What all instances of a run have in common.
 *
 * @param zones how many there are; 0: instances have none
 * @param largestSkewMillis by how much a clock may be ahead or behind
 * @param isFirstRollout whether the instances have been left with the setting of the first rollout
 * @param hasStore whether instances meet in a store. The settle time is then only the measure of faults
 */
record Setup(
        long settleMillis,
        int maxVoters,
        int zones,
        long largestSkewMillis,
        boolean isFirstRollout,
        RaftConfig config,
        boolean hasStore,
        long longestRestoreMillis) {
    static final long SLOW_RESTORE_MILLIS = 2_000;

    /** A list may be as old as the settle time, less this. */
    private static final long MARGIN_MILLIS = 5_000;

    /** Most seeds settle sooner than the default of 40 s, since waiting costs events. Clocks differ by less than half of that time. */
    static Setup any(SimulatedWorld world, boolean needsOldLists, boolean isFirstRollout) {
        long settle =
                needsOldLists || world.percent(12) ? 40_000 : world.oneOf(List.of(7_000L, 7_000L, 10_000L, 18_000L));
        return new Setup(
                settle,
                world.percent(80) ? 5 : 3,
                world.oneOf(List.of(0, 0, 2, 3)),
                world.percent(70) ? settle / 4 - 500 : 0,
                isFirstRollout,
                RaftConfig.defaults()
                        .withHeartbeatInterval(Duration.ofMillis(world.percent(25) ? 100 : 333))
                        .withSnapshotEntries(world.oneOf(List.of(0, 0, 20)))
                        .withKeepEntries(world.oneOf(List.of(2, 5_000)))
                        .withLeaseReads(world.percent(15)),
                false,
                SLOW_RESTORE_MILLIS);
    }

    /** Wall clocks differ by up to 8 s. A timed run has exact ones, and a ledger whose two restores at a start take a second at most. */
    static Setup withStore(SimulatedWorld world, boolean isTimed) {
        Setup any = any(world, false, true);
        long skew = isTimed ? 0 : Math.min(4_000, any.largestSkewMillis);
        return new Setup(
                12_000,
                any.maxVoters,
                any.zones,
                skew,
                world.percent(80), // a store ignores it
                world.percent(60) ? any.config.withSnapshotLogBytes(6_000) : any.config,
                true,
                isTimed ? 500 : SLOW_RESTORE_MILLIS);
    }

    /** Wall clocks differ by up to 2 s. Two groups that know nothing of each other have only the time to keep their tokens apart. */
    static Setup withStandby(SimulatedWorld world) {
        Setup any = withStore(world, false);
        long skew = Math.min(1_000, any.largestSkewMillis);
        return new Setup(any.settleMillis, any.maxVoters, any.zones, skew, any.isFirstRollout, any.config, true, 500);
    }

    /** The last member may take 10 s more to save the state. */
    Duration longestStop() {
        return config.stopGrace().plusSeconds(hasStore ? 10 : 0);
    }

    /** With lease reads, a member that has just started commits nothing until the lease of any earlier leader has expired. */
    long firstCommitDelayMillis() {
        return config.leaseReads() ? config.electionTimeout().toMillis() : 0;
    }

    /** After this time without a sign of a group, an instance of a first rollout is ready. */
    long patienceMillis() {
        return 3 * settleMillis;
    }

    long oldestListMillis() {
        return settleMillis - MARGIN_MILLIS;
    }

    /** How many of so many healthy members have to vote. */
    int votersOf(int members) {
        return members >= maxVoters ? maxVoters : members >= 3 ? 3 : hasStore ? members : 1;
    }
}
