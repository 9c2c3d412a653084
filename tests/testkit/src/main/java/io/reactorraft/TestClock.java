package io.reactorraft;

import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.internal.node.NodeFactory;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.threads.NodeThreads;
import java.time.InstantSource;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/** Gives a node on real threads a wall clock of the test kit. Tests use {@code TestRaft.advanceTime}. */
public final class TestClock {
    private TestClock() {}

    /** The same builder, whose node reads this clock. */
    public static <C, R> RaftNodeBuilder<C, R> set(RaftNodeBuilder<C, R> builder, InstantSource wallClock) {
        return builder.hostedBy(new Maker(wallClock));
    }

    private record Maker(InstantSource wallClock) implements NodeFactory.Maker {
        @Override
        public <C, R> RaftNode<C, R> create(
                NodeSettings settings,
                NodeServices services,
                StateMachine<C, R> stateMachine,
                Map<String, StateMachine<?, ?>> parts,
                @Nullable Scheduler signals) {
            Machines<C, R> machines = new Machines<>(stateMachine, parts);
            NodeThreads real = NodeThreads.real(settings.id(), signals, services.transport(), machines.needOneThread());
            return new LocalNode<>(
                    settings,
                    services,
                    machines,
                    new NodeThreads(
                            real.loop(),
                            real.apply(),
                            real.signals(),
                            real.timers(),
                            real.owned(),
                            wallClock,
                            real.nanoTime(),
                            real.seed()));
        }
    }
}
