package io.reactorraft.internal.members;

import io.reactorraft.core.RawNode;
import io.reactorraft.proto.MemberRequest;
import reactor.core.publisher.MonoSink;

/**
 * The leader's part in changes of the members: {@link MembershipChanges} for fixed members, and {@link VoterReconciler} for a self-managing
 * group.
 *
 * <p><b>Threads.</b> Loop only.
 */
interface MemberChanges {

    /** Takes a request if this node leads. */
    void request(RawNode core, MemberRequest request, long deadlineNanos, MonoSink<Void> answer);

    /** Whether somebody waits for the next tick. */
    boolean isBusy();

    /** Takes the next step. At every tick of this node's leadership. */
    void advance(RawNode core, long nowNanos);

    /** Leadership is over. The next leader may still do what was asked for. */
    void leadershipLost();
}
