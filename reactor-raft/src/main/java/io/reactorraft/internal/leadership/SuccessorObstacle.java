package io.reactorraft.internal.leadership;

import io.reactorraft.proto.Fitness;
import org.jspecify.annotations.Nullable;

/**
 * A reason why a member would be a bad successor. If all members have an obstacle, the member whose obstacle is
 * declared first is preferred.
 */
public enum SuccessorObstacle {
    STOPS("it is about to stop"),
    BEHIND("its state is far behind the leader's"),
    RESTORES("it restores a snapshot"),
    HANGS("its state machine does not return"),
    HALTED("its state machine has halted"),
    UNKNOWN("it is unfit, for a reason that this release does not know"),
    DISK_FULL("its disk is full"),
    DISK_STALLED("its disk does not answer"),
    AWAY("it does not answer");

    private final String words;

    SuccessorObstacle(String words) {
        this.words = words;
    }

    /** What a member says of itself; null: it is fit. */
    public static @Nullable SuccessorObstacle of(Fitness told) {
        return switch (told) {
            case FIT -> null;
            case RESTORES -> RESTORES;
            case HALTED -> HALTED;
            case HANGS -> HANGS;
            case DISK_IS_FULL -> DISK_FULL;
            case DISK_IS_STALLED -> DISK_STALLED;
            case ABOUT_TO_STOP -> STOPS;
            case UNRECOGNIZED -> UNKNOWN;
        };
    }

    /** Whether the member acknowledges no entries. */
    boolean stopsAppends() {
        return this == DISK_FULL || this == DISK_STALLED || this == AWAY;
    }

    /** For people. */
    public String words() {
        return words;
    }
}
