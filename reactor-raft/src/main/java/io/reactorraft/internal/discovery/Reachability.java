package io.reactorraft.internal.discovery;

/**
 * Whether this instance and the others probably cannot reach each other, as with a laptop or a process behind a firewall. A group that such
 * an instance begins would keep all others out.
 *
 * <p><b>Threads.</b> Any.
 */
public final class Reachability {
    private volatile boolean isInDoubt;
    private volatile boolean wasAdmitted;

    public void refusedAsUnreachable() {
        isInDoubt = true;
    }

    /** A living group does not answer. For a former member, that is more likely a fault that passes. */
    public void groupIsOutOfReach() {
        if (!wasAdmitted) {
            isInDoubt = true;
        }
    }

    /** This instance has caught up in a group. */
    public void admitted() {
        wasAdmitted = true;
        isInDoubt = false;
    }

    public boolean isInDoubt() {
        return isInDoubt;
    }
}
