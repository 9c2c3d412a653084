package io.reactorraft.coordination.internal.rules;

/**
 * The versions of the rules of {@code CoordinationState}. Each entry says which version applies to it, so a replayed log gives the state
 * that it gave before.
 *
 * <p>A new group begins with version 5. A group with older data moves to version 5 once all its members have answered.
 *
 * <p>Whatever a version adds to the state is left out of snapshots and of the hash while it is empty, and it is empty under earlier
 * versions.
 */
public enum Rules {
    /** Those of release 0.3. Never change what a version does, because stored logs follow it. */
    FIRST,

    /**
     * Version 2:
     *
     * <ul>
     *   <li>The limit on gaps refuses an acquire, and never a release.
     *   <li>A request number that is in use for one name is refused for every other name.
     *   <li>A refusal tells its reason.
     *   <li>Acquires and releases may share an entry.
     *   <li>Held names count against {@link Limits#MAX_NAME_BYTES}.
     *   <li>After a new beginning, the counter does not get ahead of the clock.
     *   <li>A session keeps its caller, and how long it has been silent.
     *   <li>The group takes {@link Limits#MAX_SESSIONS} sessions.
     *   <li>The group remembers jobs, and an operator can free a lock.
     * </ul>
     */
    SECOND,

    /** Version 3: a failed run is tried again, a job is forgotten on request, and the times of a job are set back. */
    THIRD,

    /** Version 4: the outcome of a run counts although the group has closed the run, unless a later run was claimed. */
    FOURTH,

    /** Version 5: transactions, and keys that end by themselves, in the shared maps and in the store of a server. */
    FIFTH,

    /** Version 6: tables. A group takes it with their first command, so it can be rolled back until then. Servers stay at version 5. */
    SIXTH,

    /** Version 7: the keys of new tables sort UUIDs as their text. A group takes it when it records the first such table. */
    SEVENTH;

    public static final int THIRD_VERSION = 3;

    public static final int FOURTH_VERSION = 4;
    public static final int FIFTH_VERSION = 5;
    public static final int SIXTH_VERSION = 6;
    public static final int SEVENTH_VERSION = 7;

    public static final int LATEST_VERSION = SEVENTH_VERSION;

    /** The node applies no entry of a version above {@link #LATEST_VERSION}. */
    public static Rules of(int version) {
        return switch (version) {
            case 0, 1 -> FIRST;
            case 2 -> SECOND;
            case THIRD_VERSION -> THIRD;
            case FOURTH_VERSION -> FOURTH;
            case FIFTH_VERSION -> FIFTH;
            case SIXTH_VERSION -> SIXTH;
            default -> SEVENTH;
        };
    }

    /** Whether these rules are that version, or a later one. */
    public boolean include(Rules version) {
        return compareTo(version) >= 0;
    }

    /** The name of the lock that a run of this job holds, under all versions. */
    public static String lockOfRun(String job) {
        return job + " (run)";
    }
}
