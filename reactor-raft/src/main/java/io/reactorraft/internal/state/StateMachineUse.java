package io.reactorraft.internal.state;

import io.reactorraft.spi.StartRefusedException;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Records which node of a group each state machine object serves, or has served. A second node of that group would
 * apply the same log to it again. An object without state of its own may serve several groups.
 *
 * <p><b>Threads.</b> Any.
 */
public final class StateMachineUse {
    private static final Map<Identity, StateMachineUse> USES = new ConcurrentHashMap<>();
    private static final ReferenceQueue<Object> COLLECTED = new ReferenceQueue<>();

    private final Identity machine;
    private final String node;
    private volatile boolean hasEnded;

    /** A key that identifies one object in one group, regardless of the object's own {@code equals}. */
    private static final class Identity extends WeakReference<Object> {
        private final String group;
        private final int hash;

        Identity(Object object, String group) {
            super(object, COLLECTED);
            this.group = group;
            this.hash = 31 * System.identityHashCode(object) + group.hashCode();
        }

        @Override
        public int hashCode() {
            return hash;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // the same object is meant
        public boolean equals(@Nullable Object other) {
            Object own = get();
            return this == other
                    || (own != null && other instanceof Identity that && that.get() == own && that.group.equals(group));
        }
    }

    private StateMachineUse(Identity machine, String node) {
        this.machine = machine;
        this.node = node;
    }

    /**
     * Takes the state machine for this node of the group.
     *
     * @throws StartRefusedException if it serves another node of the group, or holds what one has applied
     */
    public static StateMachineUse by(String group, String node, Object stateMachine) {
        for (Object gone = COLLECTED.poll(); gone != null; gone = COLLECTED.poll()) {
            USES.remove(gone);
        }
        StateMachineUse use = new StateMachineUse(new Identity(stateMachine, group), node);
        StateMachineUse other = USES.putIfAbsent(use.machine, use);
        if (other == null) {
            return use;
        }
        throw new StartRefusedException(
                StartRefusedException.Kind.STATE_MACHINE,
                "the state machine of " + node + " is an object that "
                        + (other.hasEnded
                                ? "holds the state of " + other.node + ", which has ended"
                                : "serves " + other.node)
                        + ": pass a new " + stateMachine.getClass().getSimpleName() + " for each node that you build");
    }

    /** The node has ended. Another one may have the state machine if this one has given it nothing. */
    public void end(boolean isUsed) {
        hasEnded = true;
        if (!isUsed) {
            USES.remove(machine, this);
        }
    }
}
