package io.reactorraft;

import io.reactorraft.proto.Part;
import io.reactorraft.replicated.NewerRulesException;
import io.reactorraft.replicated.RuntimeState;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * One part of the replicated state, beside the application's own: its state machine, and what it has been given.
 *
 * <p><b>Threads.</b> Apply thread only, but for {@link #machine}, {@link #name}, {@link #knownVersion}, {@link #take} and {@link #end}.
 */
final class PartState {
    private final Machine<?, ?> machine;
    private volatile boolean isUsed;
    private volatile @Nullable StateMachineUse use;
    private final KeptState first;
    private final KeptState afterEmptySnapshot;

    PartState(Machine<?, ?> machine) {
        this.machine = machine;
        this.first = new KeptState(machine.state());
        this.afterEmptySnapshot = new KeptState(machine.state());
    }

    Machine<?, ?> machine() {
        return machine;
    }

    String name() {
        return machine.part();
    }

    /** The latest version of its rules that this program knows. */
    int knownVersion() {
        return Math.max(RuntimeState.FIRST_RULES, machine.state().version());
    }

    /** Takes the state machine for this node alone. */
    void take(String group, String node) {
        use = StateMachineUse.by(group, node, machine.state());
    }

    /** The node has ended. */
    void end() {
        StateMachineUse taken = use;
        if (taken != null) {
            taken.end(isUsed);
        }
    }

    /** The group begins with the part. What it begins with is kept, because a snapshot from before does not have it. */
    void begin(int version, long index) {
        if (!isUsed) {
            first.keep(version, index);
        }
    }

    Stream<KeptState> kept() {
        return Stream.of(first, afterEmptySnapshot);
    }

    /** The state machine is about to be given something. */
    void uses() {
        isUsed = true;
    }

    void timeSetBack(Instant time) {
        uses();
        machine.state().timeSetBack(time);
    }

    void begunAnew(int version) {
        uses();
        machine.state().begunAnew(version);
    }

    /** Captures it. */
    Flux<ByteBuffer> capture(int version) {
        return machine.state()
                .snapshot(Math.max(RuntimeState.FIRST_RULES, version))
                .map(ReplicatedState::copy);
    }

    /** Replaces it by what a snapshot has of it. */
    Mono<Void> restore(Part captured, SnapshotContent content, long index) {
        boolean isNew = !isUsed;
        uses();
        return afterEmptySnapshot
                .load(content, isNew, Math.max(RuntimeState.FIRST_RULES, captured.getVersion()), index)
                .onErrorMap(
                        error -> captured.getStateVersion() > knownVersion() && !content.hasFailed(),
                        error -> NewerRulesException.unreadable(
                                "the part '" + name() + "'", captured.getStateVersion(), knownVersion(), error));
    }

    /** The snapshot is from before the group had the part. */
    Mono<Void> beginAgain() {
        return isUsed ? first.restore("the part '" + name() + "'") : Mono.empty();
    }
}
