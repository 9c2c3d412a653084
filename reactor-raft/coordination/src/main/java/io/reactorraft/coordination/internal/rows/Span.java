package io.reactorraft.coordination.internal.rows;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.internal.store.TreeRange;
import io.reactorraft.coordination.proto.RowRead;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** A range of encoded keys. Nobody changes its arrays. */
public final class Span {

    private final byte[] from;
    private final byte[] until;

    /** @param until the first key behind the range */
    public Span(byte[] from, byte[] until) {
        this.from = from;
        this.until = until;
    }

    /** Returns the keys that begin with the prefix, whose first byte is that of a {@link Keyspace}. */
    public static Span under(byte[] prefix) {
        int length = prefix.length;
        while (prefix[length - 1] == (byte) 0xFF) {
            length--;
        }
        byte[] until = Arrays.copyOf(prefix, length);
        until[length - 1]++;
        return new Span(prefix, until);
    }

    public static Span of(ByteString key) {
        byte[] bytes = key.toByteArray();
        return new Span(bytes, next(bytes));
    }

    public static Span of(RowRead read) {
        return read.getUntil().isEmpty()
                ? of(read.getKey())
                : new Span(read.getKey().toByteArray(), read.getUntil().toByteArray());
    }

    /** Returns the lowest key behind this key. */
    public static byte[] next(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    public byte[] from() {
        return from;
    }

    public byte[] until() {
        return until;
    }

    /** Narrows the range. */
    public Span from(byte[] first) {
        return Arrays.compareUnsigned(first, from) > 0 ? new Span(first, until) : this;
    }

    /** Narrows the range. */
    public Span until(byte[] end) {
        return Arrays.compareUnsigned(end, until) < 0 ? new Span(from, end) : this;
    }

    /** Returns the longest prefix of all keys in the range. */
    public byte[] commonPrefix() {
        int same = Arrays.mismatch(from, until);
        if (same < 0 || same == from.length) {
            return from;
        }
        boolean endsWithPrefix = same == until.length - 1 && until[same] == (byte) (from[same] + 1);
        int length = endsWithPrefix ? same + 1 : same;
        while (endsWithPrefix && length < from.length && from[length] == (byte) 0xFF) {
            length++;
        }
        return Arrays.copyOf(from, length);
    }

    public boolean isEmpty() {
        return Arrays.compareUnsigned(from, until) >= 0;
    }

    public boolean has(byte[] key) {
        return Arrays.compareUnsigned(from, key) <= 0 && Arrays.compareUnsigned(key, until) < 0;
    }

    public TreeRange in(SortedTree tree) {
        return new TreeRange(tree, from, until);
    }

    public StoreView.@Nullable Entry firstIn(SortedTree tree) {
        return in(tree).ascending().findFirst().orElse(null);
    }

    public <T> SortedMap<byte[], T> in(NavigableMap<byte[], T> map) {
        return map.subMap(from, isEmpty() ? from : until);
    }
}
