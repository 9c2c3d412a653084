package io.reactorraft.internal.discovery;

/**
 * Whether the last group that this instance asked could not reach it, as with a laptop or a process behind a firewall. A group that such an
 * instance begins would keep all others out.
 *
 * <p><b>Threads.</b> Any.
 */
final class Reachability {
    private volatile boolean wasRefused;

    void refusedAsUnreachable() {
        wasRefused = true;
    }

    /** This instance has caught up in a group. */
    void admitted() {
        wasRefused = false;
    }

    boolean isInDoubt() {
        return wasRefused;
    }
}
