package io.reactorraft.rsocket.internal.standings;

/**
 * The pause after a greeting or a probe, before the next one that a group has asked for. Both cover all groups, so without the pause a
 * thousand groups that start would keep the connection's thread from all other work. The pause doubles while many groups keep asking,
 * and is short again once only a few do. So groups that are created one after another do not wait long. Belongs to the control loop.
 */
public final class SweepPause {
    /** So many groups need no pause. */
    public static final int FEW_GROUPS = 10;

    /** The longest pause is eight times the first: 4 s with a thousand groups. */
    static final int MAX_DOUBLINGS = 3;

    /** So many groups may ask during the first pause, and twice as many during each longer one. */
    static final int FEW_ASKING = 2;

    private static final int GROUPS_A_MILLISECOND = 2;

    private int doublings;

    /** The pause that is due now, in a transport with so many groups. */
    public long millis(int groups) {
        return (long) (Math.max(0, groups - FEW_GROUPS) / GROUPS_A_MILLISECOND) << doublings;
    }

    /** The pause is over, and so many groups have asked for the next greeting or probe meanwhile. */
    public void ended(int askingGroups) {
        doublings = askingGroups > (FEW_ASKING << doublings) ? Math.min(doublings + 1, MAX_DOUBLINGS) : 0;
    }
}
