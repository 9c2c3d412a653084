package io.reactorraft.internal.apply;

import io.reactorraft.RaftConfig;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.state.BufferLimits;
import io.reactorraft.internal.state.FirstState;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.state.PartState;
import io.reactorraft.internal.threads.NodeThreads;
import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.spi.StartRefusedException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Gives each state machine its {@link FirstState} at a start: what it held at the first start at which the directory had nothing for it.
 *
 * <p>The state is durable before the node takes any entry, so a crash leaves either a first state or no command. A later start restores it
 * unless a snapshot has the state machine, because one with files of its own still holds what the last run has applied.
 *
 * <p>A start that finds no saved bytes keeps what the state machine holds in memory instead. That is so with a discovery, with a
 * {@link SnapshotStore} that keeps no first states, and in a directory that has commands but no first state, as release 0.5 left it.
 *
 * <p><b>Threads.</b> Any. State machines are called on the apply thread.
 */
public final class FirstStates {
    private static final Logger LOG = LoggerFactory.getLogger(FirstStates.class);

    private final NodeContext node;
    private final Machines<?, ?> machines;
    private final SerialQueue applyThread;
    private final LogStore log;
    private final SnapshotStore store;
    private volatile boolean areKnown = true;

    FirstStates(NodeContext node, Machines<?, ?> machines, SerialQueue applyThread) {
        this.node = node;
        this.machines = machines;
        this.applyThread = applyThread;
        this.log = node.services().log();
        this.store = node.services().snapshots();
    }

    /** For state machines that outlive their directories. Comes before their first node. */
    public static Mono<Void> keepInMemory(Machines<?, ?> machines, NodeThreads threads, RaftConfig config) {
        return Flux.fromStream(machines::all)
                .filter(PartState::needsFirstState)
                .concatMap(part -> keep(part, capture(part, threads.apply(), threads, config)))
                .then();
    }

    private static Mono<Void> keep(PartState part, Flux<ByteBuffer> captured) {
        return captured.collectList()
                .doOnNext(buffers -> part.firstState(FirstState.inMemory(part, buffers)))
                .then();
    }

    /** Captures the state for each subscriber. A snapshot that stands still must not hold up the start for ever. */
    private static Flux<ByteBuffer> capture(
            PartState part, Scheduler applyThread, NodeThreads threads, RaftConfig config) {
        Mono<Flux<ByteBuffer>> captured = Mono.create(sink -> applyThread.schedule(() -> {
            try {
                sink.success(part.captureFirstState());
            } catch (Throwable failed) {
                sink.error(new IllegalStateException("snapshot() threw " + failed, failed));
            }
        }));
        return BufferLimits.ofSnapshot(captured.flatMapMany(buffers -> buffers))
                .timeout(
                        config.slowApply(),
                        Mono.error(() -> new TimeoutException("snapshot() stood still for " + config.slowApply())),
                        threads.timers())
                .onErrorMap(error -> new StartRefusedException(
                        StartRefusedException.Kind.STATE_MACHINE,
                        "the first state of " + part.description() + " cannot be captured: " + error
                                + ". snapshot() must also work before the first command, and snapshot(int) for version 1",
                        error));
    }

    private Flux<ByteBuffer> capture(PartState part) {
        return capture(part, applyThread, node.threads(), node.config());
    }

    /** Comes before the snapshot is loaded, and before anything is written to the log. The default instance stands for no snapshot. */
    Mono<Void> establish(SnapshotMetadata snapshot, Flux<ByteBuffer> content) {
        if (lastIndex() == 0
                && log.hardState(node.groupId()).getCommit() > 0) { // the log is lost: the start is refused
            return Mono.empty();
        }
        return Flux.fromStream(machines::all)
                .filter(PartState::needsFirstState)
                .doOnNext(part -> part.firstState(FirstState.onDisk(part, saved(part), SnapshotRestore.BUFFERS_AHEAD)))
                .concatMap(part -> part.isMissingFrom(snapshot, content)
                        .filter(isMissing -> isMissing)
                        .flatMap(isMissing -> (lastIndex() == 0 ? save(part) : restoreOrSave(part, snapshot.getIndex()))
                                .then(keepUnlessSaved(part))))
                .then();
    }

    /** An empty file is not enough: an earlier release of the application may have written it, and this one may ignore an empty snapshot. */
    private Mono<Void> keepUnlessSaved(PartState part) {
        return saved(part)
                .flatMapMany(buffers -> buffers)
                .hasElements()
                .flatMap(isSaved -> isSaved ? Mono.empty() : keep(part, capture(part)));
    }

    private Mono<Flux<ByteBuffer>> saved(PartState part) {
        Function<Throwable, Throwable> unreadable = error -> error instanceof StartRefusedException
                ? error
                : new StartRefusedException(
                        StartRefusedException.Kind.DAMAGED,
                        "the first state of " + part.description() + " cannot be read: " + error
                                + ". Replace this member. If " + part.description()
                                + " begins each start without any state, deleting that file is enough",
                        error);
        return Mono.defer(() -> store.firstState(node.groupId(), part.name()))
                .onErrorMap(unreadable)
                .map(buffers -> buffers.onErrorMap(unreadable));
    }

    private long lastIndex() {
        return log.view(node.groupId()).lastIndex();
    }

    private Mono<Void> restoreOrSave(PartState part, long snapshotIndex) {
        return saved(part)
                .map(first -> holds(part, first).flatMap(same -> same ? Mono.<Void>empty() : restore(part)))
                .defaultIfEmpty(Mono.defer(() -> saveIfUntouched(part, snapshotIndex + 1)))
                .flatMap(step -> step);
    }

    /** A part that was added later, or the first state machine of a group that only elected leaders, has no command in the log. */
    private Mono<Void> saveIfUntouched(PartState part, long from) {
        return read(from)
                .expand(entries -> read(entries.get(entries.size() - 1).getIndex() + 1))
                .any(entries -> entries.stream().anyMatch(entry -> isCommandOf(part, entry)))
                .flatMap(isTouched -> isTouched ? Mono.fromRunnable(() -> takeAsItIs(part)) : save(part));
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

    private void takeAsItIs(PartState part) {
        areKnown = false;
        LOG.info(
                "{} has neither a snapshot nor a first state of {}, and applies the log to whatever that holds",
                node.settings().logPrefix(),
                part.description());
    }

    private Mono<Void> save(PartState part) {
        return store.saveFirstState(node.groupId(), part.name(), capture(part))
                .onErrorMap(
                        error -> !(error instanceof StartRefusedException),
                        error -> new StartRefusedException(
                                StartRefusedException.Kind.UNWRITABLE,
                                "the node could not save the first state of " + part.description() + " in "
                                        + node.settings().dataDir() + ": " + Exceptions.unwrap(error),
                                Exceptions.unwrap(error)));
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

    private Mono<Void> restore(PartState part) {
        LOG.info("{} brings {} back to its first state", node.settings().logPrefix(), part.description());
        return SnapshotRestore.deliver(applyThread, thread -> part.restoreFirstState(thread, true))
                .onErrorMap(
                        error -> !(error instanceof StartRefusedException),
                        error -> new StartRefusedException(
                                StartRefusedException.Kind.STATE_MACHINE,
                                part.description() + " does not hold the state that it held at the first start in "
                                        + node.settings().dataDir()
                                        + ", and restore() has failed to bring that state back: " + error,
                                error));
    }
}
