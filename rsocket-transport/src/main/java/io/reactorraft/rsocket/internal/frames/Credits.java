package io.reactorraft.rsocket.internal.frames;

import io.rsocket.Payload;
import java.time.Duration;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.util.context.Context;

/**
 * Flow control for incoming snapshots, within one memory budget for the transport. Each requested chunk holds one credit until the group
 * has consumed it, and is counted at the maximum chunk size.
 *
 * <p>A transfer's window is about the number of chunks that its group consumed in the last second. On a fast link with high latency, the
 * window therefore doubles with each round trip. With a slow link or disk it stays small, because a long queue would only delay appends,
 * and the sender would see no progress while that queue drains.
 *
 * <p>Thread-safe. Chunks are emitted on the connection's event loop, or on the thread that requests more.
 */
public final class Credits {

    /** The prefetch budget, shared equally among all transfers. If it is exhausted, a transfer still gets one chunk at a time. */
    static final int MAX_AHEAD_BYTES = 32 << 20;

    /** The number of chunks that the receiver of a snapshot initially requests ahead. */
    public static final int FIRST_WINDOW = 16;

    /** The most chunks requested ahead. A sender that cannot reread its content must buffer this many chunks (see {@link RecentChunks}). */
    static final int MAX_WINDOW = 128;

    private static final int ALL = MAX_AHEAD_BYTES / Chunk.MAX_BYTES;
    private static final long PERIOD_NANOS = Duration.ofSeconds(1).toNanos();

    /**
     * The receiver requests more chunks in fractions of its prefetch window, so that a fast transfer needs few frames and a slow one still
     * shows progress.
     */
    private static final int RENEWALS_PER_WINDOW = 16;

    private final LongSupplier nanoTime;
    private int transfers;
    private int held;

    public Credits(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Prefetches chunks for the subscriber. Chunks that have already arrived are delivered before an error. */
    public Flux<Payload> ahead(Flux<Payload> chunks) {
        return Flux.using(
                this::open,
                window ->
                        Flux.<Payload>create(sink -> window.fill(sink, chunks)).doOnNext(chunk -> window.ask(1)),
                this::close);
    }

    private synchronized Window open() {
        transfers++;
        return new Window();
    }

    private synchronized void close(Window window) {
        transfers--;
        held -= window.credits;
        window.isClosed = true;
    }

    /** Releases the memory reserved for consumed chunks, and returns how many more chunks to request. */
    private synchronized int renew(Window window, int taken) {
        if (window.isClosed) {
            return 0;
        }
        window.credits -= taken;
        held -= taken;
        int size = Math.min(Math.min(MAX_WINDOW, ALL / transfers), FIRST_WINDOW + window.takenLately(taken));
        int more = Math.min(size - window.credits, ALL - held);
        window.takenInSilence += taken;
        if (more < Math.max(1, size / RENEWALS_PER_WINDOW)) {
            boolean showsProgress = window.takenInSilence >= MAX_WINDOW / RENEWALS_PER_WINDOW && held < ALL;
            more = window.credits == 0 || showsProgress ? 1 : 0; // so that the sender still sees progress
        }
        window.takenInSilence = more > 0 ? 0 : window.takenInSilence;
        window.credits += more;
        held += more;
        return more;
    }

    /** The requested chunks of one transfer. This is a custom subscriber because no Reactor operator has a variable prefetch. */
    private final class Window extends BaseSubscriber<Payload> {
        private volatile @Nullable FluxSink<Payload> arrived;

        // Guarded by the lock of the enclosing Credits.
        private int credits;
        private boolean isClosed;
        private long periodBeganNanos = nanoTime.getAsLong();
        private int takenInPeriod;
        private int takenBefore;
        private int takenInSilence;

        void fill(FluxSink<Payload> sink, Flux<Payload> chunks) {
            arrived = sink.onCancel(this);
            chunks.subscribe(this);
        }

        void ask(int taken) {
            int more = renew(this, taken);
            if (more > 0) {
                request(more);
            }
        }

        int takenLately(int taken) {
            long age = nanoTime.getAsLong() - periodBeganNanos;
            if (age >= PERIOD_NANOS) {
                takenBefore = age < 2 * PERIOD_NANOS ? takenInPeriod : 0;
                takenInPeriod = 0;
                periodBeganNanos += age;
            }
            takenInPeriod += taken;
            return Math.max(takenInPeriod, takenBefore);
        }

        @Override
        protected void hookOnSubscribe(Subscription subscription) {
            ask(0);
        }

        @Override
        protected void hookOnNext(Payload chunk) {
            int bytes = chunk.getData().remaining();
            if (bytes > Chunk.MAX_BYTES) {
                throw new HostilePeerException(
                        HostilePeerException.Kind.PAYLOAD,
                        "sent a chunk of " + bytes + " bytes, and " + Chunk.MAX_BYTES + " are the limit");
            }
            Objects.requireNonNull(arrived).next(chunk);
        }

        @Override
        protected void hookOnError(Throwable error) {
            Objects.requireNonNull(arrived).error(error);
        }

        @Override
        protected void hookOnComplete() {
            Objects.requireNonNull(arrived).complete();
        }

        @Override
        public Context currentContext() {
            return LateErrors.ignored(Context.empty());
        }
    }
}
