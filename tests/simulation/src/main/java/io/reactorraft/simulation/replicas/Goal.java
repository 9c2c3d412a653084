package io.reactorraft.simulation.replicas;

import java.util.Locale;

/** Something that runs have to reach, or they prove nothing. */
public sealed interface Goal permits Reached, StoreReached, CrashPoint, WrongReached {

    /** How often this has to happen in so many runs. */
    long leastIn(long runs);

    /** Rare things are demanded only of many runs together. */
    static long share(int inHundredRuns, long runs) {
        return runs < 20 ? 0 : inHundredRuns * runs / 100;
    }

    /** The name of a constant, for the report. */
    static String inWords(String name) {
        return name.toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
