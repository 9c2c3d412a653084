package io.reactorraft.internal.node;

import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.directory.Advice;
import io.reactorraft.internal.state.ElectionOnly;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.threads.NodeThreads;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/** Makes the node that a {@code RaftNodeBuilder} describes, on real threads. */
public final class NodeFactory {
    private NodeFactory() {}

    /** Makes a node: by {@link #create}, or on the threads of a host. */
    public interface Maker {
        /** Without {@code signals}, the maker chooses the threads on which publishers signal. */
        <C, R> RaftNode<C, R> create(
                NodeSettings settings,
                NodeServices services,
                StateMachine<C, R> stateMachine,
                Map<String, StateMachine<?, ?>> parts,
                @Nullable Scheduler signals);
    }

    /** Without {@code signals}, publishers signal on threads of the node's own. */
    public static <C, R> RaftNode<C, R> create(
            NodeSettings settings,
            NodeServices services,
            StateMachine<C, R> stateMachine,
            Map<String, StateMachine<?, ?>> parts,
            @Nullable Scheduler signals) {
        Advice.load();
        Machines<C, R> machines = new Machines<>(stateMachine, parts);
        NodeThreads threads = NodeThreads.real(settings.id(), signals, services.transport(), machines.needOneThread());
        return new LocalNode<>(settings, services, machines, threads);
    }

    /** What stands for the state machine of a node that has none. */
    public static StateMachine<Void, Void> noStateMachine() {
        return new ElectionOnly();
    }
}
