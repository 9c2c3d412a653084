package io.reactorraft.coordination.internal.table;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.publisher.SynchronousSink;

/**
 * All that one subscriber has not taken yet: the rest of a listing, and then changes. Nothing else refers to these, so the
 * {@link ReaderBudget} frees them by disposing the reader, although its subscriber asks for nothing. One thread adds, and one takes.
 */
final class RowReader<T> implements Disposable {

    static final long UP_TO_DATE = Long.MAX_VALUE;

    /** What a reference takes in a list that grows. */
    static final int REFERENCE_BYTES = 8;

    /** What an element takes that is not decoded yet, beside the change that it refers to. */
    private static final int ELEMENT_BYTES = 40;

    /** So many changes may wait behind a subscriber that is moving, before those of the same row are merged. */
    static final int MIN_CHANGES_TO_COMPACT = 256;

    private final ReaderBudget budget;
    private final Sinks.Empty<Void> disposal = Sinks.unsafe().empty();
    private List<ReaderBudget.Changes> waiting = new ArrayList<>();
    private List<ReaderBudget.Changes> taken = List.of();
    private ReaderBudget.@Nullable Pin pin;
    private long takenBytes;
    private long waitingSince;
    private volatile int changesUntilCompaction = MIN_CHANGES_TO_COMPACT;
    private volatile long holdsSince = UP_TO_DATE;
    private volatile @Nullable Iterator<Supplier<T>> current;
    private volatile long behindSince = UP_TO_DATE;
    private volatile boolean isDisposed;

    RowReader(ReaderBudget budget) {
        this.budget = budget;
        budget.join(this);
    }

    /** Emits the elements, which are decoded on demand. Fails if the budget has dropped the subscriber. */
    static <T> Flux<T> list(
            ReaderBudget budget, Mono<RowSnapshot> read, Function<RowSnapshot, Stream<Supplier<T>>> elements) {
        return Flux.using(
                () -> new RowReader<T>(budget),
                reader -> read.doOnNext(rows -> reader.begin(rows, elements.apply(rows), 0))
                        .map(_ -> reader)
                        .onTerminateDetach()
                        .flatMapMany(_ -> Flux.<T>generate(sink -> {
                            if (!reader.emitNext(sink)) {
                                sink.error(new RaftException.Overloaded(
                                        "the subscriber has taken the rows too slowly, and the old rows that all readers keep have"
                                                + " exceeded their budget: read faster, or read in pages",
                                        Duration.ZERO));
                            }
                        })),
                RowReader::dispose);
    }

    /** Returns false if the rest is lost. */
    private boolean emitNext(SynchronousSink<T> sink) {
        Iterator<Supplier<T>> elements = current;
        if (elements == null) {
            return false;
        }
        if (elements.hasNext()) {
            behindSince = budget.clock();
            sink.next(elements.next().get());
        }
        if (!elements.hasNext()) {
            sink.complete();
        }
        return true;
    }

    /** Returns the budget's clock when the subscriber last took something, or {@link #UP_TO_DATE}. */
    long behindSince() {
        return behindSince;
    }

    /** Returns the budget's clock of the oldest rows or changes that the reader keeps. */
    long holdsSince() {
        return holdsSince;
    }

    /** Begins with a listing, which keeps these rows and so many further bytes in the heap. */
    synchronized void begin(RowSnapshot rows, Stream<Supplier<T>> listing, long bytes) {
        if (!isDisposed) {
            pin = budget.pin(rows);
            holdsSince = budget.clock();
            setCurrent(listing, bytes);
        }
    }

    private synchronized void setCurrent(Stream<Supplier<T>> elements, long bytes) {
        if (!isDisposed) {
            budget.charge(bytes);
            takenBytes += bytes;
            current = elements.iterator();
            behindSince = budget.clock();
        }
    }

    synchronized void add(ReaderBudget.Changes changes) {
        if (!isDisposed) {
            long now = budget.clock();
            waitingSince = waiting.isEmpty() ? now : waitingSince;
            holdsSince = Math.min(holdsSince, now);
            behindSince = Math.min(behindSince, now);
            budget.hold(changes);
            budget.charge(REFERENCE_BYTES);
            waiting.add(changes);
            changesUntilCompaction -= changes.list().size();
        }
    }

    /** Otherwise a hot row would fill the budget behind a long listing, which would then be reset again and again. */
    private synchronized void compact() {
        List<ReaderBudget.Changes> all = waiting;
        if (all.size() > 1) {
            waiting = new ArrayList<>();
            long since = waitingSince;
            add(ReaderBudget.Changes.latestOf(all));
            waitingSince = since;
            release(all);
        }
        changesUntilCompaction = MIN_CHANGES_TO_COMPACT
                + (waiting.isEmpty() ? 0 : waiting.getFirst().list().size());
    }

    private void release(List<ReaderBudget.Changes> all) {
        all.forEach(budget::release);
        budget.charge(-(long) all.size() * REFERENCE_BYTES);
    }

    /** Emits what waits, and completes when nothing does. */
    Flux<T> drain(Function<ReaderBudget.Changes, List<Supplier<T>>> elementsOf) {
        return Flux.generate(sink -> {
            if (current == null) {
                List<ReaderBudget.Changes> changes = takeWaiting();
                if (!changes.isEmpty()) {
                    List<Supplier<T>> merged = elementsOf.apply(ReaderBudget.Changes.latestOf(changes));
                    setCurrent(merged.stream(), (long) merged.size() * ELEMENT_BYTES);
                }
            } else if (changesUntilCompaction < 0) {
                compact();
            }
            Iterator<Supplier<T>> elements = current;
            if (elements == null) {
                sink.complete();
                return;
            }
            Supplier<T> next = elements.next();
            behindSince = budget.clock();
            // Now, because a subscriber that has taken all may ask for no more.
            if (!elements.hasNext()) {
                releaseCurrent();
            }
            sink.next(next.get());
        });
    }

    private synchronized List<ReaderBudget.Changes> takeWaiting() {
        if (!waiting.isEmpty()) {
            taken = waiting;
            waiting = new ArrayList<>();
            changesUntilCompaction = MIN_CHANGES_TO_COMPACT;
        }
        return taken;
    }

    private synchronized void releaseCurrent() {
        current = null;
        if (pin != null) {
            budget.release(pin);
            pin = null;
        }
        release(taken);
        budget.charge(-takenBytes);
        taken = List.of();
        takenBytes = 0;
        behindSince = waiting.isEmpty() ? UP_TO_DATE : budget.clock();
        holdsSince = waiting.isEmpty() ? UP_TO_DATE : waitingSince;
    }

    /** Completes when the reader is disposed, on that thread. */
    Mono<Void> disposal() {
        return disposal.asMono();
    }

    @Override
    public void dispose() {
        synchronized (this) {
            if (isDisposed) {
                return;
            }
            isDisposed = true;
            releaseCurrent();
            takeWaiting();
            releaseCurrent();
        }
        budget.leave(this);
        disposal.tryEmitEmpty();
    }
}
