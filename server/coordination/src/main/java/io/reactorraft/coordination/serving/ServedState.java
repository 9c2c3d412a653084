package io.reactorraft.coordination.serving;

import io.reactorraft.Peer;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftStatus;
import io.reactorraft.StateMachine;
import io.reactorraft.coordination.internal.replica.PartGroup;
import io.reactorraft.coordination.internal.replica.RulesGate;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.StateListener;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.store.KeyValueStore;
import java.util.List;
import java.util.function.Function;

/** The state of the coordination, with what only a server asks of it. */
public final class ServedState {
    private final CoordinationState state = new CoordinationState();

    /** Lets the transactions of the store depend on locks, and ends its keys with their sessions. Call it before the node starts. */
    public void serve(KeyValueStore served) {
        served.consult(state.owners());
        state.listen(new StateListener() {
            @Override
            public void ended(long session) {
                served.endSession(session);
            }
        });
    }

    /** For {@link io.reactorraft.RaftNodeBuilder#part}. */
    public StateMachine<Command, Result> machine() {
        return state;
    }

    /**
     * The sessions of clients, as the node with this state offers them. Make them once. They end with the node.
     *
     * @throws IllegalArgumentException if the node was built without the coordination
     */
    public ClientSessions clientSessions(RaftNode<?, ?> node) {
        return new GroupSessions(new PartGroup(node), Workers.start(node.id())).start();
    }

    /**
     * The hash of the whole state; equal on replicas that applied the same entries. It is 0 until the coordination is first used, so a
     * replica agrees with those of a release that has none. Reads all of the state, on the apply thread.
     */
    public long hash() {
        return state.hash();
    }

    /**
     * Checks that the part uses version 2 or later. Throws {@code Rejected} if a member runs an earlier release, {@code Overloaded} if the
     * version is about to be activated, and the result of {@code ifSilent} if a member has not reported its release.
     */
    public static void requireSecondVersion(
            RaftStatus.Part part, List<Peer> peers, String what, Function<String, RuntimeException> ifSilent) {
        RulesGate.requireSecondVersion(part, peers, what, ifSilent);
    }
}
