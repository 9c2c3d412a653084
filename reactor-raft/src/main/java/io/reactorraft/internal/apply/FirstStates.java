package io.reactorraft.internal.apply;

import io.reactorraft.Alarm;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.state.BufferLimits;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.state.Note;
import io.reactorraft.internal.state.PartState;
import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.spi.StartRefusedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Brings each state machine to a known state at a start, unless the snapshot does that. A state machine with files of its own still holds
 * what the last run has applied, and would apply those commands twice.
 *
 * <p>The known state is the <em>first state</em>: what the state machine held at the first start at which the directory had nothing for
 * it. It is durable before the node takes any entry, so a crash leaves either a first state or no command. A later start restores it,
 * unless the state machine holds that state anyway, as a new object without files does.
 *
 * <p>A directory with commands and without a first state starts with whatever the state machine holds. Release 0.5 saved none, and a
 * state machine may be unable to take a snapshot.
 *
 * <p><b>Threads.</b> Any. State machines are called on the apply thread.
 */
final class FirstStates {
    private static final Logger LOG = LoggerFactory.getLogger(FirstStates.class);

    private final NodeContext node;
    private final Machines<?, ?> machines;
    private final SerialQueue applyThread;
    private final LogStore log;
    private final SnapshotStore store;
    private final List<Unsaved> unsaved = new CopyOnWriteArrayList<>();
    private volatile boolean areKnown = true;

    /** A first state that could not be saved while the log had its mark at this index. */
    private record Unsaved(PartState part, long markIndex, String message) {}

    FirstStates(NodeContext node, Machines<?, ?> machines, SerialQueue applyThread) {
        this.node = node;
        this.machines = machines;
        this.applyThread = applyThread;
        this.log = node.services().log();
        this.store = node.services().snapshots();
    }

    /** Comes before the snapshot is loaded, and before anything is written to the log. The default instance stands for no snapshot. */
    Mono<Void> establish(SnapshotMetadata snapshot, Flux<ByteBuffer> content) {
        if (node.settings()
                .isSelfManaged()) { // its directory is never opened again, and each member begins with a snapshot
            return Mono.empty();
        }
        if (lastIndex() == 0
                && log.hardState(node.groupId()).getCommit() > 0) { // the log is lost: the start is refused
            return Mono.empty();
        }
        return Flux.fromStream(machines::all)
                .filter(part -> part.isPresent() && part.store() == null)
                .concatMap(part -> part.isReplacedBy(snapshot, content)
                        .flatMap(isReplaced -> isReplaced ? keepForRewind(part, snapshot) : establish(part, snapshot)))
                .then();
    }

    private Mono<Void> establish(PartState part, SnapshotMetadata snapshot) {
        return lastIndex() == 0 ? save(part) : restoreOrSave(part, snapshot.getIndex());
    }

    /**
     * Keeps the first state of a part that the latest snapshot lacks. A node that starts from the note of its store returns to that
     * snapshot if it must undo a command that the store has committed.
     */
    private Mono<Void> keepForRewind(PartState part, SnapshotMetadata start) {
        SnapshotMetadata mark = log.snapshotMark(node.groupId());
        if (!Note.isThin(start) || Note.isThin(mark)) {
            return Mono.empty();
        }
        return part.isReplacedBy(mark, Flux.defer(() -> store.load(mark)))
                .onErrorReturn(false) // the first state does no harm before a snapshot that has the part
                .filter(isReplaced -> !isReplaced)
                .doOnNext(lacking -> part.expectSavedFirstState(mark.getIndex()))
                .flatMap(lacking -> store.firstState(node.groupId(), part.name()))
                .doOnNext(part::keepFirstState)
                .doOnError(error -> LOG.warn(
                        "{} could not prepare {} for undoing a command, and may need a restart to undo one: {}",
                        node.settings().logPrefix(),
                        part.description(),
                        error.toString()))
                .onErrorComplete() // the start itself does not need the file
                .then();
    }

    private long lastIndex() {
        return log.view(node.groupId()).lastIndex();
    }

    private Mono<Void> restoreOrSave(PartState part, long snapshotIndex) {
        return store.firstState(node.groupId(), part.name())
                .onErrorMap(error -> !(error instanceof StartRefusedException), error -> unreadable(part, error))
                .map(first -> holds(part, first).flatMap(same -> same ? Mono.<Void>empty() : restore(part, first)))
                .defaultIfEmpty(Mono.defer(() -> saveIfUntouched(part, snapshotIndex + 1)))
                .flatMap(step -> step);
    }

    /** A part that was added later, or the first state machine of a group that only elected leaders, has no command in the log. */
    private Mono<Void> saveIfUntouched(PartState part, long from) {
        return read(from)
                .expand(entries -> read(entries.get(entries.size() - 1).getIndex() + 1))
                .any(entries -> entries.stream().anyMatch(entry -> isCommandOf(part, entry)))
                .flatMap(isTouched -> isTouched ? Mono.fromRunnable(() -> sayItLacksOne(part)) : save(part));
    }

    private Mono<List<Entry>> read(long from) {
        return from > lastIndex()
                ? Mono.empty()
                : CommittedEntries.read(node, from, lastIndex()).filter(entries -> !entries.isEmpty());
    }

    private static boolean isCommandOf(PartState part, Entry entry) {
        return EntryApplication.isCommand(entry)
                && EntryApplication.payloadOf(entry).getPart().equals(part.name());
    }

    /** False if the log is applied to whatever a state machine held at the start. */
    boolean areKnown() {
        return areKnown;
    }

    private void sayItLacksOne(PartState part) {
        areKnown = false;
        LOG.info(
                "{} has neither a snapshot nor a first state of {}, and applies the log to whatever that holds",
                node.settings().logPrefix(),
                part.description());
    }

    /** Captures the state for each subscriber. A snapshot that stands still must not hold up the start for ever. */
    private Flux<ByteBuffer> capture(PartState part) {
        Mono<Flux<ByteBuffer>> captured = Mono.create(sink -> applyThread.post(() -> {
            try {
                sink.success(part.captureFirstState());
            } catch (Throwable failed) {
                sink.error(new IllegalStateException("snapshot() threw " + failed, failed));
            }
        }));
        return captured.flatMapMany(buffers -> buffers)
                .timeout(
                        node.config().slowApply(),
                        Mono.error(() -> new TimeoutException(
                                "snapshot() stood still for " + node.config().slowApply())),
                        node.threads().timers());
    }

    /** A new directory that cannot be written is refused. Otherwise the node starts, since most state machines need no first state. */
    private Mono<Void> save(PartState part) {
        AtomicBoolean machineFailed = new AtomicBoolean();
        Flux<ByteBuffer> content = BufferLimits.ofSnapshot(capture(part)).doOnError(error -> machineFailed.set(true));
        return store.saveFirstState(node.groupId(), part.name(), content).onErrorResume(error -> {
            Throwable cause = Exceptions.unwrap(error);
            String failure = "could not save the first state of " + part.description();
            if (!machineFailed.get() && cause instanceof IOException && lastIndex() == 0) {
                return Mono.error(new StartRefusedException(
                        StartRefusedException.Kind.UNWRITABLE,
                        "the node " + failure + " in " + node.settings().dataDir() + ": " + cause,
                        cause));
            }
            String message = failure + ". If it keeps its state on disk, a restart before its first snapshot applies"
                    + " commands twice. Call snapshot() on this member. The cause: " + cause;
            unsaved.add(new Unsaved(part, log.snapshotMark(node.groupId()).getIndex(), message));
            LOG.warn("{} {}", node.settings().logPrefix(), message);
            return Mono.empty();
        });
    }

    /** False, too, if either state cannot be read. The comparison ends at the first difference. */
    private Mono<Boolean> holds(PartState part, Flux<ByteBuffer> first) {
        return Mono.sequenceEqual(withEnd(first), withEnd(capture(part).subscribeOn(applyThread)), Optional::equals, 1)
                .onErrorReturn(false);
    }

    /** Reactor's comparison waits for ever if one stream ends before the other. So the end is a value, too. */
    private static Flux<Optional<ByteBuffer>> withEnd(Flux<ByteBuffer> buffers) {
        return buffers.map(Optional::of).concatWith(Mono.just(Optional.empty()));
    }

    private Mono<Void> restore(PartState part, Flux<ByteBuffer> first) {
        LOG.info("{} brings {} back to its first state", node.settings().logPrefix(), part.description());
        AtomicBoolean fileFailed = new AtomicBoolean();
        return Restoration.deliver(
                        machines,
                        first.doOnError(error -> fileFailed.set(true)),
                        applyThread,
                        (content, thread) -> Mono.defer(() -> part.restoreFirstState(content)))
                .onErrorMap(error -> fileFailed.get() ? unreadable(part, error) : unrestored(part, error));
    }

    private StartRefusedException unreadable(PartState part, Throwable error) {
        return new StartRefusedException(
                StartRefusedException.Kind.DAMAGED,
                "the first state of " + part.description() + " cannot be read: " + error + ". Replace this member. If "
                        + part.description() + " begins each start without any state, deleting that file is enough",
                error);
    }

    private StartRefusedException unrestored(PartState part, Throwable error) {
        return new StartRefusedException(
                StartRefusedException.Kind.STATE_MACHINE,
                part.description() + " does not hold the state that it held at the first start in "
                        + node.settings().dataDir() + ", and restore() has failed to bring that state back: " + error,
                error);
    }

    /** Says which state machine has been given commands that a restart might apply again. */
    List<Alarm> alarms() {
        if (unsaved.isEmpty()) {
            return List.of();
        }
        long markIndex = log.snapshotMark(node.groupId()).getIndex();
        return unsaved.stream()
                .filter(each -> each.part.isUsed() && each.markIndex == markIndex)
                .limit(1)
                .map(each -> new Alarm(Alarm.Kind.SNAPSHOTS_FAIL, each.message))
                .toList();
    }
}
