package io.reactorraft.coordination.internal.state;

import io.reactorraft.RaftException;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The requests of a session that are over, and can never hold a lock again, in whatever order messages arrive.
 *
 * <p>Kept as ranges. A session closes each of its numbers in the end, so there is at most one range more than there are numbers that
 * are still open or on their way: a lock that was released leaves nothing behind.
 *
 * <p>{@code Rules.FIRST} limits the closed ranges, and so refuses releases. {@code Rules.SECOND} limits the ranges of <em>used</em>
 * numbers, whether closed or open. Closing an open request does not change those.
 */
public final class ClosedRequests {
    private final NumberRanges closed = new NumberRanges();
    private final int maxRanges;

    /** Closed and open numbers. Derived from both when version 2 first needs it, so no snapshot has it. */
    private @Nullable NumberRanges used;

    ClosedRequests(int maxRanges) {
        this.maxRanges = maxRanges;
    }

    int maxRanges() {
        return maxRanges;
    }

    public boolean contains(long request) {
        return closed.contains(request);
    }

    /** Closes a request as version 1 does; nothing changes if it is closed already. */
    void closeOrRefuse(long request) {
        if (closed.isApart(request) && closed.size() >= maxRanges) {
            throw new RaftException.Rejected(
                    "the session has left out too many numbers of requests: " + maxRanges + " ranges are closed");
        }
        closed.add(request);
    }

    /**
     * Whether the session may ask for a name with this number.
     *
     * @param open the numbers of the session that hold a name or wait for one
     */
    boolean hasRoomFor(long request, Supplier<LongStream> open) {
        NumberRanges all = used(open);
        return all.size() < maxRanges || !all.isApart(request);
    }

    /** The request holds a name or waits for one. */
    void markUsed(long request, Supplier<LongStream> open) {
        used(open).add(request);
    }

    /**
     * Closes a request, and never refuses. If the number is new and makes one range too many, the lowest numbers that the session has left
     * out are closed as well.
     */
    void close(long request, Supplier<LongStream> open) {
        boolean hasRoom = hasRoomFor(request, open);
        NumberRanges all = used(open);
        all.add(request);
        closed.add(request);
        if (!hasRoom) {
            NumberRanges.Gap gap = all.lowestGap();
            all.addRange(gap.first(), gap.last());
            closed.addRange(gap.first(), gap.last());
        }
    }

    private NumberRanges used(Supplier<LongStream> open) {
        NumberRanges all = used;
        if (all == null) {
            all = new NumberRanges();
            all.restore(closed.bounds());
            open.get().forEach(all::add);
            used = all;
        }
        return all;
    }

    /** First and last number of each closed range, in their order. */
    public List<Long> ranges() {
        return closed.bounds();
    }

    void restore(List<Long> ranges) {
        closed.restore(ranges);
    }
}
