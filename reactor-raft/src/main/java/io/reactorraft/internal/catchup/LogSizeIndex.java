package io.reactorraft.internal.catchup;

import java.util.ArrayList;
import java.util.List;

/**
 * Tells how many bytes of a group's entries follow an index. It keeps few points, which lie further apart the older they are, so an answer
 * may be wrong by a quarter, or by one batch.
 *
 * <p><b>Threads.</b> Any.
 */
final class LogSizeIndex {
    private static final int FEWEST_POINTS = 16;

    private List<Point> points = new ArrayList<>(List.of(new Point(0, 0)));
    private int thinOutAt = FEWEST_POINTS;

    private record Point(long index, long bytes) {}

    /** So many bytes of the log were applied up to this index. */
    synchronized void applied(long index, long logBytes) {
        if (logBytes > last().bytes) {
            points.add(new Point(index, logBytes));
        }
        if (points.size() >= thinOutAt) {
            thinOut();
        }
    }

    private Point last() {
        return points.get(points.size() - 1);
    }

    private void thinOut() {
        List<Point> kept = new ArrayList<>(List.of(points.get(0)));
        for (int i = 1; i < points.size() - 1; i++) {
            long next = points.get(i + 1).bytes;
            if (next - kept.get(kept.size() - 1).bytes > (last().bytes - next) / 4) {
                kept.add(points.get(i));
            }
        }
        kept.add(last());
        points = kept;
        thinOutAt = Math.max(FEWEST_POINTS, 2 * kept.size());
    }

    /** Entries from before this process began do not count. */
    synchronized long bytesAfter(long index) {
        int at = points.size() - 1;
        while (at > 0 && points.get(at).index > index) {
            at--;
        }
        Point before = points.get(at);
        Point after = points.get(Math.min(at + 1, points.size() - 1));
        double share = after.index > before.index ? (double) (index - before.index) / (after.index - before.index) : 0;
        return last().bytes - before.bytes - Math.round(share * (after.bytes - before.bytes));
    }

    /** How many bytes were applied in all. */
    synchronized long bytes() {
        return last().bytes;
    }

    synchronized int size() {
        return points.size();
    }
}
