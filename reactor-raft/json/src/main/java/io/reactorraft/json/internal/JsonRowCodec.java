package io.reactorraft.json.internal;

import io.reactorraft.coordination.table.RowCodec;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The codec of one class in the tables. Rows are always exact, so their JSON needs no {@link JsonMark}.
 *
 * <p><b>Threads.</b> Any.
 */
final class JsonRowCodec<T> implements RowCodec<T> {

    private final String typeName;
    private final Function<T, byte[]> writer;
    private final JsonReader<T> reader;
    private final JsonMapping mapping;
    private final JsonSchema own;
    private final RowTrees trees;
    private final RequestTrees requests;

    /** @param writer throws if a value would not come back */
    JsonRowCodec(
            String typeName, Function<T, byte[]> writer, JsonReader<T> reader, JsonMapping mapping, List<?> nodes) {
        this.typeName = typeName;
        this.writer = writer;
        this.reader = reader;
        this.mapping = mapping;
        this.own = new JsonSchema(nodes, mapping, false);
        this.trees = new RowTrees(own);
        this.requests = new RequestTrees(own);
    }

    @Override
    public ByteBuffer encode(T value) {
        return ByteBuffer.wrap(writer.apply(value));
    }

    /** Jackson's message may quote the row, and this error reaches logs and callers. So only our own messages are passed on. */
    @Override
    public T decode(ByteBuffer bytes) {
        try {
            return reader.read(JsonMark.NONE.removeFrom(bytes), JsonBinding.Surplus.REFUSE);
        } catch (JsonFailure unreadable) {
            Throwable root = unreadable.root();
            throw new IllegalArgumentException(typeName + unreadable.path() + " cannot be read: "
                    + (root instanceof JsonFailure
                            ? root.getMessage()
                            : root.getClass().getName() + ". See its type, its constructor and its migration"));
        }
    }

    @Override
    public T decodeInput(ByteBuffer row) {
        byte[] json = JsonMark.NONE.removeFrom(row);
        T value;
        try {
            value = reader.read(json, JsonBinding.Surplus.REFUSE_IN_INPUT);
        } catch (JsonFailure unreadable) {
            throw new InputCheck(own, typeName, inputTreeOf(json)).explain(unreadable);
        }
        if (value == null) {
            throw new IllegalArgumentException("a row cannot be null");
        }
        byte[] stored = writer.apply(value);
        if (!Arrays.equals(stored, json)) {
            new InputCheck(own, typeName, inputTreeOf(json)).requireSame(inputTreeOf(stored));
        }
        return value;
    }

    private @Nullable Object inputTreeOf(byte[] json) {
        try {
            StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(json));
            return reader.binding().readStrictTree(StoredJson.asText(json));
        } catch (CharacterCodingException malformed) {
            throw new IllegalArgumentException("the row is not in UTF-8", malformed);
        } catch (JsonFailure malformed) {
            throw new IllegalArgumentException("the row is not valid JSON: " + malformed.reason(), malformed);
        }
    }

    /** A result has no shape. An added property is passed over, but not if another one is missing, as after a rename. */
    @Override
    public T decodeResult(ByteBuffer bytes) {
        try {
            return decode(bytes);
        } catch (IllegalArgumentException unreadable) {
            Object known = trees.known(treeOf(bytes));
            T result = decode(bytesOf(known));
            if (!Objects.equals(treeOf(encode(result)), known)) {
                throw unreadable;
            }
            return result;
        }
    }

    @Override
    public ByteBuffer encodeCanonical(T value) {
        return bytesOf(trees.canonical(treeOf(encode(value))));
    }

    @Override
    public Map<String, ByteBuffer> properties(ByteBuffer canonical) {
        Map<String, ByteBuffer> all = new HashMap<>();
        requests.properties(treeOf(canonical)).forEach((path, value) -> all.put(path, bytesOf(value)));
        return all;
    }

    @Override
    public Stream<ByteBuffer> earlierForms(T request) {
        ByteBuffer canonical = encodeCanonical(request);
        return requests.withoutDefaults(treeOf(encode(request)), tree -> isOtherForm(tree, canonical))
                .map(tree -> bytesOf(trees.canonical(tree)));
    }

    /** Whether the tree has other canonical bytes, and is still read as the same request. */
    private boolean isOtherForm(@Nullable Object tree, ByteBuffer canonical) {
        try {
            return !bytesOf(trees.canonical(tree)).equals(canonical)
                    && encodeCanonical(decode(bytesOf(tree))).equals(canonical);
        } catch (IllegalArgumentException _) {
            return false; // the class requires the omitted property
        }
    }

    private @Nullable Object treeOf(ByteBuffer json) {
        return reader.binding().readTree(JsonMark.NONE.removeFrom(json));
    }

    private ByteBuffer bytesOf(@Nullable Object tree) {
        return ByteBuffer.wrap(reader.binding().writeTree(tree));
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
                : ShapeChanges.between(before, own, typeName).stream()
                        .filter(change -> !change.isDeclared())
                        .map(change -> change.what() + ": " + change.cure())
                        .toList();
    }

    @Override
    public LaterRows<T> later(String shape) {
        JsonSchema later = Objects.requireNonNullElse(JsonSchema.parse(shape, mapping, false), own);
        return new Later(
                later,
                ShapeChanges.between(own, later, typeName).stream()
                        .filter(ShapeChanges.Change::misleadsEarlier)
                        .map(ShapeChanges.Change::what)
                        .toList());
    }

    private final class Later implements LaterRows<T> {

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

        @Override
        public boolean hasUnknown(ByteBuffer row) {
            return trees.hasUnknown(treeOf(row));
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
            return bytesOf(trees.merge(before, treeOf(encode(value)), typeName));
        }
    }
}
