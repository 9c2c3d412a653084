package io.reactorraft.testkit.internal.replay;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.DiskStateMachine;
import io.reactorraft.RaftException;
import io.reactorraft.StateMachine;
import io.reactorraft.evolution.HashedState;
import io.reactorraft.internal.check.DefaultHash;
import io.reactorraft.internal.state.Wrapper;
import io.reactorraft.testkit.internal.world.ByteCounts;
import io.reactorraft.testkit.internal.world.StateMachineTrial;
import java.io.ByteArrayOutputStream;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A new state machine that is given a log without a node, and whose state can be compared with another's. One thread. */
final class Replay<C, R> implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final StateMachine<C, R> machine;
    private final Codec<C> commands;
    private final Codec<R> results;

    /**
     * A state, as far as it can be seen from outside.
     *
     * @param fingerprint equal for snapshots that list the same things in another order
     * @param hash null unless the state machine is a {@link HashedState} or has a {@link DefaultHash}
     * @param shape of a default hash; otherwise null
     */
    record State(
            List<byte[]> snapshot,
            long fingerprint,
            @Nullable Long hash,
            @Nullable Long shape) implements Serializable {
        /** For two states of one release. */
        boolean isSame(State other) {
            return fingerprint == other.fingerprint && Objects.equals(hash, other.hash);
        }

        /** Whether members of two releases would compare these hashes, and find them different. */
        boolean raisesAlarm(State other) {
            return hash != null && other.hash != null && Objects.equals(shape, other.shape) && !hash.equals(other.hash);
        }

        /** Can still be compared and shown, but not restored. */
        State cutAfter(int maxBytes) {
            byte[] all = bytes();
            return new State(List.of(Arrays.copyOf(all, Math.min(all.length, maxBytes))), fingerprint, hash, shape);
        }

        byte[] bytes() {
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            snapshot.forEach(all::writeBytes);
            return all.toByteArray();
        }

        String against(State other) {
            return "snapshot " + Excerpts.aroundDifference(bytes(), other.bytes())
                    + (hash == null ? "" : (shape == null ? ", stateHash " : ", hash ") + hash);
        }
    }

    Replay(StateMachine<C, R> made) {
        this.commands = made.commandCodec();
        this.results = made.resultCodec();
        if (made instanceof DiskStateMachine<C, R> onDisk) {
            RehearsedStore<C, R> store = new RehearsedStore<>(onDisk);
            store.open();
            this.machine = store;
        } else {
            this.machine = made;
        }
    }

    Decision apply(GeneratedLog.Entry entry) {
        Committed<C> decoded;
        try {
            decoded = entry.decoded(commands);
        } catch (RuntimeException unreadable) {
            return Decision.without(Decision.Kind.UNREADABLE, unreadable);
        }
        try {
            R result = machine.apply(decoded);
            byte[] encoded = result == null
                    ? new byte[0]
                    : Codec.bytes().decode(results.encode(result).duplicate());
            return new Decision(Decision.Kind.ACCEPTED, encoded, String.valueOf(result));
        } catch (RaftException.Rejected rejected) {
            return Decision.without(Decision.Kind.REJECTED, String.valueOf(rejected.getMessage()));
        } catch (RuntimeException thrown) {
            return Decision.without(Decision.Kind.THROWN, thrown);
        }
    }

    State state(int version) {
        List<byte[]> snapshot = new ArrayList<>();
        ByteCounts counts = new ByteCounts();
        machine.snapshot(version)
                .doOnNext(counts::add)
                .doOnNext(buffer -> snapshot.add(Codec.bytes().decode(buffer.duplicate())))
                .blockLast(PATIENCE);
        DefaultHash<?> byDefault = DefaultHash.of(machine);
        if (byDefault != null) {
            return new State(
                    snapshot, counts.fingerprint(), byDefault.captureHash().getAsLong(), byDefault.hashShape());
        }
        HashedState hashed = Wrapper.find(machine, HashedState.class);
        return new State(snapshot, counts.fingerprint(), hashed == null ? null : hashed.stateHash(version), null);
    }

    /** Why a node would end at this snapshot; null: it is restored. */
    @Nullable
    Throwable restore(State state) {
        return StateMachineTrial.restore(
                machine, state.snapshot().stream().map(ByteBuffer::wrap).toList());
    }

    @Override
    public void close() {
        if (machine instanceof RehearsedStore<C, R> store) {
            store.end();
        }
    }
}
