package io.reactorraft.internal.discovery;

/**
 * Remembers whether this instance and the other instances probably cannot reach each other, although all of them reach
 * the store. Examples are a laptop, and a process behind a firewall.
 *
 * <p>If such an instance took the record over, no other instance could join its group, and its lease would keep them
 * from beginning their own group. So while the doubt lasts, {@code JoinOrTakeover} leaves the takeover to others for a
 * time.
 *
 * <p><b>Threads.</b> Any.
 */
public final class Reachability {
    private volatile boolean isInDoubt;

    /** Whether this instance has ever caught up in a group. */
    private volatile boolean wasAdmitted;

    /** Records that a group has refused this instance because of its address. */
    public void refusedAsUnreachable() {
        isInDoubt = true;
    }

    /**
     * Records that a group renews its lease but does not answer. That raises no doubt for a former member, for which a
     * passing network fault is the more likely cause.
     */
    public void groupIsOutOfReach() {
        if (!wasAdmitted) {
            isInDoubt = true;
        }
    }

    /** Records that this instance has caught up in a group, which ends the doubt. */
    public void admitted() {
        wasAdmitted = true;
        isInDoubt = false;
    }

    public boolean isInDoubt() {
        return isInDoubt;
    }
}
