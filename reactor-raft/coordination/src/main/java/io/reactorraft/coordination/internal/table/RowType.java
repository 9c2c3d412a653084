package io.reactorraft.coordination.internal.table;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.commit.Attempt;
import io.reactorraft.coordination.internal.rows.KeyBytes;
import io.reactorraft.coordination.internal.rows.KeyLayout;
import io.reactorraft.coordination.internal.rows.Keyspace;
import io.reactorraft.coordination.internal.rows.RowSource;
import io.reactorraft.coordination.internal.rows.Span;
import io.reactorraft.coordination.internal.rows.Stored;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.store.Digest;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.internal.store.TreeRange;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.proto.KeyColumn;
import io.reactorraft.coordination.proto.StoredShape;
import io.reactorraft.coordination.table.RowCodec;
import io.reactorraft.coordination.table.ShapeException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the rows of one table, or the payloads or events of one class, and keeps them whole while their class changes. Each value begins
 * with the id of its shape. Shapes are only ever added, and the revisions of their rows give their order. Thread-safe.
 */
final class RowType<V> {

    private static final int SHAPE_DOMAIN = 200;

    private final String description;
    private final Codec<V> codec;
    private final StoredShape shape;
    private final long shapeId;
    private final byte[] shapes;
    private final StoredNames.Name storedName;
    private final Set<Long> takenOver = ConcurrentHashMap.newKeySet();
    private final Map<Long, RowCodec.LaterRows<V>> laterRows = new ConcurrentHashMap<>();
    private volatile long recordedInEpoch;

    /** @param description names the type in messages */
    RowType(byte[] name, String description, Codec<V> codec, List<KeyColumn> key, StoredNames.Name storedName) {
        this.storedName = storedName;
        this.description = description;
        this.codec = codec;
        this.shape = StoredShape.newBuilder()
                .addAllKey(key)
                .setRow(codec instanceof RowCodec<V> shaped ? shaped.shape() : "")
                .build();
        this.shapeId = Digest.of(SHAPE_DOMAIN).add(shape.toByteString()).value();
        this.shapes = Keyspace.SHAPES.key(name);
    }

    StoredNames.Name storedName() {
        return storedName;
    }

    Codec<V> codec() {
        return codec;
    }

    private byte[] keyOf(long id) {
        return KeyBytes.concat(shapes, KeyBytes.of(id));
    }

    boolean isRecorded(RowSnapshot rows) {
        if (rows.epoch() != 0 && rows.epoch() == recordedInEpoch) {
            return true;
        }
        boolean isRecorded = rows.tree().get(keyOf(shapeId)) != null;
        if (isRecorded) {
            recordedInEpoch = rows.epoch();
        }
        return isRecorded;
    }

    /** Throws a {@link ShapeException} if this shape is new, and cannot take over the rows. Call it before any read, even of a key. */
    void requireFit(RowSnapshot rows) {
        if (!isRecorded(rows)) {
            TreeRange recorded = Span.under(shapes).in(rows.tree());
            if (recorded.count() == 0) {
                storedName.requireNothingLeftBehind(rows);
            }
            recorded.ascending().forEach(this::requireTakeover);
        }
    }

    /** Returns the components of the keys in the latest shape of this name, or null if there is none. */
    static @Nullable List<KeyColumn> recordedKey(RowSource rows, byte[] name) {
        return rows.list(Span.under(Keyspace.SHAPES.key(name)), Integer.MAX_VALUE, false).stream()
                .map(StoreView.Entry::value)
                .max(Comparator.comparingLong(Versioned::revision))
                .map(latest ->
                        Stored.parse(StoredShape.parser(), latest.value()).getKeyList())
                .orElse(null);
    }

    /** Whether the group has recorded a shape after this one. */
    boolean isOutdated(RowSnapshot rows) {
        Versioned own = rows.tree().get(keyOf(shapeId));
        return own != null && Span.under(shapes).in(rows.tree()).highestRevision() > own.revision();
    }

    /** Whether the value has a shape that was recorded after this one. */
    boolean isLater(RowSnapshot rows, ByteString stored) {
        return laterRowsOf(rows, stored) != null;
    }

    /** Returns the value as this release would write it, if it can. An earlier release may have rewritten even a row of this shape. */
    ByteBuffer upToDate(RowSnapshot rows, ByteString stored) {
        try {
            return !(codec instanceof RowCodec) || isLater(rows, stored)
                    ? contentOf(stored)
                    : codec.encode(decode(rows, stored));
        } catch (RuntimeException unreadable) {
            return contentOf(stored);
        }
    }

    /** Records this shape in the transaction, unless the group has it. */
    void record(Attempt attempt) {
        if (!isRecorded(attempt.snapshot()) && attempt.get(keyOf(shapeId)) == null) {
            requireFit(attempt.snapshot());
            List<StoreView.Entry> earlier = attempt.list(Span.under(shapes), Integer.MAX_VALUE, false);
            earlier.forEach(this::requireTakeover);
            if (earlier.isEmpty()) {
                storedName.noteAdded(attempt);
            }
            attempt.put(keyOf(shapeId), shape.toByteString());
        }
    }

    private void requireTakeover(StoreView.Entry recorded) {
        long id = KeyBytes.readNumber(recorded.key().substring(shapes.length).asReadOnlyByteBuffer());
        if (takenOver.contains(id)) {
            return;
        }
        StoredShape earlier =
                Stored.parse(StoredShape.parser(), recorded.value().value());
        List<String> losses = new ArrayList<>();
        if (!KeyLayout.continues(earlier.getKeyList(), shape.getKeyList())) {
            losses.add(
                    "The key was " + KeyLayout.describe(earlier.getKeyList()) + ", and is now "
                            + KeyLayout.describe(shape.getKeyList())
                            + ". Keep the types and order of its components, and add enum constants only at the end, or use a new table");
        }
        if (codec instanceof RowCodec<V> shaped) {
            losses.addAll(shaped.lossesFrom(earlier.getRow()));
        }
        if (!losses.isEmpty()) {
            throw new ShapeException(
                    description + " has changed in a way that would lose stored data. " + String.join(". ", losses),
                    null);
        }
        takenOver.add(id);
    }

    V decode(RowSnapshot rows, ByteString stored) {
        RowCodec.LaterRows<V> later = laterRowsOf(rows, stored);
        try {
            return later == null ? codec.decode(contentOf(stored)) : later.decode(contentOf(stored));
        } catch (RuntimeException unreadable) {
            throw new ShapeException(
                    "This release cannot read a value of " + description + ": " + unreadable.getMessage(), unreadable);
        }
    }

    /** @param replaced the value that the row has now */
    ByteString encode(Attempt attempt, V value, @Nullable ByteString replaced) {
        Objects.requireNonNull(value, "a table holds no null: remove the row instead");
        record(attempt);
        RowCodec.LaterRows<V> later = replaced == null ? null : laterRowsOf(attempt.snapshot(), replaced);
        if (replaced == null || later == null) {
            return stored(shapeId, codec.encode(value));
        }
        ByteBuffer merged;
        try {
            merged = later.rewrite(contentOf(replaced), value);
        } catch (RuntimeException lossy) {
            throw new ShapeException(
                    "This release cannot rewrite a row of " + description + ": " + lossy.getMessage(), lossy);
        }
        return stored(shapeOf(replaced), merged);
    }

    /** Whether a later release has written the value, with data that this release passes over. */
    boolean hasUnknown(RowSnapshot rows, @Nullable ByteString stored) {
        RowCodec.LaterRows<V> later = stored == null ? null : laterRowsOf(rows, stored);
        return stored != null && later != null && later.hasUnknown(contentOf(stored));
    }

    /** Returns null if the value has this shape or an earlier one. */
    private RowCodec.@Nullable LaterRows<V> laterRowsOf(RowSnapshot rows, ByteString stored) {
        long id = shapeOf(stored);
        if (id == shapeId || !(codec instanceof RowCodec<V> shaped)) {
            return null;
        }
        Versioned own = rows.tree().get(keyOf(shapeId));
        Versioned other = rows.tree().get(keyOf(id));
        if (own == null) {
            Span.under(shapes).in(rows.tree()).ascending().forEach(this::requireTakeover);
        }
        return own == null || other == null || other.revision() < own.revision()
                ? null
                : laterRows.computeIfAbsent(
                        id,
                        first -> shaped.later(Stored.parse(StoredShape.parser(), other.value())
                                .getRow()));
    }

    private ByteString stored(long id, ByteBuffer content) {
        if (content.remaining() > Limits.MAX_VALUE_BYTES) {
            throw new RaftException.Rejected("a value of " + description + " has " + content.remaining()
                    + " bytes, and may have " + Limits.MAX_VALUE_BYTES);
        }
        return UnsafeByteOperations.unsafeWrap(ByteBuffer.allocate(Long.BYTES + content.remaining())
                .putLong(id)
                .put(content)
                .array());
    }

    private static long shapeOf(ByteString stored) {
        return stored.asReadOnlyByteBuffer().getLong();
    }

    /** A slice, because a value shares its array with its key. */
    static ByteBuffer contentOf(ByteString stored) {
        return stored.substring(Long.BYTES).asReadOnlyByteBuffer().slice();
    }
}
