package io.reactorraft.coordination.serving;

import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Result;

/** The state of the coordination, with what only a server asks of it. */
public interface ServedState extends StateMachine<Command, Result> {

    /** A new state for {@link io.reactorraft.RaftNodeBuilder#part}. */
    static ServedState create() {
        return (ServedState) Coordination.state();
    }

    /**
     * The sessions of clients, as the node with this state offers them. Make them once. They end with the node.
     *
     * @throws IllegalArgumentException if the node was built without the coordination
     */
    ClientSessions clientSessions(RaftNode<?, ?> node);

    /**
     * The hash of the whole state; equal on replicas that applied the same entries. It is 0 until the coordination is first used, so a
     * replica agrees with those of a release that has none. Reads all of the state, on the apply thread.
     */
    long hash();
}
