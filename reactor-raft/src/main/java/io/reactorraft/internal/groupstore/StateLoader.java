package io.reactorraft.internal.groupstore;

import io.reactorraft.internal.apply.Replay;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.StatePosition;
import io.reactorraft.spi.internal.BuiltInMachine;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Brings the state machines to the state that the store has, for a takeover: it loads the snapshot, and replays the log.
 *
 * <p>A command may fail in the replay, for example because this release differs from the one that applied it. The command is discarded
 * only if the record shows that nobody has acknowledged it. Otherwise no group begins, until an operator runs another release or skips
 * the command.
 *
 * <p><b>Threads.</b> Runs on the control queue, and calls the state machines on the apply thread. No member may run meanwhile.
 */
public final class StateLoader {

    private static final Logger LOG = LoggerFactory.getLogger(StateLoader.class);

    private final StoreContext context;
    private final Blobs blobs;
    private final LogRows rows;
    private final SavedStates states;
    private final SerialQueue applyThread;

    /** The entry at which the latest replay has failed, or null. */
    private @Nullable StatePosition failedAt;

    /** The entries that an operator has told this instance to skip. */
    private final Set<StatePosition> skipped = new HashSet<>();

    StateLoader(StoreContext context, Blobs blobs, LogRows rows, SavedStates states, SerialQueue applyThread) {
        this.context = context;
        this.blobs = blobs;
        this.rows = rows;
        this.states = states;
        this.applyThread = applyThread;
    }

    /** Emits the position of the last entry that the store has. */
    public Mono<StatePosition> end(GroupRecord record) {
        StatePosition saved = record.getState().getPosition();
        return !hasRows(record)
                ? Mono.just(saved)
                : rows.end(record.getLog())
                        .map(end -> StatePositions.of(
                                saved.getFirstTerm(),
                                Math.max(saved.getIndex(), end.last().lastIndex())));
    }

    private static boolean hasRows(GroupRecord record) {
        return !record.getLog().getWriter().isEmpty();
    }

    /** Emits whether the store has neither a state nor a log, which is how an operator resets the group. */
    public Mono<Boolean> isReset() {
        return blobs.hasAny(Blobs.STATE).map(has -> !has);
    }

    /** Reads all that {@link #load} would, and changes nothing. Fails with an {@link UnreadableException} if something is missing. */
    public Mono<Void> check(GroupRecord record) {
        return Blobs.readAll(Blobs.STATE, record.getState(), piece -> blobs.read(Blobs.STATE, record.getState(), piece))
                .thenMany(hasRows(record) ? rows.entries(record.getLog()) : Flux.empty())
                .then();
    }

    /**
     * Loads the state. After an error, the state machines hold no usable state.
     *
     * @param before is told the group of the state, before the state machines change
     * @param node has the settings under which the log is replayed
     */
    public Mono<AppliedView> load(
            GroupRecord record, Function<GroupOrigin, Mono<Void>> before, Supplier<NodeContext> node) {
        long firstTerm = record.getState().getPosition().getFirstTerm();
        Set<Long> without = skipped.stream()
                .filter(each -> each.getFirstTerm() == firstTerm)
                .map(StatePosition::getIndex)
                .collect(Collectors.toSet());
        return states.read(record.getState())
                .delayUntil(snapshot -> before.apply(SavedStates.originOf(snapshot.metadata())))
                .flatMap(snapshot -> !hasRows(record)
                        ? load(snapshot).map(ReplicatedState::view)
                        : Mono.using(
                                node::get,
                                made -> unseen(replay(new Source(record, snapshot, made), without, Long.MAX_VALUE)),
                                made -> made.loop().worker().dispose()))
                .doOnNext(view -> failedAt = null);
    }

    /** The subscribers of a surviving instance have seen later states than the snapshot, and must not see it go back. */
    private Mono<AppliedView> unseen(Mono<AppliedView> replay) {
        return Mono.usingWhen(
                tell(BuiltInMachine::replayBegins).thenReturn(true),
                begun -> replay,
                begun -> tell(machine -> machine.replayEnds(true)),
                (begun, error) -> tell(machine -> machine.replayEnds(false)),
                begun -> tell(machine -> machine.replayEnds(false)));
    }

    private Mono<Void> tell(Consumer<BuiltInMachine> news) {
        return Mono.<Void>fromRunnable(() -> context.machines().builtIn().forEach(news))
                .subscribeOn(applyThread)
                .publishOn(context.control());
    }

    private record Source(GroupRecord record, SavedStates.Snapshot snapshot, NodeContext node) {}

    private Mono<ReplicatedState> load(SavedStates.Snapshot snapshot) {
        return states.load(
                snapshot,
                error -> new UnreadableException(
                        "this program cannot load the saved state (" + StoreContext.reason(error)
                                + "). Run the program that saved it, or " + UnreadableException.reset(Blobs.STATE),
                        error));
    }

    private Mono<AppliedView> replay(Source source, Set<Long> without, long last) {
        return load(source.snapshot).flatMap(state -> {
            Replay replay = new Replay(source.node, state, applyThread, without, last);
            return rows.entries(source.record.getLog())
                    .publishOn(applyThread, 1)
                    .doOnNext(entries -> entries.forEach(replay::next))
                    .publishOn(context.control(), 1)
                    .then(Mono.defer(() -> {
                        Replay.Failure failure = replay.failure();
                        return failure == null
                                ? savable(state.view(), source)
                                : afterFailure(source, without, failure, replay.undone());
                    }));
        });
    }

    /** The failed entry may have had half its effect, so each way on begins with the snapshot again. */
    private Mono<AppliedView> afterFailure(Source source, Set<Long> without, Replay.Failure failure, Set<Long> undone) {
        Set<Long> more = new HashSet<>(without);
        if (more.addAll(undone)) {
            return replay(source, more, Long.MAX_VALUE);
        }
        long index = failure.index();
        if (index == source.record.getLog().getHaltedIndex()) {
            LOG.warn(
                    "{} discards the stored entries from index {} on. The last group halted there, and has acknowledged none of them",
                    source.node.settings().logPrefix(),
                    index);
            return replay(source, without, index - 1);
        }
        failedAt = StatePositions.of(source.record.getState().getPosition().getFirstTerm(), index);
        return Mono.error(new UnreadableException(
                "this program cannot replay the stored entry at index " + index + " ("
                        + StoreContext.reason(failure.cause())
                        + "). Run the release that can read and apply it. Or call skip("
                        + index
                        + ") on this instance, which discards an acknowledged write if any release has applied the entry",
                failure.cause()));
    }

    /** A group begins with a snapshot of its state. If that failed after the takeover, the node would end. */
    private Mono<AppliedView> savable(AppliedView view, Source source) {
        return view.index() == source.snapshot.metadata().getIndex()
                ? Mono.just(view)
                : states.requireSavable(states.capture(view))
                        .onErrorMap(error -> new UnreadableException(
                                "this program cannot save the state that the stored log leads to ("
                                        + StoreContext.reason(error) + "). Run a release that can save it, or "
                                        + UnreadableException.reset(Blobs.STATE),
                                error))
                        .thenReturn(view);
    }

    /** Has the next replay pass over this entry, if the latest one has failed at it. Returns whether it has. */
    public boolean skip(long index) {
        StatePosition failed = failedAt;
        if (failed == null || failed.getIndex() != index) {
            return false;
        }
        skipped.add(failed);
        return true;
    }
}
