package io.reactorraft.coordination.internal.table;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.rows.StreamId;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.store.Change;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;

/**
 * Bounds the heap that all readers of this process keep: the old versions of the rows that they list, and the changes that they have not
 * taken. The group cannot wait for a reader, so beyond the budget the slowest readers are dropped.
 *
 * <p>The budget is a quarter of the quota, and one old copy of the tables. So a lone listing can end, however much is written meanwhile.
 *
 * <p><b>Threads.</b> Any. A reader may call it under the reader's lock, so it calls no reader under its own.
 */
final class ReaderBudget {

    static final int SHARE_OF_QUOTA = 4;

    /** Finding the slowest readers looks at all of them, so it frees more than is needed. */
    private static final int PERCENT_AFTER_DROPS = 75;

    /** What a change takes in the heap beside its key and its value. */
    private static final int CHANGE_BYTES = 160;

    private final ToLongFunction<RowSnapshot> shareOfQuota;
    private final Set<RowReader<?>> readers = new LinkedHashSet<>();
    private final NavigableMap<Long, Pin> pins = new TreeMap<>();
    private final AtomicLong heldBytes = new AtomicLong();

    /** What all pins but the latest keep beyond the next one. */
    private long pinnedBytes;

    /** At least all that has ever dropped out of the rows. It is also the clock by which readers stand still. */
    private volatile long outdatedBytes;

    /** One version of the rows that is being listed. It shares with the next version all that was not outdated between them. */
    static final class Pin {
        private final long since;
        private final long rowBytes;
        private int readers;

        private Pin(long since, long rowBytes) {
            this.since = since;
            this.rowBytes = rowBytes;
        }

        private long bytesUntil(long next) {
            return Math.min(next - since, rowBytes);
        }
    }

    /** The changes of one entry under one prefix. They count once, however many readers have yet to take them. */
    static final class Changes {
        private final StreamId id;
        private final List<Change> list;
        private final AtomicInteger readers = new AtomicInteger();

        Changes(StreamId id, List<Change> list) {
            this.id = id;
            this.list = list;
        }

        /** Keeps only the latest change of each row. */
        static Changes latestOf(List<Changes> entries) {
            Map<ByteString, Change> latest = new LinkedHashMap<>();
            for (Changes entry : entries) {
                for (Change change : entry.list) {
                    latest.remove(change.key()); // the map would keep the earlier key, which shares its array with the
                    // earlier value
                    latest.put(change.key(), change);
                }
            }
            return new Changes(entries.getLast().id, List.copyOf(latest.values()));
        }

        StreamId id() {
            return id;
        }

        List<Change> list() {
            return list;
        }

        private long bytes() {
            long bytes = CHANGE_BYTES;
            for (Change change : list) {
                bytes += CHANGE_BYTES + change.contentBytes();
            }
            return bytes;
        }
    }

    ReaderBudget(ToLongFunction<RowSnapshot> shareOfQuota) {
        this.shareOfQuota = shareOfQuota;
    }

    long clock() {
        return outdatedBytes;
    }

    synchronized void join(RowReader<?> reader) {
        readers.add(reader);
    }

    synchronized void leave(RowReader<?> reader) {
        readers.remove(reader);
    }

    /** Counts, or with a negative number no longer counts, what one reader has for itself. */
    void charge(long bytes) {
        heldBytes.addAndGet(bytes);
    }

    void hold(Changes changes) {
        if (changes.readers.getAndIncrement() == 0) {
            charge(changes.bytes());
        }
    }

    void release(Changes changes) {
        if (changes.readers.decrementAndGet() == 0) {
            charge(-changes.bytes());
        }
    }

    /** @param rows have just been read */
    synchronized Pin pin(RowSnapshot rows) {
        long now = outdatedBytes;
        Pin pin = pins.get(now);
        if (pin == null) {
            pinnedBytes += pins.isEmpty() ? 0 : pins.lastEntry().getValue().bytesUntil(now);
            pin = new Pin(now, rows.tree().bytes());
            pins.put(now, pin);
        }
        pin.readers++;
        return pin;
    }

    synchronized void release(Pin pin) {
        if (--pin.readers > 0) {
            return;
        }
        pins.remove(pin.since);
        Map.Entry<Long, Pin> earlier = pins.lowerEntry(pin.since);
        Long next = pins.higherKey(pin.since);
        pinnedBytes -= next == null ? 0 : pin.bytesUntil(next);
        if (earlier != null) {
            pinnedBytes += (next == null ? 0 : earlier.getValue().bytesUntil(next))
                    - earlier.getValue().bytesUntil(pin.since);
        }
    }

    /** Notes what has dropped out of the rows, and drops readers until the others have some room. On the apply thread. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // no other thread writes it
    void rowsChanged(RowSnapshot rows, long bytes) {
        outdatedBytes += bytes;
        long share = shareOfQuota.applyAsLong(rows);
        if (bytesBeyondOneCopy() > share) {
            Iterator<RowReader<?>> slowest =
                    slowestFirst(outdatedBytes - share / 2).iterator();
            while (slowest.hasNext() && bytesBeyondOneCopy() > share / 100 * PERCENT_AFTER_DROPS) {
                slowest.next().dispose();
            }
        }
    }

    private synchronized long bytesBeyondOneCopy() {
        return pins.isEmpty()
                ? heldBytes.get()
                : heldBytes.get()
                        + pinnedBytes
                        + pins.lastEntry().getValue().bytesUntil(outdatedBytes)
                        - pins.firstEntry().getValue().rowBytes;
    }

    /** Those that have stood still since that time come first. The others come by the age of what they keep, however lively they are. */
    private synchronized List<RowReader<?>> slowestFirst(long frozenBefore) {
        record Standing(RowReader<?> reader, long behindSince, long holdsSince) {}
        return readers.stream()
                .map(reader -> new Standing(reader, Math.min(reader.behindSince(), frozenBefore), reader.holdsSince()))
                .filter(standing -> standing.holdsSince != RowReader.UP_TO_DATE)
                .sorted(Comparator.comparingLong(Standing::behindSince).thenComparingLong(Standing::holdsSince))
                .<RowReader<?>>map(Standing::reader)
                .toList();
    }
}
