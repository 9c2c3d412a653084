package io.reactorraft.internal.stream;

import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.apply.ApplierHalt;
import io.reactorraft.internal.context.Lifecycle;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.read.Reader;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.Machine;
import io.reactorraft.proto.Entry;
import io.reactorraft.replicated.Effects;
import io.reactorraft.replicated.OtherStateException;
import io.reactorraft.spi.Metric;
import io.reactorraft.stream.Position;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;

/**
 * The open streams of a node's committed commands, and its watches.
 *
 * <p><b>Threads.</b> Any.
 */
public final class CommitStreams {
    /** Streams that a node has open at once. */
    static final int MAX_OPEN = 65_536;

    private final NodeContext node;
    private final Applier<?, ?> applier;
    private final Reader reader;
    private final Positions positions;
    private final StreamScheduler turns;
    private final StreamLogReader pieces;
    private final Watches watches;
    private final Cursor.Source source = new Source();
    private final Set<Cursor<?>> open = new LinkedHashSet<>(); // guarded by itself
    private final AbandonedLag abandoned = new AbandonedLag();
    private final AtomicBoolean wakeWaits = new AtomicBoolean();
    private final AtomicBoolean tickWaits = new AtomicBoolean();
    private volatile int count;
    private volatile int measuredOpen;
    private volatile boolean isReady;
    private volatile boolean needsTick = true; // to measure a lag, or to let go of pieces

    public CommitStreams(NodeContext node, Applier<?, ?> applier, Reader reader) {
        this.node = node;
        this.applier = applier;
        this.reader = reader;
        this.positions = new Positions(node.groupId(), applier, reader, () -> isReady);
        this.turns = new StreamScheduler(node.signals());
        this.pieces = new StreamLogReader(node, turns, applier::view);
        this.watches = new Watches(node, positions, () -> applier.view().index(), this::refusal);
        node.lifecycle().caughtUp().subscribe(nothing -> {}, ended -> {}, () -> {
            isReady = true;
            watches.caughtUp();
            wake();
        });
    }

    public Positions positions() {
        return positions;
    }

    public <T> Flux<T> watch(Supplier<? extends @Nullable T> query) {
        return watches.watch(query);
    }

    public <C> Flux<Committed<C>> committed(Machine<C, ?> machine, Position after) {
        return Flux.defer(() -> new Flux<Committed<C>>() {
            @Override
            public void subscribe(CoreSubscriber<? super Committed<C>> subscriber) {
                Cursor<C> cursor = new Cursor<>(subscriber, machine, after, source);
                cursor.announce();
                if (add(cursor)) {
                    cursor.begin();
                } else {
                    subscriber.onError(tooMany());
                }
            }
        });
    }

    private boolean add(Cursor<?> cursor) {
        synchronized (open) {
            boolean isAdded = open.size() < MAX_OPEN && open.add(cursor);
            count = open.size();
            return isAdded;
        }
    }

    private RaftException tooMany() {
        return new RaftException.Overloaded(
                MAX_OPEN + " streams of committed commands are open on this node: cancel some, or ask another member",
                node.config().electionTimeout());
    }

    private List<Cursor<?>> cursors() {
        synchronized (open) {
            return new ArrayList<>(open);
        }
    }

    /** These entries are about to be applied. Loop only. */
    public void offer(List<Entry> committed) {
        if (count > 0) {
            pieces.offer(committed);
        }
    }

    /** More is applied, or the state machine has halted. */
    public void wake() {
        watches.wake();
        if (count > 0 && wakeWaits.compareAndSet(false, true)) {
            node.signals().post(() -> {
                wakeWaits.set(false);
                wakeCursors();
            });
        }
    }

    private void wakeCursors() {
        AppliedView view = applier.view();
        boolean isRefused = refusal() != null;
        for (Cursor<?> cursor : cursors()) {
            if (isRefused) {
                cursor.schedule();
            } else if (source.isCurrent(view)) {
                cursor.wake(view);
            }
        }
    }

    /** Once a tick: measures, and notices what wakes nobody, such as a quarantine. */
    public void tick() {
        watches.wake();
        if ((count > 0 || watches.count() > 0 || needsTick()) && tickWaits.compareAndSet(false, true)) {
            node.signals().post(() -> {
                tickWaits.set(false);
                wakeCursors();
                long lag = measure();
                needsTick = pieces.dropUnused() || lag > 0;
            });
        }
    }

    /** Whether a tick has more to do than to measure the same again. Streams that have all commands need none. */
    public boolean needsTick() {
        return needsTick || measuredOpen != count + watches.count() || watches.hasResting();
    }

    /** Returns the lag. */
    private long measure() {
        int now = count + watches.count();
        long lag = Math.max(abandoned.lag(node.nanoTime()), lagFrom(oldestNeeded(0)));
        measuredOpen = now;
        node.record(Metric.STREAMS_OPEN, now);
        node.record(Metric.STREAMS_LAG, lag);
        return lag;
    }

    private long lagFrom(long nextCommand) {
        return Math.max(0, applier.view().index() - nextCommand + 1);
    }

    /** A stream may wait for the start. */
    private @Nullable RaftException refusal() {
        return node.lifecycle().state() == Lifecycle.State.NEW ? null : reader.staleRefusal();
    }

    /** The node stops. One task tells all subscribers, so that they are told before the stop completes. */
    public void end(RaftException why) {
        node.signals().post(() -> {
            for (Cursor<?> cursor : cursors()) {
                try {
                    cursor.fail(why);
                } catch (RuntimeException | Error ofSubscriber) {
                    node.signals().report(ofSubscriber);
                }
            }
            watches.failAll(why);
            abandoned.forget();
            measure();
        });
    }

    /** The lowest index after {@code floor} at which a stream has its next command; {@link Effects#NONE} if there is none. */
    public long oldestNeeded(long floor) {
        AppliedView view = applier.view();
        return cursors().stream()
                .mapToLong(cursor -> cursor.next(view))
                .filter(next -> next > floor)
                .min()
                .orElse(Effects.NONE);
    }

    private final class Source implements Cursor.Source {
        @Override
        public StreamScheduler turns() {
            return turns;
        }

        @Override
        public boolean isCurrent(AppliedView view) {
            return isReady && !view.effects().isReplaced();
        }

        @Override
        public AppliedView view() {
            return applier.view();
        }

        @Override
        public StreamLogReader pieces() {
            return pieces;
        }

        /** A member halts when it learns that it has applied a skipped entry. For a stream that has passed that entry, this is a gap. */
        @Override
        public @Nullable Throwable refusal(long index) {
            ApplierHalt halt = applier.halt();
            if (halt != null
                    && halt.cause() instanceof OtherStateException other
                    && other.passedOver() <= index
                    && index < halt.index()) {
                return Positions.undone(other.passedOver(), index);
            }
            return CommitStreams.this.refusal();
        }

        @Override
        public Positions positions() {
            return positions;
        }

        @Override
        public void closed(Cursor<?> cursor) {
            synchronized (open) {
                if (open.remove(cursor) && cursor.wasCancelled()) {
                    abandoned.add(lagFrom(cursor.next(applier.view())), node.nanoTime());
                }
                count = open.size();
            }
            needsTick = true;
        }
    }
}
