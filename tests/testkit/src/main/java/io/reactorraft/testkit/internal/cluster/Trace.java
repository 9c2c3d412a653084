package io.reactorraft.testkit.internal.cluster;

import io.reactorraft.Codec;
import io.reactorraft.testkit.StateMachineFactory;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What a new state machine made of each command of a log. States are kept as fingerprints, since a log has hundreds of them. */
record Trace(List<Step> steps) implements Serializable {

    /** {@code snapshot} does not depend on the order of the snapshot's bytes. */
    record Step(Decision decision, long snapshot, @Nullable Long hash) implements Serializable {
        boolean isSame(Step other, Codec<?> results) {
            return decision.isSame(other.decision, results)
                    && snapshot == other.snapshot
                    && Objects.equals(hash, other.hash);
        }
    }

    /** It ends where a node would halt. */
    static Trace of(StateMachineFactory<?, ?> machines, MadeUpLog log) {
        List<Step> steps = new ArrayList<>();
        try (Replay<?, ?> replay = new Replay<>(machines.create())) {
            for (MadeUpLog.Entry entry : log.entries()) {
                Decision decision = replay.apply(entry);
                if (decision.halts()) {
                    steps.add(new Step(decision, 0, null));
                    break;
                }
                Replay.State state = replay.state(log.version());
                steps.add(new Step(decision, state.counts().fingerprint(), state.hash()));
            }
        }
        return new Trace(steps);
    }

    /** The state after so many commands. */
    static Replay.State stateAfter(int commands, StateMachineFactory<?, ?> machines, MadeUpLog log) {
        try (Replay<?, ?> replay = new Replay<>(machines.create())) {
            log.entries().subList(0, commands).forEach(replay::apply);
            return replay.state(log.version());
        }
    }

    /** The position of the first step that differs, or -1. */
    int firstDifference(Trace other, Codec<?> results) {
        for (int i = 0; i < Math.min(steps.size(), other.steps.size()); i++) {
            if (!steps.get(i).isSame(other.steps.get(i), results)) {
                return i;
            }
        }
        return -1;
    }
}
