package io.reactorraft.server.store;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.Digest;
import io.reactorraft.coordination.internal.store.proto.Remembered;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.coordination.internal.store.proto.Result.Outcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The storage of the {@link IdempotencyTable}: a queue of results, with a hash index by idempotency key. There may be
 * millions of results, so they are packed into arrays instead of objects. Each takes {@value #WORDS} words of 8 bytes,
 * and at most 11 bytes in the index.
 *
 * <p>A stored result never changes, so any thread can read a capture while more results are added. Otherwise only the
 * apply thread may use this class, except for {@link #size}.
 */
final class RememberedResults {

    /**
     * The words of one result: two for the key, one each for fingerprint, time, revision and index, and one for term,
     * count and outcome together.
     */
    private static final int WORDS = 7;

    private static final int TIME = 3;
    private static final int CHUNK = 1024;

    /** The index has this many hash tables. Each grows separately, so that no rehash causes a noticeable pause. */
    private static final int SHARDS = 256;

    private static final int SMALLEST_SHARD = 16;

    /**
     * The index stores the sequence number of a result modulo this value, which exceeds the number of results at any
     * time.
     */
    private static final long NUMBERS = 1L << 30;

    private static final int OUTCOME_BITS = 5;

    /** The count is that of the deleted keys after a success, and else the index of the check that failed. Both are at most 1,000. */
    private static final int COUNT_BITS = 10;

    private static final int TERM_SHIFT = OUTCOME_BITS + COUNT_BITS;

    private final List<long[]> chunks = new ArrayList<>();
    private final int[][] shards = new int[SHARDS][SMALLEST_SHARD];
    private final int[] used = new int[SHARDS];
    private final long seed = new SplittableRandom().nextLong(); // so that clients cannot choose keys that collide
    private long first;
    private long end;
    private volatile int size;

    /** The results at one moment, for a snapshot. */
    record Captured(List<long[]> chunks, int skipped, int size) {

        Iterator<Remembered> oldestFirst() {
            return LongStream.range(skipped, (long) skipped + size)
                    .mapToObj(at -> message(chunks.get((int) (at / CHUNK)), offset(at)))
                    .iterator();
        }
    }

    /** Any thread. */
    int size() {
        return size;
    }

    Captured captured() {
        return new Captured(List.copyOf(chunks), (int) (first % CHUNK), size);
    }

    @Nullable
    Remembered find(ByteString key) {
        ByteBuffer words = words(key);
        long high = words.getLong();
        long low = words.getLong();
        long hash = hash(high, low);
        int[] slots = shards[shard(hash)];
        int at = home(hash, slots);
        while (slots[at] != 0) {
            long number = number(slots[at]);
            long[] chunk = chunk(number);
            int offset = offset(number);
            if (chunk[offset] == high && chunk[offset + 1] == low) {
                return message(chunk, offset);
            }
            at = next(at, slots);
        }
        return null;
    }

    /** Adds a result whose key is not known. */
    void add(Remembered remembered) {
        if (end % CHUNK == 0) {
            chunks.add(new long[CHUNK * WORDS]);
        }
        long[] chunk = chunk(end);
        int offset = offset(end);
        ByteBuffer key = words(remembered.getKey());
        Result result = remembered.getResult();
        chunk[offset] = key.getLong();
        chunk[offset + 1] = key.getLong();
        chunk[offset + 2] = remembered.getFingerprint();
        chunk[offset + TIME] = remembered.getTimeMillis();
        chunk[offset + 4] = result.getRevision();
        chunk[offset + 5] = result.getIndex();
        long count = result.getOutcome() == Outcome.DONE ? result.getDeleted() : result.getCheck();
        chunk[offset + 6] = result.getTerm() << TERM_SHIFT | count << OUTCOME_BITS | result.getOutcomeValue();
        int shard = shard(hash(end));
        if (++used[shard] * 4 > shards[shard].length * 3) {
            grow(shard);
        }
        place(shards[shard], end);
        end++;
        size = Math.toIntExact(end - first);
    }

    /** Returns the time of the oldest result. The queue must not be empty. */
    long oldestMillis() {
        return chunk(first)[offset(first) + TIME];
    }

    Remembered removeOldest() {
        Remembered oldest = message(chunk(first), offset(first));
        long hash = hash(first);
        int[] slots = shards[shard(hash)];
        int at = home(hash, slots);
        while (number(slots[at]) != first) {
            at = next(at, slots);
        }
        close(slots, at);
        used[shard(hash)]--;
        first++;
        size = Math.toIntExact(end - first);
        if (first % CHUNK == 0) {
            chunks.remove(0);
        }
        return oldest;
    }

    /**
     * Empties a slot, and moves later slots back into the gap, because linear probing stops at the first empty slot.
     */
    private void close(int[] slots, int emptied) {
        int hole = emptied;
        for (int at = next(hole, slots); slots[at] != 0; at = next(at, slots)) {
            int home = home(hash(number(slots[at])), slots);
            if (distance(home, at, slots) >= distance(hole, at, slots)) {
                slots[hole] = slots[at];
                hole = at;
            }
        }
        slots[hole] = 0;
    }

    private void grow(int shard) {
        int[] before = shards[shard];
        int[] slots = new int[before.length * 2];
        Arrays.stream(before).filter(slot -> slot != 0).forEach(slot -> place(slots, number(slot)));
        shards[shard] = slots;
    }

    private void place(int[] slots, long number) {
        int at = home(hash(number), slots);
        while (slots[at] != 0) {
            at = next(at, slots);
        }
        slots[at] = (int) (number % NUMBERS) + 1;
    }

    private long number(int slot) {
        return first + Math.floorMod(slot - 1 - first, NUMBERS);
    }

    private long hash(long number) {
        long[] chunk = chunk(number);
        int offset = offset(number);
        return hash(chunk[offset], chunk[offset + 1]);
    }

    private long hash(long high, long low) {
        return Digest.of(0).add(seed).add(high).add(low).value();
    }

    private static int shard(long hash) {
        return (int) (hash >>> 56);
    }

    private static int home(long hash, int[] slots) {
        return (int) hash & (slots.length - 1);
    }

    private static int next(int at, int[] slots) {
        return (at + 1) & (slots.length - 1);
    }

    private static int distance(int from, int to, int[] slots) {
        return (to - from) & (slots.length - 1);
    }

    private long[] chunk(long number) {
        return chunks.get((int) (number / CHUNK - first / CHUNK));
    }

    private static int offset(long number) {
        return (int) (number % CHUNK) * WORDS;
    }

    private static ByteBuffer words(ByteString key) {
        return ByteBuffer.wrap(Arrays.copyOf(key.toByteArray(), 2 * Long.BYTES));
    }

    private static Remembered message(long[] chunk, int offset) {
        ByteBuffer key = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(chunk[offset])
                .putLong(chunk[offset + 1])
                .flip();
        long last = chunk[offset + 6];
        int outcome = (int) last & ((1 << OUTCOME_BITS) - 1);
        int count = (int) (last >>> OUTCOME_BITS) & ((1 << COUNT_BITS) - 1);
        return Remembered.newBuilder()
                .setKey(ByteString.copyFrom(key))
                .setFingerprint(chunk[offset + 2])
                .setTimeMillis(chunk[offset + TIME])
                .setResult(Result.newBuilder()
                        .setOutcomeValue(outcome)
                        .setRevision(chunk[offset + 4])
                        .setDeleted(outcome == Outcome.DONE_VALUE ? count : 0)
                        .setCheck(outcome == Outcome.DONE_VALUE ? 0 : count)
                        .setIndex(chunk[offset + 5])
                        .setTerm(last >>> TERM_SHIFT))
                .build();
    }
}
