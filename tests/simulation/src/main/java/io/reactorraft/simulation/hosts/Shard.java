package io.reactorraft.simulation.hosts;

import io.reactorraft.RaftNode;
import io.reactorraft.RaftStatus;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import java.nio.ByteBuffer;
import java.util.function.Function;

/** The node of one group in one process of a host. */
final class Shard {
    final Host host;
    final Group group;
    final SimulatedProcess process;
    final Chain chain;
    final RaftNode<ByteBuffer, Long> node;

    /** The group is asked to give this member up, so its node may be refused and end. */
    boolean mayEnd;

    /** Its disk has ended a capture, so it may write its store to a file. */
    boolean mayFallBack;

    /** Its requests that were refused, since it last had a leader, by members that still know it by a former data id. */
    int staleRefusals;

    Shard(Host host, Group group, SimulatedProcess process, Function<Chain, RaftNode<ByteBuffer, Long>> nodeWith) {
        this.host = host;
        this.group = group;
        this.process = process;
        this.chain = group.storeBytes > 0 ? new ChainStore(this) : new Chain(this);
        this.node = nodeWith.apply(chain);
    }

    RaftStatus status() {
        return node.status();
    }

    void passes(Step step) {
        if (process.isRunning()) {
            host.scene.mishaps.pass(step, host, group);
        }
    }

    void tell(String what) {
        host.scene.world.tell(toString(), () -> what);
    }

    /** A node finishes the task in which its process has died. That does not count. */
    void violation(String what) {
        if (process.isRunning()) {
            host.scene.world.violation(this + " " + what);
        }
    }

    @Override
    public String toString() {
        return group.id + "/" + host.id;
    }
}
