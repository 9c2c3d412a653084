package io.reactorraft.internal.state;

import io.reactorraft.DiskStateMachine;
import io.reactorraft.RaftException;
import io.reactorraft.spi.StartRefusedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * The store of a {@link DiskStateMachine}, open or closed. The store is closed only after every Flux of a snapshot was cancelled, and
 * every request to such a Flux has returned. Otherwise a native store would crash the process.
 *
 * <p><b>Threads.</b> The apply thread.
 */
public final class DiskStore {
    private static final Duration TRY_AGAIN = Duration.ofSeconds(1);

    private final DiskStateMachine<?, ?> machine;
    private final StateMachineGate calls;
    private @Nullable StateMachineGate snapshotReads; // since the store was opened; null: it is closed

    DiskStore(DiskStateMachine<?, ?> machine, StateMachineGate calls) {
        this.machine = machine;
        this.calls = calls;
    }

    /** Opens the closed store, and answers the note of its last commit. */
    public Optional<Note> open(Path directory) {
        calls.check();
        snapshotReads = new StateMachineGate(); // first: an opening that fails half way is closed, too
        Optional<ByteBuffer> note;
        try {
            note = Objects.requireNonNull(machine.open(directory), "open() answered null");
        } catch (Exception | LinkageError failed) {
            throw new StartRefusedException(
                    StartRefusedException.Kind.STATE_MACHINE,
                    "the state machine cannot open its store in " + directory + ": " + failed,
                    failed);
        }
        return note.map(bytes -> Note.decode(bytes, directory));
    }

    /** Empties the folder of the closed store, and opens a new store in it. */
    public void openEmpty(StoreFolder folder) {
        calls.check();
        try {
            folder.empty();
        } catch (IOException failed) {
            throw unusable(folder, failed);
        }
        if (open(folder.path()).isPresent()) {
            throw new StartRefusedException(
                    StartRefusedException.Kind.STATE_MACHINE,
                    "the state machine has answered a note for the empty directory " + folder.path()
                            + ": it must keep its whole store in the directory that open() is given");
        }
    }

    /** The node itself cannot read or write the folder. */
    public static StartRefusedException unusable(StoreFolder folder, IOException cause) {
        return new StartRefusedException(
                StartRefusedException.Kind.UNWRITABLE,
                "the directory of the state machine's store, " + folder.path() + ", cannot be used: " + cause,
                cause);
    }

    /** Commits the open store. */
    public void commit(ByteBuffer note) {
        calls.check();
        try {
            machine.commit(note);
        } catch (Exception failed) {
            throw new IllegalStateException("the state machine cannot commit its store: " + failed, failed);
        }
    }

    /** The same Flux of a snapshot, which fails when the store is closed. */
    Flux<ByteBuffer> guard(Flux<ByteBuffer> snapshot) {
        return Objects.requireNonNull(snapshotReads, "the store is closed").guard(new CancelBetweenReads(snapshot));
    }

    /** Closes the store, if it is open, once no snapshot of it is read any more. Also after the stop. Signals on the apply thread. */
    public Mono<Void> close(Scheduler applyThread) {
        return Mono.defer(() -> {
                    StateMachineGate reads = snapshotReads;
                    return reads == null
                            ? Mono.<Void>empty()
                            : reads.closeOnThisThread(DiskStore::closed)
                                    .publishOn(applyThread)
                                    .then(Mono.<Void>fromRunnable(() -> closeOnce(reads)));
                })
                .subscribeOn(applyThread);
    }

    private static RaftException closed() {
        return new RaftException.Overloaded("the store was closed while its state was being read", TRY_AGAIN);
    }

    /** A stop may have waited for the same reads as a restore. */
    private void closeOnce(StateMachineGate reads) {
        if (!reads.equals(snapshotReads)) {
            return;
        }
        snapshotReads = null;
        try {
            machine.close();
        } catch (Exception | LinkageError failed) {
            throw new IllegalStateException("the state machine cannot close its store: " + failed, failed);
        }
    }
}
