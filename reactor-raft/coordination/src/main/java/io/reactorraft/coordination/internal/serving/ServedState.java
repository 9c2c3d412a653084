package io.reactorraft.coordination.internal.serving;

import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.coordination.internal.replica.PartGroup;
import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.StateListener;
import io.reactorraft.coordination.internal.store.Owners;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Result;
import java.util.function.LongConsumer;

/** The state of the coordination, with what only a server asks of it. */
public final class ServedState {
    private final CoordinationState state = new CoordinationState(Rules.FIFTH_VERSION);

    /** The sessions and locks, for the transactions of the server's store. They answer on the apply thread. */
    public Owners owners() {
        return state.owners();
    }

    /** Tells of the end of each session, in the entry that ends the session. Call it before the node starts. */
    public void onSessionEnd(LongConsumer told) {
        state.listen(new StateListener() {
            @Override
            public void ended(long session) {
                told.accept(session);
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
}
