package io.reactorraft.rsocket.internal.standings;

/**
 * Throttles the handshakes and probes that groups request. Each of them covers all groups, so a thousand starting groups would otherwise
 * monopolise the I/O thread. The pause doubles while many groups keep requesting, and is reset once only a few do. So groups that are
 * created one after another do not wait long. Used only on the transport's control loop (a single thread).
 */
public final class SweepPause {
    /** There is no pause between handshakes or probes with up to this many groups. */
    public static final int FEW_GROUPS = 10;

    /** The longest pause between handshakes or probes is eight times the first: 4 s with a thousand groups. */
    static final int MAX_DOUBLINGS = 3;

    /** The pause doubles if more groups than this requested a handshake or probe during it. This threshold doubles along with the pause. */
    static final int FEW_ASKING = 2;

    private static final int GROUPS_A_MILLISECOND = 2;

    private int doublings;

    /** Returns the current pause between handshakes or probes for a transport with the given number of groups. */
    public long millis(int groups) {
        return (long) (Math.max(0, groups - FEW_GROUPS) / GROUPS_A_MILLISECOND) << doublings;
    }

    /** Adjusts the next pause to the number of groups that requested a handshake or probe during this one. */
    public void ended(int askingGroups) {
        doublings = askingGroups > (FEW_ASKING << doublings) ? Math.min(doublings + 1, MAX_DOUBLINGS) : 0;
    }
}
