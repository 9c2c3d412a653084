package io.reactorraft.coordination.internal.state;

import io.reactorraft.coordination.internal.rules.Limits;

/** A session as the state has it: a process that may own locks and leaderships, of a member or of a client. */
public final class OwnerSession {
    private final long id;
    private final String instance;
    private final int millis;
    private final boolean client;
    private final ClosedRequests closed;
    private final long caller;
    private long beat;
    private int silentMillis;
    private boolean revoked;

    OwnerSession(long id, String instance, int millis, boolean client, long beat, long caller) {
        this.caller = caller;
        this.id = id;
        this.instance = instance;
        this.millis = millis;
        this.client = client;
        this.closed = new ClosedRequests(client ? Limits.MAX_CLIENT_RANGES : Limits.MAX_RANGES);
        this.beat = beat;
    }

    public long id() {
        return id;
    }

    /** The id of the member whose process it is, or what a client calls itself. */
    public String instance() {
        return instance;
    }

    /** How long it lasts without a heartbeat. */
    public int millis() {
        return millis;
    }

    /** Whether the owner is no member. */
    boolean client() {
        return client;
    }

    /** Who showed a token to open the session; 0: nobody, or version 1 was in force. */
    public long caller() {
        return caller;
    }

    /** At least so much time has passed since the latest heartbeat, as members have noted in the log. */
    public int silentMillis() {
        return silentMillis;
    }

    void noteSilence(int millisSinceBeat) {
        silentMillis = Math.max(silentMillis, millisSinceBeat);
    }

    /** Whether an operator has freed a lock of the session. No heartbeat counts any more. */
    boolean isRevoked() {
        return revoked;
    }

    void revoke() {
        revoked = true;
    }

    /** How many heartbeats have come. */
    public long beat() {
        return beat;
    }

    long countBeat() {
        silentMillis = 0;
        return ++beat;
    }

    public ClosedRequests closed() {
        return closed;
    }
}
