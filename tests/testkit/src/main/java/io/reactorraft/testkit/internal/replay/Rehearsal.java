package io.reactorraft.testkit.internal.replay;

import com.google.protobuf.ByteString;
import io.reactorraft.Committed;
import io.reactorraft.DiskStateMachine;
import io.reactorraft.RaftException;
import io.reactorraft.StateMachine;
import io.reactorraft.evolution.HashedState;
import io.reactorraft.internal.check.DefaultHash;
import io.reactorraft.internal.state.Wrapper;
import io.reactorraft.machine.PureMachine;
import io.reactorraft.testkit.internal.world.ByteCounts;
import io.reactorraft.testkit.internal.world.Recording;
import io.reactorraft.testkit.internal.world.StateMachineTrial;
import io.reactorraft.testkit.internal.world.Story;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Repeats what a cluster has applied on new state machines, without the cluster. It finds the usual mistakes of a state machine for certain,
 * and names them; the cluster finds some of them by chance, and sees only that replicas differ.
 */
public final class Rehearsal<C, R> {
    private static final String CHANGED_IN_PLACE =
            "apply() changes the state that it is given. Copy each collection before you change it";

    private final Supplier<? extends StateMachine<C, R>> machines;
    private final Recording recording;
    private final List<RehearsedStore<C, R>> stores = new ArrayList<>();

    /** What a state machine made of all commands: its results, and the snapshot and the {@link DefaultHash} behind them. */
    public record Outcome(List<ByteString> results, ByteCounts state, long hash) {}

    /**
     * The content of a snapshot.
     *
     * @param emitted the buffers themselves
     * @param copies what they held when they came
     */
    private record Content(List<ByteBuffer> emitted, List<ByteBuffer> copies) {
        static Content of(Flux<ByteBuffer> snapshot) {
            Content content = new Content(new ArrayList<>(), new ArrayList<>());
            snapshot.doOnNext(content::add).then().block();
            content.requireUnchanged();
            return content;
        }

        private void add(ByteBuffer buffer) {
            emitted.add(buffer.duplicate());
            copies.add(ByteBuffer.allocate(buffer.remaining())
                    .put(buffer.duplicate())
                    .flip());
        }

        void requireUnchanged() {
            if (!emitted.equals(copies)) {
                throw new MistakeException(
                        "snapshot() fills one buffer again: a buffer that it had emitted has other content"
                                + " now. Emit a new buffer each time");
            }
        }

        ByteCounts counts() {
            ByteCounts counts = new ByteCounts();
            copies.forEach(counts::add);
            return counts;
        }
    }

    /** A mistake, in the words for its author. */
    private static final class MistakeException extends RuntimeException {
        private static final long serialVersionUID = 1;

        MistakeException(String message) {
            super(message);
        }
    }

    public Rehearsal(Supplier<? extends StateMachine<C, R>> machines, Recording recording) {
        this.machines = machines;
        this.recording = recording;
    }

    /** What is wrong with the state machine; null: nothing that is found here. */
    public @Nullable String mistake() {
        try {
            return findMistake();
        } finally {
            endStores();
        }
    }

    private @Nullable String findMistake() {
        StateMachine<C, R> made = machines.get();
        List<Committed<C>> commands = recording.decoded(made.commandCodec());
        if (commands.isEmpty()) {
            return null;
        }
        int half = commands.size() / 2;
        int version = commands.get(half).version();
        int last = lastVersion(commands);
        try {
            StateMachine<C, R> first = opened(made);
            List<ByteString> results = applyWatched(first, commands.subList(0, half));
            Flux<ByteBuffer> captured = first.snapshot(version);
            Content then = Content.of(first.snapshot(version));
            requireEqual(
                    then,
                    Content.of(first.snapshot(version)),
                    "snapshot() is not deterministic: two snapshots of the same"
                            + " state differ. It has to depend on the state alone");
            results.addAll(applyWatched(first, commands.subList(half, commands.size())));
            Content now = Content.of(first.snapshot(last));
            then.requireUnchanged();
            requireEqual(
                    then,
                    Content.of(captured),
                    made instanceof PureMachine
                            ? CHANGED_IN_PLACE
                            : "snapshot() reads the state too late: its Flux shows commands that were"
                                    + " applied after snapshot() had returned. Copy the state first, and return a Flux of the copy");
            Outcome outcome =
                    new Outcome(results, now.counts(), defaultHash(first).getAsLong());
            requireRestored(first, now, last);
            requireReplaced(first, then, version);
            if (first instanceof RehearsedStore<C, R> store) {
                requireDropped(store, then, commands.subList(half, commands.size()), version);
            }
            return outcome.equals(outcome()) ? null : unequal();
        } catch (MistakeException found) {
            return found.getMessage();
        } catch (RuntimeException thrown) {
            return "the state machine throws " + thrown + Story.at(thrown);
        }
    }

    /** Captures the state for its {@link DefaultHash}, which sees values that have only changed places. Without such a hash, it is 0. */
    public static LongSupplier defaultHash(StateMachine<?, ?> machine) {
        DefaultHash<?> hash = DefaultHash.of(machine);
        return hash == null ? () -> 0 : hash.captureHash();
    }

    /** Looks after each command, since a later one may no longer touch the state that was captured. */
    private List<ByteString> applyWatched(StateMachine<C, R> machine, List<Committed<C>> commands) {
        List<ByteString> results = new ArrayList<>();
        for (Committed<C> each : commands) {
            LongSupplier given = defaultHash(machine);
            long before = given.getAsLong();
            results.addAll(apply(machine, List.of(each)));
            if (given.getAsLong() != before) {
                throw new MistakeException(CHANGED_IN_PLACE);
            }
        }
        return results;
    }

    private StateMachine<C, R> opened(StateMachine<C, R> machine) {
        if (!(machine instanceof DiskStateMachine<C, R> onDisk)) {
            return machine;
        }
        RehearsedStore<C, R> store = new RehearsedStore<>(onDisk);
        stores.add(store);
        if (store.open().isPresent()) {
            throw new MistakeException(
                    "open() answers a note for an empty directory. Keep the store in the directory that is given");
        }
        return store;
    }

    private void endStores() {
        stores.forEach(RehearsedStore::end);
        stores.clear();
    }

    /** A store that was committed with this content gets further commands, and is closed without a commit. */
    private void requireDropped(
            RehearsedStore<C, R> store, Content committed, List<Committed<C>> further, int version) {
        apply(store, further);
        if (!store.reopen()) {
            throw new MistakeException("open() does not answer the note of the last commit");
        }
        requireEqual(
                committed,
                Content.of(store.snapshot(version)),
                "after close() and open() the state is not that of the last commit. Only commit() may make changes last");
    }

    private static void requireEqual(Content one, Content other, String otherwise) {
        if (!one.counts().equals(other.counts())) {
            throw new MistakeException(otherwise);
        }
    }

    /** A new state machine loads the snapshot of a used one. */
    private void requireRestored(StateMachine<C, R> used, Content now, int version) {
        StateMachine<C, R> empty = opened(machines.get());
        ByteCounts untouched = Content.of(empty.snapshot(version)).counts();
        load(empty, now);
        Content loaded = Content.of(empty.snapshot(version));
        requireEqual(
                now,
                loaded,
                loaded.counts().equals(untouched)
                        ? "restore() does nothing: a new state machine is the same after it as before"
                        : "restore() does not bring back what snapshot() wrote: the next snapshot differs");
        if (defaultHash(used).getAsLong() != defaultHash(empty).getAsLong()) {
            throw new MistakeException("restore() does not bring back what snapshot() wrote: the state's hash differs");
        }
        HashedState hashed = Wrapper.find(used, HashedState.class);
        HashedState restored = Wrapper.find(empty, HashedState.class);
        if (hashed != null && restored != null && hashed.stateHash(version) != restored.stateHash(version)) {
            throw new MistakeException("stateHash() differs after restore(), though the snapshots agree. It has to"
                    + " depend on the state alone, and restore() has to bring back a hash that apply() updates");
        }
    }

    /** A used state machine loads an earlier snapshot. */
    private static void requireReplaced(StateMachine<?, ?> used, Content then, int version) {
        load(used, then);
        requireEqual(
                then,
                Content.of(used.snapshot(version)),
                "restore() keeps old content: it has to replace the whole state, also that of a state machine in use");
    }

    private static void load(StateMachine<?, ?> machine, Content snapshot) {
        Throwable refused = StateMachineTrial.restore(machine, snapshot.copies());
        if (refused != null) {
            throw new MistakeException("restore() fails on what snapshot() wrote: " + refused.getMessage());
        }
    }

    /** All commands on a new state machine. */
    public Outcome outcome() {
        try {
            StateMachine<C, R> machine = opened(machines.get());
            List<Committed<C>> commands = recording.decoded(machine.commandCodec());
            List<ByteString> results = apply(machine, commands);
            return new Outcome(
                    results,
                    Content.of(machine.snapshot(lastVersion(commands))).counts(),
                    defaultHash(machine).getAsLong());
        } finally {
            endStores();
        }
    }

    /** A late command may have raised the version, and a node never asks for a snapshot of an earlier one. */
    private static int lastVersion(List<? extends Committed<?>> commands) {
        return commands.isEmpty() ? 1 : commands.get(commands.size() - 1).version();
    }

    public static String unequal() {
        return "apply() is not deterministic: the same commands gave another result when they were repeated. It may ask a clock, random"
                + " numbers or anything else beside the command and the state. Use Committed.time() for the time";
    }

    private List<ByteString> apply(StateMachine<C, R> machine, List<Committed<C>> commands) {
        List<ByteString> results = new ArrayList<>();
        for (Committed<C> each : commands) {
            try {
                R result = machine.apply(each);
                results.add(
                        result == null
                                ? ByteString.EMPTY
                                : ByteString.copyFrom(machine.resultCodec().encode(result)));
            } catch (RaftException.Rejected rejected) {
                results.add(ByteString.copyFromUtf8("rejected: " + rejected.getMessage()));
            }
        }
        return results;
    }
}
