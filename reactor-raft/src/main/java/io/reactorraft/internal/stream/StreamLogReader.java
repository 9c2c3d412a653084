package io.reactorraft.internal.stream;

import io.reactorraft.internal.context.HostShare;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.Machine;
import io.reactorraft.proto.Entry;
import io.reactorraft.replicated.Effects;
import io.reactorraft.stream.GapException;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log for all cursors of a node, and keeps the latest pieces. A cursor keeps none, so the heap does not grow with the number of
 * slow subscribers. Only one read is under way at a time, because followers need the log's bounded queue of reads too.
 *
 * <p><b>Threads.</b> Signal thread, but for {@link #offer}.
 */
final class StreamLogReader {
    /** Bytes of all pieces that a node keeps, and likewise of its recent entries. One read takes a quarter of it, or one entry if that is larger. */
    static final long MAX_KEPT_BYTES = 4L << 20;

    /** A read covers the cursor's demand within these numbers of entries. The least spares a subscriber that asks one by one most reads. */
    static final int MIN_READ_ENTRIES = 64;

    static final int MAX_READ_ENTRIES = 1024;

    /** Pieces are searched one by one. */
    private static final int MAX_KEPT = 128;

    private final NodeContext node;
    private final StreamScheduler turns;
    private final Supplier<AppliedView> applied;
    private final ArrayDeque<Piece<?>> kept = new ArrayDeque<>(); // the newest first
    private final RecentEntries recent = new RecentEntries();
    private final Set<Cursor<?>> waiting = new LinkedHashSet<>();
    private long keptBytes;
    private long highestIndex; // of all pieces so far: a cursor that has caught up need not search them
    private boolean isReading;
    private boolean wasUsed;

    StreamLogReader(NodeContext node, StreamScheduler turns, Supplier<AppliedView> applied) {
        this.node = node;
        this.turns = turns;
        this.applied = applied;
    }

    /** These entries are about to be applied. Loop only. */
    void offer(List<Entry> committed) {
        recent.add(committed, budget() / RecentEntries.BATCHES);
    }

    /** The piece with the command at this index, which is applied; null if the log must be read for it. */
    <C> @Nullable Piece<C> find(Machine<C, ?> machine, AppliedView view, long index) {
        wasUsed = true;
        Piece<C> piece = findKept(machine, view.effects(), index);
        return piece == null ? decodeRecent(machine, view, index) : piece;
    }

    private <C> @Nullable Piece<C> decodeRecent(Machine<C, ?> machine, AppliedView view, long index) {
        List<Entry> entries = recent.from(index);
        List<Effects.Effect> wanted = entries.isEmpty()
                ? List.of()
                : view.effects().from(machine.part(), index, Math.min(view.index(), index + entries.size() - 1));
        if (wanted.isEmpty()) {
            return null;
        }
        try {
            Piece<C> piece = Piece.of(machine, view.effects(), wanted, entries);
            add(piece);
            return piece;
        } catch (RuntimeException unreadable) { // the read of the log meets it again, and tells the cursor
            return null;
        }
    }

    private void add(Piece<?> piece) {
        kept.addFirst(piece);
        keptBytes += piece.bytes();
        highestIndex = Math.max(highestIndex, piece.last());
        wasUsed = true;
        while (kept.size() > MAX_KEPT || (kept.size() > 1 && keptBytes > budget())) {
            keptBytes -= kept.removeLast().bytes();
        }
    }

    @SuppressWarnings("unchecked") // the piece is of this state machine
    private <C> @Nullable Piece<C> findKept(Machine<C, ?> machine, Effects effects, long index) {
        if (index > highestIndex) {
            return null;
        }
        for (Piece<?> piece : kept) {
            if (piece.has(machine, effects, index)) {
                return (Piece<C>) piece;
            }
        }
        return null;
    }

    /** The cursor gets a turn once its next command is read, or is told why that cannot be. Cursors are served in the order in which they came. */
    void await(Cursor<?> cursor) {
        waiting.add(cursor);
        readNext();
    }

    void forget(Cursor<?> cursor) {
        waiting.remove(cursor);
    }

    private void readNext() {
        while (!isReading && !waiting.isEmpty()) {
            Cursor<?> first = waiting.iterator().next();
            waiting.remove(first);
            readFor(first);
        }
    }

    private <C> void readFor(Cursor<C> cursor) {
        AppliedView view = applied.get();
        long next = cursor.next(view);
        if (next > view.index()) { // a snapshot has changed what the cursor waited for
            cursor.schedule();
            return;
        }
        long entries = Math.min(Math.max(cursor.demand(), MIN_READ_ENTRIES), MAX_READ_ENTRIES);
        List<Effects.Effect> wanted =
                view.effects().from(cursor.machine().part(), next, Math.min(view.index(), next + entries - 1));
        if (wanted.isEmpty()) {
            turns.add(() -> fail(cursor, compacted(cursor)));
            return;
        }
        isReading = true;
        waiting.add(cursor);
        node.services()
                .log()
                .read(node.groupId(), next, wanted.get(wanted.size() - 1).index() + 1, budget() / 4)
                .subscribe(
                        found -> afterRead(() -> keep(cursor, view.effects(), wanted, found)),
                        error -> afterRead(() -> failRead(cursor, next, error)));
    }

    /** The next read waits for the turns that this one has scheduled. Otherwise its piece could push theirs out unused. */
    private void afterRead(IntSupplier outcome) {
        turns.add(() -> {
            try {
                return outcome.getAsInt();
            } finally {
                turns.add(this::endRead);
            }
        });
    }

    private int endRead() {
        isReading = false;
        readNext();
        return 0;
    }

    private <C> int keep(Cursor<C> cursor, Effects effects, List<Effects.Effect> wanted, List<Entry> entries) {
        Piece<C> piece;
        try {
            piece = Piece.of(cursor.machine(), effects, wanted, entries);
        } catch (RuntimeException unreadable) {
            return failRead(cursor, wanted.get(0).index(), unreadable);
        }
        add(piece);
        AppliedView view = applied.get();
        waiting.removeIf(each -> {
            boolean isServed = piece.has(each.machine(), view.effects(), each.next(view));
            if (isServed) {
                each.schedule();
            }
            return isServed;
        });
        return piece.commands().size();
    }

    private int failRead(Cursor<?> cursor, long index, Throwable error) {
        Throwable ended = node.lifecycle().refusal();
        if (ended != null) {
            return fail(cursor, ended);
        }
        return fail(
                cursor, index < node.services().log().view(node.groupId()).firstIndex() ? compacted(cursor) : error);
    }

    private static int fail(Cursor<?> cursor, Throwable why) {
        cursor.fail(why);
        return 0;
    }

    private GapException compacted(Cursor<?> cursor) {
        return new GapException(
                GapException.Kind.COMPACTED,
                node.settings().logPrefix() + " no longer knows all commands after index " + cursor.index()
                        + ": a snapshot has replaced them");
    }

    /** All groups of a host may be read at once. */
    private long budget() {
        HostShare share = node.share();
        return share == null
                ? MAX_KEPT_BYTES
                : Math.min(MAX_KEPT_BYTES, share.applyingBytes().getAsLong());
    }

    /** Lets go of all pieces, unless a cursor has asked since the last call. Returns whether something may be left. */
    boolean dropUnused() {
        boolean isUsed = wasUsed;
        if (!isUsed) {
            recent.clear();
            kept.clear();
            keptBytes = 0;
        }
        wasUsed = false;
        return isUsed || isReading;
    }
}
