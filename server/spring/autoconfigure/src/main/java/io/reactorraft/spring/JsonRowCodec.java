package io.reactorraft.spring;

import io.reactorraft.coordination.table.RowCodec;
import io.reactorraft.spring.internal.json.JsonBinding;
import io.reactorraft.spring.internal.json.JsonMapping;
import io.reactorraft.spring.internal.json.JsonMark;
import io.reactorraft.spring.internal.json.JsonSchema;
import io.reactorraft.spring.internal.json.RowTrees;
import io.reactorraft.spring.internal.json.ShapeChanges;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The codec of one class in the tables. Release 0.7 never reads them, so their JSON is plain, without a {@code JsonMark}.
 *
 * <p><b>Threads.</b> Any.
 */
final class JsonRowCodec<T> implements RowCodec<T> {

    private final RoundTrip<T> trip;
    private final JsonMapping mapping;
    private final JsonSchema own;

    JsonRowCodec(RoundTrip<T> trip, JsonShape shape, JsonMapping mapping) {
        this.trip = trip;
        this.mapping = mapping;
        this.own = new JsonSchema(shape.nodes(), mapping, false);
    }

    @Override
    public ByteBuffer encode(T value) {
        return ByteBuffer.wrap(trip.writeRow(value));
    }

    @Override
    public T decode(ByteBuffer bytes) {
        return trip.exact().read(JsonMark.NONE.removeFrom(bytes), JsonBinding.Surplus.REFUSE);
    }

    @Override
    public T decodeResult(ByteBuffer bytes) {
        return trip.exact().read(JsonMark.NONE.removeFrom(bytes), JsonBinding.Surplus.IGNORE);
    }

    @Override
    public ByteBuffer encodeCanonical(T value) {
        return bytesOf(new RowTrees(own).canonical(treeOf(encode(value))));
    }

    private @Nullable Object treeOf(ByteBuffer json) {
        return trip.exact().binding().readTree(JsonMark.NONE.removeFrom(json));
    }

    private ByteBuffer bytesOf(@Nullable Object tree) {
        return ByteBuffer.wrap(trip.exact().binding().writeTree(tree));
    }

    @Override
    public String shape() {
        return own.description();
    }

    /** What a plain codec wrote has no shape. Such rows are judged when they are read. */
    @Override
    public List<String> lossesFrom(String earlier) {
        JsonSchema before = JsonSchema.parse(earlier, mapping, false);
        return before == null
                ? List.of()
                : ShapeChanges.between(before, own, trip.typeName()).stream()
                        .filter(change -> !change.isDeclared())
                        .map(change -> change.what() + ": " + change.cure())
                        .toList();
    }

    @Override
    public LaterRows<T> later(String shape) {
        JsonSchema later = Objects.requireNonNullElse(JsonSchema.parse(shape, mapping, false), own);
        return new Later(
                later,
                ShapeChanges.between(own, later, trip.typeName()).stream()
                        .filter(ShapeChanges.Change::misleadsEarlier)
                        .map(ShapeChanges.Change::what)
                        .toList());
    }

    private final class Later implements LaterRows<T> {

        private final RowTrees trees = new RowTrees(own);
        private final JsonSchema later;
        private final List<String> obstacles;

        Later(JsonSchema later, List<String> obstacles) {
            this.later = later;
            this.obstacles = obstacles;
        }

        @Override
        public T decode(ByteBuffer row) {
            return decodeKnown(treeOf(row));
        }

        /** The read is strict, so it fails on whatever a rewrite would not keep. */
        private T decodeKnown(@Nullable Object row) {
            if (!obstacles.isEmpty()) {
                throw new IllegalStateException(
                        "a later release has written it, in which " + String.join(", and ", obstacles));
            }
            Object known = trees.known(row);
            List<String> unknown = own.misfits(known, later);
            if (!unknown.isEmpty()) {
                throw new IllegalStateException("a later release has written what this one does not know: " + unknown);
            }
            return JsonRowCodec.this.decode(bytesOf(known));
        }

        @Override
        public ByteBuffer rewrite(ByteBuffer row, T value) {
            Object before = treeOf(row);
            decodeKnown(before);
            return bytesOf(trees.merge(before, treeOf(encode(value)), trip.typeName()));
        }
    }
}
