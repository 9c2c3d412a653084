package io.reactorraft.simulation.deployment;

import io.reactorraft.simulation.tables.Register;
import org.jspecify.annotations.Nullable;

/**
 * What strains the tables in one seed, beside the faults. The first few seeds have each strain, so a short campaign tries them all.
 *
 * @param hasStuckFunctions it is rare, because such a run takes ten seconds more
 * @param exceedsReserve whether the last timers of full tables want more than the reserve
 * @param hasOldRules whether the old release can have version 6 of the rules
 * @param register null unless the seed has two releases
 */
record Strains(
        boolean hasSlowFunctions,
        boolean hasStuckFunctions,
        boolean hasFullTables,
        boolean exceedsReserve,
        boolean hasFrozenReaders,
        boolean hasOldRules,
        @Nullable Register register) {

    /** The periods have no common factor, also with those of the database, so all combinations occur. */
    static Strains of(long seed) {
        boolean hasOldRules = seed % 11 == 2;
        return new Strains(
                seed % 5 == 3,
                seed % 25 == 3,
                seed % 7 == 1,
                seed % 13 >= 8,
                seed % 3 == 1,
                hasOldRules,
                hasOldRules || seed % 11 == 5 ? new Register(!hasOldRules) : null);
    }

    boolean hasReleases() {
        return register != null;
    }
}
