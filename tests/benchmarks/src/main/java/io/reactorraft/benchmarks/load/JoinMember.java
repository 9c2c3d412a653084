package io.reactorraft.benchmarks.load;

import java.util.concurrent.Future;

/** A {@link StoreMember} with one store. A process beyond the first {@link Place#MEMBERS} is a new member that wants to join. */
public interface JoinMember extends StoreMember {
    /** On the leader: returns once the new member is a voter. */
    void admit(int member, int port) throws Exception;

    /** On the leader: returns once the member has left the group. */
    void remove(int member, int port) throws Exception;

    Work work();

    /** Gives each key a value that is the same in all members. It bypasses the log, so call it on every member before the first write. */
    void preload(long keys, int valueBytes) throws Exception;

    /** Completes when the state machine has loaded its first snapshot. */
    Future<Restore> firstRestore();

    /** By {@link System#nanoTime}, which on Linux is one clock for all processes. */
    record Restore(long beganNanos, long endedNanos) {}
}
