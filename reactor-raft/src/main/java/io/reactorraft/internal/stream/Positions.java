package io.reactorraft.internal.stream;

import io.reactorraft.Applied;
import io.reactorraft.Consistency;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.read.Reader;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.replicated.Roster;
import io.reactorraft.stream.GapException;
import io.reactorraft.stream.Position;
import io.reactorraft.stream.Positioned;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Gives reads and writes their positions, and judges positions that come back. Any thread. */
public final class Positions {
    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    /** The last digits of a history stand for the group's origin, and the others for its id, its first disk and its generation. */
    private static final int ORIGIN_BITS = 24;

    private static final String UNKNOWN_ORIGIN = "0".repeat(ORIGIN_BITS / 4);

    private final String groupId;
    private final Applier<?, ?> applier;
    private final Reader reader;
    private final BooleanSupplier isReady;
    private volatile @Nullable Known known;

    private record Known(Roster roster, long origin, String history) {}

    Positions(String groupId, Applier<?, ?> applier, Reader reader, BooleanSupplier isReady) {
        this.isReady = isReady;
        this.groupId = groupId;
        this.applier = applier;
        this.reader = reader;
    }

    /** A linearizable read. */
    public <T extends @Nullable Object> Mono<Positioned<T>> read(Supplier<? extends T> query) {
        return reader.read(Consistency.LINEARIZABLE, index -> new Positioned<>(query.get(), at(index)));
    }

    /** A read of this node's state. Only a position of an unknown history needs the leader, and only until this node is ready. */
    public <T extends @Nullable Object> Mono<Positioned<T>> read(Position atLeast, Supplier<? extends T> query) {
        Mono<Positioned<T>> read = Mono.defer(() ->
                reader.readFrom(isOfLog(atLeast.history(), applier.view()) ? atLeast.index() : 0, index -> {
                    GapException gap = gapAt(atLeast.history(), atLeast.index(), applier.view());
                    if (gap != null) {
                        throw gap;
                    }
                    return new Positioned<T>(query.get(), at(index));
                }));
        return Mono.defer(() -> atLeast.history().equals(history(applier.view())) ? read : afterCatchingUp(read));
    }

    /** The leader may answer before this node has applied anything, so the history must be known before the command leaves. */
    public <R> Mono<Positioned<R>> write(Mono<Applied<R>> proposal) {
        return afterCatchingUp(proposal.map(applied -> new Positioned<>(applied.result(), at(applied.index()))));
    }

    /** A node that applies an old part of its log shows the history of that time. */
    private <T> Mono<T> afterCatchingUp(Mono<T> request) {
        return Mono.defer(() -> isReady.getAsBoolean()
                ? request
                : reader.read(Consistency.LINEARIZABLE, index -> index).then(request));
    }

    /** A member that has loaded a snapshot of an earlier release does not know the origin, while others do. */
    boolean isOfLog(String history, AppliedView view) {
        String own = history(view);
        return history.equals(own)
                || (history.regionMatches(0, own, 0, own.length() - UNKNOWN_ORIGIN.length())
                        && (history.endsWith(UNKNOWN_ORIGIN) || own.endsWith(UNKNOWN_ORIGIN)));
    }

    private Position at(long index) {
        return new Position(history(applier.view()), index);
    }

    /** Why somebody who has come as far as this index cannot go on in this state; null if nothing speaks against it. */
    @Nullable
    GapException gapAt(String history, long index, AppliedView view) {
        if (!isOfLog(history, view)) {
            return new GapException(
                    GapException.Kind.OTHER_HISTORY,
                    "the position " + history + "-" + index + " is not of the log of the group '" + groupId
                            + "', whose positions" + " begin with " + history(view)
                            + ": it is of another group, or this group has begun anew since");
        }
        long undone = view.effects().undoneAt(index);
        return undone == 0 ? null : undone(undone, index);
    }

    static GapException undone(long skipped, long index) {
        return new GapException(
                GapException.Kind.UNDONE,
                "the group has skipped the entry at index " + skipped + ", and the position at index " + index
                        + " may have its effect");
    }

    @SuppressWarnings(
            "ReferenceEquality") // a roster never changes, and comparing its members would cost more than the hash
    private String history(AppliedView view) {
        Known latest = known;
        long origin = view.effects().origin();
        if (latest == null || latest.roster() != view.roster() || latest.origin() != origin) {
            latest = new Known(view.roster(), origin, history(groupId, view.roster(), origin));
            known = latest;
        }
        return latest.history();
    }

    /**
     * Tells one log from another, with the hash FNV-1a. The groups of a host share their data directories, so the group's id counts too. Users
     * store positions: never change this.
     */
    static String history(String groupId, Roster roster, long origin) {
        String text =
                HexFormat.of().formatHex(roster.founding().toByteArray()) + "/" + roster.generation() + "/" + groupId;
        long hash = FNV_OFFSET;
        for (byte next : text.getBytes(StandardCharsets.UTF_8)) {
            hash = (hash ^ Byte.toUnsignedInt(next)) * FNV_PRIME;
        }
        return HexFormat.of().toHexDigits((hash << ORIGIN_BITS) | (origin >>> (Long.SIZE - ORIGIN_BITS)));
    }
}
