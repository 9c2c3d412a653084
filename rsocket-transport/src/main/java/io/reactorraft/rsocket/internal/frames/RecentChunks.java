package io.reactorraft.rsocket.internal.frames;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.context.Context;

/**
 * Buffers the latest chunks of snapshots that can be read only once, so that a transfer can resume after a broken connection. Reading such
 * a snapshot again could silently mix two different states.
 *
 * <p>Thread-safe. A chunk is emitted on the thread of its source, or on the thread that requests it.
 */
public final class RecentChunks {

    /** The number of chunks that one transfer buffers: the most that a receiver requests ahead, plus a few not requested yet. */
    static final int MAX_RECENT_CHUNKS = Credits.MAX_WINDOW + 8;

    /** The buffer limit for all snapshot transfers. Above it, the transfer with the most buffered bytes drops its oldest chunk. */
    static final int MAX_RECENT_BYTES = 36 << 20;

    private final List<Ring> rings = new ArrayList<>();
    private long allBytes;

    /** Creates a ring buffer, which subscribes to the chunks when the first one is requested. The caller must close it. */
    public synchronized Ring ring(Flux<Chunk> chunks) {
        Ring ring = new Ring(chunks);
        rings.add(ring);
        return ring;
    }

    /** The latest chunks of one transfer. Guarded by the lock of the enclosing instance, which is never held while signalling. */
    public final class Ring {
        private final Flux<Chunk> source;
        private final Reader reader = new Reader();
        private final List<byte[]> kept = new ArrayList<>();
        private long first;
        private long bytes;

        /** Emits the chunk that follows the buffered ones. */
        private Sinks.One<byte[]> upcoming = Sinks.one();

        private boolean isUpcomingAsked;

        private Ring(Flux<Chunk> source) {
            this.source = source;
        }

        /** Emits the encoded chunks, starting at the given number. The source is read only on demand. */
        public Flux<byte[]> from(long number) {
            return Flux.defer(() -> {
                long[] next = {number};
                return Mono.defer(() -> chunk(next[0]++)).repeat().takeUntil(Chunk::isLast);
            });
        }

        private Mono<byte[]> chunk(long number) {
            Mono<byte[]> answer;
            synchronized (RecentChunks.this) {
                long end = first + kept.size();
                if (number < first || number > end) {
                    return Mono.error(new IllegalStateException(
                            "the receiver needs chunk " + number + ", but only the " + kept.size()
                                    + " chunks before chunk " + end + " are kept, and the state cannot be read again"));
                }
                if (number < end) {
                    return Mono.just(kept.get((int) (number - first)));
                }
                answer = upcoming.asMono();
                if (isUpcomingAsked || reader.isDisposed()) {
                    return answer;
                }
                isUpcomingAsked = true;
            }
            if (number == 0) {
                source.subscribe(reader);
            } else {
                reader.request(1);
            }
            return answer;
        }

        /**
         * Buffers the snapshot's next chunk, and returns the sink for that chunk, even if nobody subscribes to the sink any more. The
         * caller emits the chunk to the sink after the lock is released.
         */
        private Sinks.One<byte[]> keep(byte[] chunk) {
            synchronized (RecentChunks.this) {
                if (rings.contains(this)) {
                    kept.add(chunk);
                    count(chunk.length);
                }
                if (kept.size() > MAX_RECENT_CHUNKS) {
                    dropOldest();
                }
                while (allBytes > MAX_RECENT_BYTES) {
                    Collections.max(rings, Comparator.comparingLong(ring -> ring.bytes))
                            .dropOldest();
                }
                Sinks.One<byte[]> asked = upcoming;
                upcoming = Sinks.one();
                isUpcomingAsked = false;
                return asked;
            }
        }

        private Sinks.One<byte[]> upcoming() {
            synchronized (RecentChunks.this) {
                return upcoming;
            }
        }

        private void dropOldest() {
            count(-kept.remove(0).length);
            first++;
        }

        private void count(long more) {
            bytes += more;
            allBytes += more;
        }

        /** Cancels the source, and drops the buffered chunks. */
        public void close() {
            reader.dispose();
            synchronized (RecentChunks.this) {
                rings.remove(this);
                while (!kept.isEmpty()) {
                    dropOldest();
                }
            }
        }

        /** Reads the snapshot's chunks once, across reconnects. Reactor's {@code replay} would prefetch, and has no byte limit. */
        private final class Reader extends BaseSubscriber<Chunk> {
            @Override
            protected void hookOnSubscribe(Subscription subscription) {
                request(1);
            }

            @Override
            protected void hookOnNext(Chunk chunk) {
                byte[] encoded = chunk.encode();
                keep(encoded).tryEmitValue(encoded);
            }

            @Override
            protected void hookOnError(Throwable error) {
                upcoming().tryEmitError(error);
            }

            @Override
            public Context currentContext() {
                return LateErrors.ignored(Context.empty());
            }
        }
    }
}
